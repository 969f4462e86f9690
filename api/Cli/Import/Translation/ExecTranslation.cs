using System.Security.Cryptography;
using System.Text;
using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing;
using Cluster.Fencing.Exec.Catalog;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>A device with a <c>fence_*</c> agent: for each node, it must act on what it acted on under Pacemaker.</summary>
internal sealed class ExecTranslation(
    StonithDevice source, HostSelection hosts, DeviceTiming timing, AgentParameters parameters, Notes notes)
{
    /// <summary>The agents whose address is one machine's, so that they ignore the plug unless it is the address.</summary>
    public static readonly IReadOnlyList<string> BmcAgents =
    [
        .. ("alom amt amt_ws drac idrac ilo ilo2 ilo3 ilo3_ssh ilo4 ilo4_ssh ilo5 ilo5_ssh ilo_mp ilo_ssh imm ipmilan "
            + "ipmilanplus redfish rsa rsb").Split(' ').Select(name => $"fence_{name}"),
    ];

    private const int MaxPlug = 128;

    private KnownAgent Agent => new(source.Agent, parameters.Plain);

    private bool IsBmc =>
        BmcAgents.Contains(source.Agent) && !KnownAgent.IsYes(parameters.Plain.GetValueOrDefault("port_as_ip"));

    /// <exception cref="DeviceRefusedException">It would prove nothing, or could reach another machine.</exception>
    public List<ImportedDevice> Translate(PacemakerConfig pacemaker, ImportedCluster cluster, string keySeed)
    {
        string? fixedPlug = FixedPlug();
        CheckAgent();
        string? argument = OwnArgument();
        KnownAgent agent = Agent;
        bool ignoresPlug = argument is null && (IsBmc || agent.Selector is not null || agent.Kind == FenceAgentKind.Veto);
        bool isOneMachine = agent.Kind != FenceAgentKind.Veto && (ignoresPlug || fixedPlug is not null);
        IReadOnlyList<string> targets = isOneMachine ? [OnlyTarget(pacemaker, cluster)] : hosts.Targets;

        // fence_scsi and fence_kdump read 'nodename', which Pacemaker does not map.
        bool usesMap = !ignoresPlug && (argument is not null || hosts.Argument == "nodename"
            || (!agent.ReadsNodeName && hosts.Argument is null or "port" or "plug"));
        if (!usesMap && !isOneMachine && !agent.ReadsNodeName && agent.Kind != FenceAgentKind.Veto && targets.Count > 1)
        {
            throw new DeviceRefusedException(
                "Pacemaker gives it no plug, so nothing shows which of several nodes it acts on.",
                DeviceRefusedException.AddByHand);
        }

        if ((!usesMap && hosts.Map.Count > 0) || (ignoresPlug && fixedPlug is not null))
        {
            notes.Dropped(
                source.Place,
                $"the plugs of {source.Id}",
                "The agent did not use them under Pacemaker either.",
                "Check with 'clusterctl readiness' that the device finds each node.");
        }

        Dictionary<string, IReadOnlyList<string>> plugs = ignoresPlug ? [] : Plugs(targets, usesMap, fixedPlug);
        if (argument is not null)
        {
            return [.. targets.Select(node => ForOne(node, argument, hosts.Map.GetValueOrDefault(node, node)))];
        }

        if (source.Agent == "fence_scsi" && agent.Selector is null)
        {
            return WithScsiKeys(targets, plugs, cluster, keySeed);
        }

        ImportedDevice device = Device(targets, new(parameters.Plain, StringComparer.Ordinal), plugs);
        device.ListsTargets = !isOneMachine && agent.Kind == FenceAgentKind.Power
            && hosts.Check is null or HostSelection.DynamicList;
        return [IpmiTranslation.BuiltIn(device) ?? device];
    }

    private void CheckAgent()
    {
        if (Agent.Refusal is { } why)
        {
            throw new DeviceRefusedException(
                $"{source.Agent} can't prove that a node is stopped: it {why}.", "Add that device to fencing.yaml.");
        }

        if (Agent.HostParameters is [string host, string automatic, ..] all && !all.Any(parameters.Plain.ContainsKey))
        {
            throw new DeviceRefusedException(
                "Its agent must know the hypervisor that runs the machine.", $"Set {host} or {automatic}, and import again.");
        }

        string subject = $"device {source.Id}";
        if (parameters.Plain.Keys.FirstOrDefault(name => AgentParameters.NewName(name) == "missing_as_off") is { } missing
            && KnownAgent.IsYes(parameters.Remove(missing)))
        {
            notes.Dropped(
                source.Place,
                $"missing_as_off of {source.Id}",
                "A machine that was renamed or moved would count as stopped.",
                "If a machine is really gone, run 'clusterctl confirm NODE'.");
        }

        if (Agent.TakesMissingForOff)
        {
            parameters.Plain["allowMissingAsOff"] = "yes";
            notes.Changed(
                source.Place, subject, "Its 'off' counts only for a machine that it lists.", "Check that it lists them.");
        }

        if (Agent.Kind is null)
        {
            notes.Changed(
                source.Place,
                subject,
                $"{source.Agent} is not a known agent. It needs the action 'status', and 'plug' if it has several targets.",
                "Check it with 'clusterctl device apply --dry-run'.");
        }
    }

    // A plug that is set as a parameter is used for every target.
    private string? FixedPlug()
    {
        string? plug = parameters.Remove("plug") ?? parameters.Remove("port");
        if (parameters.Remove("nodename") is not { } name)
        {
            return plug;
        }

        if (Agent.HostParameters is [string host, ..])
        {
            parameters.Plain.TryAdd(host, name);
            return plug;
        }

        return Agent.ReadsNodeName ? name : throw new DeviceRefusedException(
            "It sets 'nodename', which is always the target's name here.", "Remove it if it is not needed, and import again.");
    }

    // The parameter that pcmk_host_argument names, if that is not the plug and Pacemaker fills it in.
    private string? OwnArgument()
    {
        if (hosts.Argument is null or "none" or "port" or "plug" || (hosts.Argument == "nodename" && Agent.ReadsNodeName))
        {
            return null;
        }

        string wanted = AgentParameters.NewName(hosts.Argument);
        if (parameters.Plain.Keys.FirstOrDefault(name => AgentParameters.NewName(name) == wanted) is { } own
            && parameters.Remove(own) is { } set)
        {
            parameters.Plain[own] = set;
            return null;
        }

        return (IsBmc && hosts.Argument is "ip" or "ipaddr")
            || new KnownAgent(source.Agent, [.. parameters.Plain, new(hosts.Argument, "x")]).Selector == hosts.Argument
            ? hosts.Argument
            : throw new DeviceRefusedException(
                "Its pcmk_host_argument names a parameter that is not known to select the machine.",
                "Add it to fencing.yaml by hand, with plugs or as one device for each node.");
    }

    private string OnlyTarget(PacemakerConfig pacemaker, ImportedCluster cluster)
    {
        IReadOnlyList<string> candidates = hosts.Check == HostSelection.StaticList || hosts.Named.Count > 0
            ? hosts.Named
            : hosts.Targets;
        string[] byLevel =
        [
            .. pacemaker.Levels.Where(level => level.Devices.Contains(source.Id))
                .Select(level => level.Kind == LevelTarget.Name ? cluster.Find(level.Target)?.Name ?? "" : "").Distinct(),
        ];
        string target = candidates is [string only] ? only
            : byLevel is [string named] && candidates.Contains(named) ? named
            : throw new DeviceRefusedException(
                "It switches one machine, but does not name exactly one node. Fencing another node would stop that machine.",
                "Set its pcmk_host_list to that machine's node, and import again.");
        if (hosts.Targets.Count > 1)
        {
            notes.Changed(
                source.Place,
                $"device {source.Id}",
                $"It switches one machine, so it is used only for {target}.",
                $"Check that it belongs to {target}.");
        }

        return target;
    }

    private Dictionary<string, IReadOnlyList<string>> Plugs(IReadOnlyList<string> targets, bool usesMap, string? fixedPlug)
    {
        Dictionary<string, IReadOnlyList<string>> plugs = new(StringComparer.Ordinal);
        foreach (string node in targets)
        {
            string? mapped = usesMap ? hosts.Map.GetValueOrDefault(node) : null;
            if (mapped is not null && fixedPlug is not null && mapped != fixedPlug)
            {
                throw new DeviceRefusedException(
                    $"Its 'plug' and its pcmk_host_map disagree about {node}.", "Remove one of them and import again.");
            }

            if ((mapped ?? fixedPlug) is { } plug)
            {
                plugs[node] = plug.Split(
                    parameters.Plain.GetValueOrDefault("plug_separator", ","), StringSplitOptions.TrimEntries);
            }
        }

        return plugs.Values.SelectMany(list => list).All(plug => plug.Length is > 0 and <= MaxPlug && !plug.Any(char.IsControl))
            && FencePlugRules.Complaint(new FenceDevice(source.Id, "exec", targets, parameters.Plain), "plugs", plugs) is null
            ? plugs
            : throw new DeviceRefusedException(
                $"A plug is empty, is longer than {MaxPlug} characters, or is named twice, so it could stop the wrong machine.",
                "Give each node its own plugs in pcmk_host_map, and import again.");
    }

    // The agent asks corosync for what it makes a key of. These are the same keys, so that registrations stay valid.
    private List<ImportedDevice> WithScsiKeys(
        IReadOnlyList<string> targets, Dictionary<string, IReadOnlyList<string>> plugs, ImportedCluster cluster, string keySeed)
    {
#pragma warning disable CA5351 // fence_scsi's way of naming a key, which protects nothing.
        static string Hash(string text) => Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(text)))[..4];
