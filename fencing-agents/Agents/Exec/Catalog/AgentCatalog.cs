using System.Collections.Frozen;

namespace Cluster.Fencing.Exec.Catalog;

/// <summary>What each agent of fence-agents does, from the sources of 4.12.1 and of upstream in June 2026.</summary>
internal static class AgentCatalog
{
    private const string Prefix = "fence_";
    private const string UsePower = "Use an agent that switches the node's power";

    private static readonly AgentTraits Power = new(FenceAgentKind.Power) { ReadsPower = true, AlreadyOff = AlreadyOff.Trust };

    // These report "off" for more than a machine without power, such as any SNMP answer but "on".
    private static readonly AgentTraits LoosePower = new(FenceAgentKind.Power);

    // These report "off" for a machine that is paused, suspended or saved by its hypervisor, or asleep (amt).
    private static readonly AgentTraits Resumable = LoosePower with { AlreadyOff = AlreadyOff.Confirm };

    private static readonly AgentTraits Fabric = new(FenceAgentKind.Fabric);
    private static readonly AgentTraits Reservation = Fabric with { Selectors = ["key"], Lists = ["devices"] };

    private static readonly FrozenDictionary<string, AgentTraits> Agents = new (string Names, AgentTraits Traits)[]
    {
        ("amt_ws drac drac5 idrac ilo ilo2 ilo3 ilo3_ssh ilo4 ilo4_ssh ilo5 ilo5_ssh ilo_mp ilo_ssh imm", Power),
        ("ipmilan ipmilanplus ironic redfish rsa rsb bladecenter hds_cb hpblade ilo_moonshot", Power),
        ("apc cdu cyberpower_ssh eaton_snmp eaton_ssh netio raritan raritan_px3 shelly_gen2 wti", Power),
        ("aliyun aws azure_arm docker ecloud gce hetzner_cloud ibm_powervs ibm_vpc kubevirt openstack xenapi", Power),
        ("powerman", Power with { UsesPlug = true }),
        ("pve", Resumable with { HostParameters = ["pve_node", "pve_node_auto", "node_name"] }),
        ("apc_snmp emerson eps epsr2 ibmblade intelmodular ipdu lindypdu tripplite_snmp alom cisco_ucs", LoosePower),
        ("ldom rhevm", LoosePower),
        ("amt ibmz lpar nutanix_ahv ovm skalar vbox virsh vmware_soap vmware_vcloud", Resumable),
        ("vmware_rest", Resumable with { VerboseState = ("'power_state': ", "'POWERED_OFF'") }),
        ("vmware", Resumable with { UsesPlug = true }),
        ("virt xvm", Resumable with { Selectors = ["domain"], Timeouts = ["timeout"] }),
        ("zvm zvmip", LoosePower with { TakesMissingForOff = true }),
        ("dummy", LoosePower with { Selectors = ["status_file"], AlreadyOff = AlreadyOff.Trust }),
        ("aws_vpc_net brocade cisco_mds ifmib sanbox2", Fabric),
        ("mpath", Reservation with { ReservationTool = "mpathpersist_path" }),
        ("scsi", Reservation with { NodeNameIsPlug = true, ReservationTool = "sg_persist_path" }),
        ("kdump", new(FenceAgentKind.SelfFencing) { NodeNameIsPlug = true, Timeouts = ["timeout"] }),
        ("heuristics_ping", new(FenceAgentKind.Veto) { Lists = ["ping_targets"] }),
        ("sbd", Refused("reports a node as off as soon as its message is on the disk. Use the agent 'poison-pill'")),
        ("watchdog", Refused("only stands for Pacemaker's watchdog timeout. Use the agent 'watchdog'")),
        ("legacy", Refused("answers 'status' for the device, not for the node. Use the agent 'stonith'")),
        ("compute evacuate", Refused($"only reports to OpenStack Nova that a host is down, and stops nothing. {UsePower}")),
        ("crosslink", Refused($"reports a node as off when it does not answer a ping. {UsePower}")),
        ("ovh rcd_serial", Refused($"resets a node and has no action 'status' to show that it stopped. {UsePower}")),
        ("ack_manual", OtherProgram("asks a person at a terminal. Use the agent 'manual'")),
        ("virtd", OtherProgram("is the daemon on the hypervisor. Use fence_xvm or fence_virt")),
        ("kdump_send", OtherProgram("is the sender in the crash kernel. Use fence_kdump")),
    }
    .SelectMany(row => row.Names.Split(' ').Select(name => KeyValuePair.Create(Prefix + name, row.Traits)))
    .ToFrozenDictionary(StringComparer.Ordinal);

    /// <summary>
    /// The traits of a program, by its file name, the file that it links to and the name in its metadata; null if none is known.
    /// If the names disagree, the one that promises least counts.
    /// </summary>
    public static AgentTraits? Find(string executable, string metadataName = "")
    {
        string?[] names = [executable, LinkTarget(executable), metadataName];
        return names
            .Select(name => Agents.GetValueOrDefault(Path.GetFileNameWithoutExtension(name) ?? ""))
            .OfType<AgentTraits>()
            .OrderBy(
                traits => traits.Refusal is not null ? 0 : traits.Kind != FenceAgentKind.Power ? 1 : traits.ReadsPower ? 3 : 2)
            .ThenBy(traits => traits.AlreadyOff == AlreadyOff.Trust)
            .ThenByDescending(traits => traits.AlreadyOff)
            .FirstOrDefault();
    }

    /// <summary>The traits as a device's parameters change them.</summary>
    public static AgentTraits Configured(AgentTraits traits, AgentSettings settings) => traits switch
    {
        { Refusal: not null } => traits,
        _ when settings.IsYes("network_fencing") => traits with { Kind = FenceAgentKind.Fabric, ReadsPower = false },
        _ when settings.IsYes("baremetalsolution") =>
            Refused("with 'baremetalsolution' reads no status, and never reports off. Remove it, or use the machine's BMC"),
        _ when settings.Is("vmware_type", "server1") =>
            Refused("with 'vmware_type' server1 reports every VM that it does not find as off. Use fence_vmware_rest"),
        _ when settings.Is("drac_version", "DRAC 5") => traits with { Selectors = ["drac_version"] },
        _ => traits,
    };

    private static string? LinkTarget(string path)
    {
        try
        {
            return File.ResolveLinkTarget(path, returnFinalTarget: true)?.Name;
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static AgentTraits Refused(string why) => new(FenceAgentKind.Power) { Refusal = why };

    private static AgentTraits OtherProgram(string why) => Refused(why) with { IsOtherProgram = true };
}
