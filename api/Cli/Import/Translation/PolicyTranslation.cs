using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Pacemaker's cluster properties. Those that Pacemaker 3 renamed are read under both names.</summary>
internal static class PolicyTranslation
{
    private static readonly TimeSpan s_stonithTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_twoNodeDelay = TimeSpan.FromSeconds(10);

    public static void Translate(PacemakerConfig pacemaker, ImportedCluster cluster)
    {
        SettingBag properties = pacemaker.Properties;
        if (Disabled(properties.Take("fencing-enabled", "stonith-enabled"), cluster) is { } off)
        {
            cluster.Devices.ForEach(device => device.IsDisabled = true);
            cluster.Notes.ActionNeeded(
                off.Place,
                off.Name,
                "Pacemaker did not fence, so every device is imported as disabled. Here a failed node's locks stay blocked until "
                    + "it is fenced, or an operator confirms that it is off.",
                "Check the devices, and remove 'disabled' from them in fencing.yaml.");
        }

        if (Disabled(properties.Take("startup-fencing"), cluster) is { } startup)
        {
            WaitAtStartup(startup, cluster);
        }

        Action(properties.Take("fencing-action", "stonith-action"), cluster);
        Timeout(properties.Take("fencing-timeout", "stonith-timeout"), cluster);
        NoQuorum(properties.Take("no-quorum-policy"), pacemaker.IsCib, cluster);
        FenceRace(properties.Take("priority-fencing-delay"), cluster);
    }

    public static void WaitAtStartup(Setting setting, ImportedCluster cluster)
    {
        cluster.Settings["quorum.startupFencing"] = "ask-operator";
        cluster.Notes.Changed(
            setting,
            "A node that is unseen after a cold start is not fenced, but it is not assumed to be off either.",
            "Confirm it with 'clusterctl confirm NODE'.");
    }

    public static void ListRest(SettingBag properties, Notes notes)
    {
        foreach (Setting property in properties.Rest)
        {
            switch (property.Name)
            {
                case "cluster-name":
                    // It is the cluster's name, or Pacemaker's copy of corosync's.
                    break;
                case "dc-version" or "cluster-infrastructure" or "last-lrm-refresh":
                    notes.Dropped(property, "It is Pacemaker's own record, and no setting.", "Nothing is needed.");
                    break;
                case "stonith-max-attempts" or "fencing-max-attempts":
                    notes.Dropped(property, "Fencing is repeated until it succeeds.", "To limit that, set fencing.attemptsMax.");
                    break;
                case "maintenance-mode" or "symmetric-cluster" or "stop-all-resources":
                    notes.Dropped(
                        property,
                        "It concerns resources. Here every enabled fence device may be used, from any node.",
                        "Disable the devices that must not be used; 'clusterctl maintenance NODE' spares a node.");
                    break;
                default:
                    notes.Dropped(
                        property,
                        "The property has no equivalent: it is unknown, or tunes Pacemaker's daemons and scheduler.",
                        "Check that it is not needed.");
                    break;
            }
        }
    }

    private static void Invalid(Setting setting, string expected, ImportedCluster cluster) =>
        cluster.Notes.Dropped(setting, $"It is not {expected}, so the default applies.", "Correct it and import again.");

    private static Setting? Disabled(Setting? setting, ImportedCluster cluster)
    {
        bool? value = PacemakerValues.Boolean(setting?.Value);
        if (setting is not null && value is null)
        {
            Invalid(setting, "true or false", cluster);
        }

        return value == false ? setting : null;
    }

    private static void Action(Setting? action, ImportedCluster cluster)
    {
        string word = action?.Value.ToUpperInvariant() ?? "REBOOT";
        if (word is not ("REBOOT" or "OFF" or "POWEROFF"))
        {
            Invalid(action!, "reboot or off", cluster);
        }

        List<ImportedDevice> power = cluster.Devices.FindAll(device => device.Kind is null or FenceAgentKind.Power);
        if (word is "OFF" or "POWEROFF" || (power.Count > 0 && power.TrueForAll(device => device.StaysOff)))
        {
            cluster.Settings["fencing.onDown"] = "off";
            return;
        }

        foreach (StonithDevice source in power.Where(device => device.StaysOff).Select(device => device.Source))
        {
            cluster.Notes.Dropped(
                source.Place,
                $"'off' in place of a reboot by {source.Id}",
                "One action holds for all devices, so a node that it fences is switched on again.",
                "To leave all fenced nodes off, set fencing.onDown to off.");
        }
    }

