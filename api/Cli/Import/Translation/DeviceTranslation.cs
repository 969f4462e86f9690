using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing;
using Cluster.Fencing.Exec.Catalog;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Translates each of Pacemaker's devices whole, or lists it. Levels come later.</summary>
internal sealed class DeviceTranslation(
    PacemakerConfig pacemaker,
    ImportedCluster cluster,
    SbdTranslation selfFencing,
    Func<string, string, string?> cibSecret,
    string keySeed)
{
    public void Translate()
    {
        foreach (StonithDevice source in selfFencing.WithImplicitWatchdog(pacemaker.Devices))
        {
            // Notes on the details of a refused device would only hide the refusal.
            var notes = new Notes();
            try
            {
                cluster.Devices.AddRange(Translate(source, notes));
                foreach (Note note in notes.All)
                {
                    cluster.Notes.Add(note);
                }
            }
            catch (DeviceRefusedException refusal)
            {
                cluster.Notes.ActionNeeded(source.Place, $"device {source.Id} is left out", refusal.Message, refusal.Advice);
            }

            if (cluster.Devices.Count > PacemakerConfig.MaxDevices)
            {
                throw source.Place.Error($"the result has more than {PacemakerConfig.MaxDevices} fence devices, the limit.");
            }
        }

        ListSharedMachines();
    }

    /// <summary>Whether a device's <c>target-role</c> keeps Pacemaker from using it.</summary>
    public static bool IsStopped(StonithDevice source) =>
        "Stopped".Equals(source.Meta.Take("target-role")?.Value, StringComparison.OrdinalIgnoreCase);

    // Returns whether a reboot leaves the node off.
    private static bool ReadActions(SettingBag parameters)
    {
        string? legacy = parameters.Take("action")?.Value is { Length: > 0 } action and not "reboot" ? action : null;
        string reboot = parameters.Take("pcmk_reboot_action")?.Value ?? legacy ?? "reboot";
        string off = parameters.Take("pcmk_off_action")?.Value ?? legacy ?? "off";
        return reboot is "reboot" or "off" && off is "reboot" or "off"
            ? reboot == "off"
            : throw new DeviceRefusedException(
                "It replaces 'off' or 'reboot' by another action. Here a device always switches off, and reads that back.",
                "If it should switch nodes off, remove action, pcmk_off_action and pcmk_reboot_action, and import again.");
    }

    // Devices that were copied, and whose address or plug was not changed. The daemon refuses the second one.
    private void ListSharedMachines()
    {
        static string Machine(ImportedDevice device, string plug) => string.Join(
            '\n',
            [device.Agent, FencePlugRules.Canonical(plug), .. device.Parameters.Select(each => $"{each.Key}={each.Value}")]);

        var uses =
            from device in cluster.Devices
            where device.Kind is FenceAgentKind.Power or FenceAgentKind.Fabric
            from node in device.Targets
            from plug in device.Plugs.GetValueOrDefault(node) ?? [device.IsOneMachine ? "" : node]
            group (Device: device, Node: node) by Machine(device, plug);
        foreach (var same in uses.Where(machine => machine.DistinctBy(use => use.Node).Count() > 1))
        {
            cluster.Notes.ActionNeeded(
                same.Last().Device.Source.Place,
                $"devices {string.Join(", ", same.Select(use => use.Device.Name).Distinct())}",
                "They switch the same machine or plug for different nodes, so 'clusterctl device apply' refuses them.",
                "Correct the address or the plug in fencing.yaml.");
        }
    }

    private List<ImportedDevice> Translate(StonithDevice original, Notes notes)
    {
        if (original.Doubt is not null || original.Parameters.All.Count > PacemakerConfig.MaxParameters)
        {
            throw new DeviceRefusedException(
                original.Doubt ?? $"It has more than {PacemakerConfig.MaxParameters} parameters.",
                DeviceRefusedException.AddByHand);
        }

        StonithDevice source = original.Agent == "external/ipmi" ? IpmiTranslation.FromClusterGlue(original, notes) : original;
        bool isSelfFencing = SbdTranslation.IsSbd(source) || SbdTranslation.IsWatchdog(source);
        if (!isSelfFencing && !(source.Agent.StartsWith("fence_", StringComparison.Ordinal) && Setting.IsName(source.Agent)))
        {
            throw new DeviceRefusedException(
                "Its agent is no fence_* program. A plug-in of cluster-glue can't show that a node is off.",
                "Add it to fencing.yaml with a fence_* agent, or with the agent 'stonith' and its 'verify.agent'.");
        }

        bool staysOff = ReadActions(source.Parameters);
        int priority = new[] { source.Meta.Take("priority"), source.Parameters.Take("priority") }
            .Select(setting => PacemakerValues.Integer(setting?.Value)).FirstOrDefault(each => each is not null) ?? 0;
        bool isKnown = new KnownAgent(source.Agent, []).Kind is not null;
        var hosts = new HostSelection(source, cluster, notes);
        var timing = new DeviceTiming(source, isKnown, cluster, notes);
        List<ImportedDevice> devices = isSelfFencing
            ? selfFencing.Translate(source, hosts, timing, notes)
            : new ExecTranslation(source, hosts, timing, new AgentParameters(source, isKnown, cibSecret, notes), notes)
                .Translate(pacemaker, cluster, keySeed);
        if (devices.Count == 0 || devices[0].Targets.Count == 0)
        {
            throw new DeviceRefusedException("It names none of the nodes.", "Correct its host list or map, and import again.");
        }

        bool isBanned = cluster.Nodes.All(node => source.BannedOn.Contains(node.Name));
        if (isBanned)
        {
            notes.Changed(source.Place, $"device {source.Id}", "It is banned from every node, so it is disabled.", "Check that.");
        }

        bool isDisabled = IsStopped(source) || isBanned;
        devices.ForEach(device => (device.StaysOff, device.Priority, device.IsDisabled) = (staysOff, priority, isDisabled));
        Unfencing(source, devices, notes);
        foreach (Setting meta in source.Meta.Rest)
        {
            notes.Resource(meta.Place, $"{meta.Name} of {source.Id}");
        }

        return devices;
    }

    // Here the kind of the agent decides: a fabric device unfences every node that joins, and no other does.
    private static void Unfencing(StonithDevice source, List<ImportedDevice> devices, Notes notes)
    {
        bool provides = "unfencing".Equals(source.Meta.Peek("provides")?.Value, StringComparison.OrdinalIgnoreCase);
        FenceAgentKind? kind = devices[0].Kind;
        if (provides && source.Meta.Take("provides") is { } setting)
        {
            if (kind is null)
            {
                devices.ForEach(device => device.Parameters["agentKind"] = "fabric");
            }
            else if (kind != FenceAgentKind.Fabric)
            {
                notes.Dropped(
                    setting.Place,
                    $"provides of {source.Id}",
                    "Only a device that cuts a node off unfences it, and this one stops the node.",
                    "Check that nothing must be switched on when a node joins.");
            }
        }
        else if (kind == FenceAgentKind.Fabric && source.Agent is not ("fence_scsi" or "fence_mpath"))
        {
            notes.Changed(
                source.Place,
                $"device {source.Id}",
                "It unfences a node that joins after a reboot, although it had no provides=unfencing.",
                "Keep the daemon of a fenced node stopped until it may have its access back.");
        }
    }
}
