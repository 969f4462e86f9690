using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Http;

/// <summary>Refuses a command that needs what the cluster's consensus engine lacks, before it is submitted or tried.</summary>
internal static class EngineGuard
{
    private const EngineCapabilities ForCommands = EngineCapabilities.Learners | EngineCapabilities.Weights
        | EngineCapabilities.TwoNode | EngineCapabilities.LastManStanding | EngineCapabilities.Retiming;

    /// <summary>False when no state of the cluster could make the engine refuse this command.</summary>
    public static bool MayRefuse(EngineTraits engine, Command command) => !engine.Has(ForCommands)
        && (command.NodeAdd is not null || command.NodeConfigure is { HasVotes: true } || command.SettingsChange is not null);

    /// <exception cref="ProblemException">The engine can't do it.</exception>
    public static async Task CheckAsync(string what, Command command, ICluster cluster, CancellationToken cancellation)
    {
        ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
        ClusterSettings settings = (await cluster.ReadSettingsAsync(cancellation).ConfigureAwait(false)).Settings.Values;
        string[] refusals = [.. Refusals(command, now, settings).OfType<string>()];
        if (refusals.Length > 0)
        {
            throw new ProblemException(
                ProblemKinds.EngineLimit, $"{what} was refused: {string.Join(". ", refusals)}. Nothing was done.");
        }
    }

    private static IEnumerable<string?> Refusals(Command command, ClusterDocument now, ClusterSettings settings)
    {
        EngineTraits engine = now.Engine.Traits();
        if (command.NodeAdd is { } add)
        {
            // A repeated request for a node that is listed adds none.
            int nodes = now.Nodes.Count(node => node.Name != add.Name) + 1;
            return [EngineLimits.OfVotes(engine, add.Name, add.Votes), .. OfCluster(engine, settings, nodes)];
        }

        if (command.NodeConfigure is { HasVotes: true } change)
        {
            string name = now.Nodes.FirstOrDefault(node => node.Id == change.Node)?.Name ?? "the node";
            return [EngineLimits.OfVotes(engine, name, change.Votes)];
        }

        if (command.SettingsChange is { } settingsChange)
        {
            ClusterSettings wanted = ClusterSettings.From(settingsChange.Settings);
            string? retiming = EngineLimits.OfRetiming(engine, settings.Timing, wanted.Timing);
            return [retiming, .. OfCluster(engine, wanted, now.Nodes.Count)];
        }

        return [];
    }

    private static IEnumerable<string> OfCluster(EngineTraits engine, ClusterSettings settings, int nodes) =>
        EngineLimits.OfCluster(engine, settings.Quorum, nodes).Select(refusal => refusal.Why);
}