    private static void Timeout(Setting? setting, ImportedCluster cluster)
    {
        if (PacemakerValues.Duration(setting?.Value) is { } timeout
            && timeout > TimeSpan.Zero && timeout <= DeviceTiming.MaxTimeout)
        {
            cluster.Settings["fencing.attemptDeadline"] = timeout;
            return;
        }

        if (setting is not null)
        {
            Invalid(setting, "a duration of up to an hour", cluster);
        }

        // Agent programs keep the time that Pacemaker gave them by default.
        if (cluster.Devices.Exists(device => device.Agent.StartsWith("exec:", StringComparison.Ordinal)))
        {
            cluster.Settings["fencing.attemptDeadline"] = s_stonithTimeout;
        }
    }

    private static void NoQuorum(Setting? policy, bool isCib, ImportedCluster cluster)
    {
        string? word = policy?.Value.ToUpperInvariant() ?? (isCib ? "STOP" : null);
        if (word is null)
        {
            return;
        }

        cluster.Settings["quorum.noQuorum"] = word is "FREEZE" or "IGNORE" ? "freeze" : "stop";
        switch (word)
        {
            case "IGNORE":
                cluster.Notes.Changed(
                    policy!, "Nothing is granted without quorum; held locks stay held.", "For two nodes, use quorum.twoNode.");
                break;
            case "DEMOTE" or "SUICIDE" or "FENCE":
                cluster.Notes.Changed(
                    policy!, "Without quorum, all locks are released.", "To reset such nodes, add 'watchdog' to cluster.yaml.");
                break;
            case not ("FREEZE" or "STOP"):
                Invalid(policy!, "one of Pacemaker's policies", cluster);
                break;
        }
    }

    // In two-node mode one node always goes first. It must be the one that Pacemaker's delays protected, and its lead must
    // outlast the devices' own delays, or both nodes could act at the same moment.
    private static void FenceRace(Setting? priority, ImportedCluster cluster)
    {
        TimeSpan? given = PacemakerValues.Duration(priority?.Value);
        bool byPriority = given > TimeSpan.Zero;
        if (priority is not null && given is null)
        {
            Invalid(priority, "a duration", cluster);
        }

        if (!cluster.IsTwoNode)
        {
            if (byPriority)
            {
                cluster.Notes.Dropped(priority!, "Only in two-node mode can both sides of a split fence.", "Nothing is needed.");
            }

            return;
        }

        (TimeSpan Min, TimeSpan Max) Delay(ImportedNode node) =>
            node.Levels.Values.FirstOrDefault(level => level.TrueForAll(device => !device.IsDisabled)) is [{ } head, ..]
                ? head.Timing.DelayFor(node.Name)
                : default;
        ImportedNode[] nodes = [.. cluster.Nodes.OrderByDescending(node => Delay(node).Min + Delay(node).Max)];
        ((TimeSpan Min, TimeSpan Max) first, (TimeSpan Min, TimeSpan Max) second) = (Delay(nodes[0]), Delay(nodes[1]));
        if (first != second)
        {
            cluster.Settings["quorum.twoNodeFavoured"] = nodes[0].Name;
        }

        TimeSpan overlap = new[] { second.Max - first.Min, byPriority ? first.Max - second.Min : TimeSpan.Zero }.Max();
        TimeSpan lead = new[]
        {
            byPriority ? given!.Value : s_twoNodeDelay,
            overlap > TimeSpan.Zero ? overlap + s_twoNodeDelay : QuorumTranslation.ShortestWait,
        }.Max();
        if (lead != s_twoNodeDelay)
        {
            cluster.Settings["quorum.twoNodeDelay"] = lead;
        }

        if (byPriority)
        {
            cluster.Settings["quorum.twoNodePriority"] = "priority";
            cluster.Notes.Changed(
                priority!,
                $"A node's priority is its label 'priority', not that of its resources. "
                    + $"The other node waits {lead.TotalSeconds} s.",
                "Run 'clusterctl nodes set NODE --label priority=10' for the node that should survive.");
        }
    }
}