#pragma warning restore CA5351

        if (plugs.Any(entry => !entry.Value.SequenceEqual([entry.Key])))
        {
            throw new DeviceRefusedException("It uses another name's key for a node.", "Set 'key' instead, and import again.");
        }

        notes.Changed(
            source.Place,
            $"device {source.Id}",
            "fence_scsi asks corosync for its keys, so it becomes one device for each node, with that node's key.",
            "Compare the keys with 'sg_persist --read-keys DEVICE'.");
        bool byHash = parameters.Remove("key_value") == "hash";
        List<string> order = [.. cluster.Nodes.Select(node => node.Name)];
        string Key(string node) => Hash(keySeed) + (byHash ? Hash(node) : $"{order.IndexOf(node):D4}");
        return [.. targets.Select(node => ForOne(node, "key", Key(node)))];
    }

    private ImportedDevice ForOne(string node, string selector, string value)
    {
        ImportedDevice device = Device([node], new(parameters.Plain, StringComparer.Ordinal) { [selector] = value }, []);
        device.Name = $"{source.Id}-{node}";
        return IpmiTranslation.BuiltIn(device) ?? device;
    }

    private ImportedDevice Device(
        IReadOnlyList<string> targets, SortedDictionary<string, string> plain, Dictionary<string, IReadOnlyList<string>> plugs) =>
        new(source, $"exec:{source.Agent}", timing)
        {
            Kind = Agent.Kind,
            IsOneMachine = IsBmc || new KnownAgent(source.Agent, plain).Selector is not null,
            Targets = [.. targets],
            Parameters = plain,
            Secrets = parameters.Secrets,
            Plugs = plugs,
        };
}
