using Cluster.Api.Cli.Import.Sources;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>The keys of corosync.conf outside its nodes, with the meaning that votequorum gives them.</summary>
internal static class QuorumTranslation
{
    /// <summary>The shortest wait that is longer than failure detection with the default timing.</summary>
    public static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(2);

    private const int DefaultVoters = 7;
    private const int MaxVoters = 101;
    private const string AddArbiter = "Add a node with 'arbiter: true' to cluster.yaml, on a machine at a third site.";

    public static void Translate(SettingBag keys, ImportedCluster cluster)
    {
        Notes notes = cluster.Notes;
        Setting? tieBreaker = Enabled(keys, "quorum.auto_tie_breaker");
        Setting? device = keys.Peek("quorum.device.model");
        if (tieBreaker is not null)
        {
            notes.ActionNeeded(
                tieBreaker.Place,
                tieBreaker.Name,
                "There is no tie breaker: after an even split, neither half has quorum.",
                $"{AddArbiter} Or give one node one more vote; two nodes can use quorum.twoNode.");
        }

        TwoNode(keys, cluster, isOverruled: tieBreaker is not null || device is not null);
        if (Enabled(keys, "quorum.wait_for_all") is not null)
        {
            cluster.Settings["quorum.waitForAll"] = true;
        }
        else if (cluster.IsTwoNode && keys.Peek("quorum.wait_for_all") is { } off)
        {
            notes.Dropped(off, "Two-node mode always waits for both nodes after a cold start.", "Start both nodes.");
        }

        LastManStanding(keys, cluster);
        Votes(keys, cluster, hasDevice: device is not null);

        // These only say that the file is corosync's.
        keys.Take("totem.version");
        if (keys.Peek("quorum.provider")?.Value == "corosync_votequorum")
        {
            keys.Take("quorum.provider");
        }

        TokenTranslation.Translate(keys, cluster);
        foreach (Setting other in keys.Rest)
        {
            List(other, notes);
        }
    }

    public static void Transport(Place place, string subject, Notes notes) => notes.Dropped(
        place,
        subject,
        "It tunes corosync's transport. Links here are always encrypted, and use TCP and UDP port 7100.",
        "Open that port between the nodes, or set 'port' in cluster.yaml.");

    private static Setting? Enabled(SettingBag keys, string name) =>
        keys.Take(name) is { } setting && NodeTranslation.Number(setting) > 0 ? setting : null;

    private static void TwoNode(SettingBag keys, ImportedCluster cluster, bool isOverruled)
    {
        if (Enabled(keys, "quorum.two_node") is not { } twoNode)
        {
            return;
        }

        if (isOverruled)
        {
            cluster.Notes.Dropped(
                twoNode, "corosync does not use it together with a tie breaker or a quorum device.", "Decide on one of them.");
        }
        else if (cluster.Nodes is [{ } one, { } other] && one.Votes == other.Votes)
        {
            cluster.Settings["quorum.twoNode"] = true;
        }
        else
        {
            cluster.Notes.Dropped(
                twoNode, "It needs exactly two nodes with equal votes.", "Check the result with 'clusterctl quorum simulate'.");
        }
    }

    private static void LastManStanding(SettingBag keys, ImportedCluster cluster)
    {
        if (Enabled(keys, "quorum.last_man_standing") is { } enabled)
        {
            cluster.Settings["quorum.lastManStanding"] = true;
            cluster.Notes.Changed(
                enabled,
                "A node loses its vote only after it was fenced, and three voters remain unless quorum.twoNode is set.",
                "Check the result with 'clusterctl quorum simulate'.");
        }

        if (keys.Take("quorum.last_man_standing_window") is { } window && NodeTranslation.Number(window) is { } milliseconds)
        {
            TimeSpan given = TimeSpan.FromMilliseconds((long)milliseconds);
            cluster.Settings["quorum.lastManStandingWindow"] = given < ShortestWait ? ShortestWait : given;
            if (given < ShortestWait)
            {
                cluster.Notes.Changed(window, "It must be longer than failure detection.", "It is set to 2 s.");
            }
        }
    }

    private static void Votes(SettingBag keys, ImportedCluster cluster, bool hasDevice)
    {
        // In corosync every node votes.
        if (cluster.Nodes.Count > DefaultVoters)
        {
            cluster.Settings["quorum.votersWanted"] = Math.Min(cluster.Nodes.Count | 1, MaxVoters);
        }

        if (cluster.Nodes.Count > MaxVoters)
        {
            cluster.Notes.Changed(keys.Place, "votes", $"At most {MaxVoters} nodes vote.", "The others follow without a vote.");
        }

        if (keys.Take("quorum.expected_votes") is { } expected
            && (NodeTranslation.Number(expected) != cluster.Nodes.Sum(node => node.Votes) || hasDevice))
        {
            cluster.Notes.Dropped(
                expected, "Quorum is always a majority of the voters' votes.", "List every node in cluster.yaml.");
        }
    }

    private static void List(Setting key, Notes notes)
    {
        switch (key.Name.Split('.'))
        {
            case ["quorum", "device", ..]:
                notes.ActionNeeded(
                    key.Place, key.Name, "corosync-qnetd can't vote here, so the cluster lacks the device's votes.", AddArbiter);
                break;
            case ["quorum", "auto_tie_breaker_node"]:
                notes.Dropped(key, "There is no tie breaker.", "To favour a node, give it more votes.");
                break;
            case ["quorum", "allow_downscale" or "expected_votes_tracking" or "votes"]:
                notes.Dropped(key, "Voters are kept in the replicated log.", "Change them with 'clusterctl nodes'.");
                break;
            case ["totem", ..]:
                Transport(key.Place, key.Name, notes);
                break;
            case ["logging", ..]:
                notes.Dropped(key, "The daemon logs to the journal.", "Set logLevel under 'daemon' in cluster.yaml if needed.");
                break;
            case ["system" or "qb", ..]:
                notes.Dropped(key, "It tunes the corosync process.", "Nothing is needed: clusterd's unit sets its priority.");
                break;
            case ["uidgid", ..]:
                notes.Dropped(key, "It grants access to corosync's sockets.", "Add the user to the group of the member socket.");
                break;
            case ["resources", ..]:
                notes.Dropped(key, "It sets up corosync's own watchdog.", "To arm a watchdog, add 'watchdog' to cluster.yaml.");
                break;
            default:
                notes.Dropped(key, "The key is unknown.", "Check its spelling.");
                break;
        }
    }
}
