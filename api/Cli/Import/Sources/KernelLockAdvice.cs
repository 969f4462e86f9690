namespace Cluster.Api.Cli.Import.Sources;

/// <summary>Why a part of a set-up for the kernel's lock manager is not imported, and what takes its place.</summary>
internal static class KernelLockAdvice
{
    private const string Page = "See the manual's page \"GFS2, OCFS2 and shared LVM\".";
    private const string Nothing = "Nothing is needed.";

    /// <summary>For an option of dlm.conf(5), or the first word of one of its other lines.</summary>
    public static (string Reason, string Advice) ForOption(string name, string value = "") => (name, value) switch
    {
        ("lockspace" or "master", _) => (
            "cluster-dlmd sets neither nodir nor weights: the kernel masters a resource on the node that first uses it.",
            "The lock space works without this line. If it was there for speed, measure your workload again."),
        ("node" or "mark", _) => (
            "cluster-dlmd does not mark the kernel's packets.", "In firewall and routing rules, match port 21064 instead."),
        ("protocol", "tcp" or "0") => ("TCP is the default of cluster-dlmd.", Nothing),
        ("protocol" or "bind_all", _) => (
            "The kernel's transport is an option of cluster-dlmd. It is TCP on the node's first address by default.",
            $"For several networks, start cluster-dlmd with --protocol sctp on all nodes. {Page}"),
        ("port", _) => ("cluster-dlmd uses the fixed ports 21064 and 21065.", "Open both between the nodes."),
        ("log_debug" or "timewarn", _) => (
            "cluster-dlmd leaves the kernel's own diagnostics at their defaults.",
            "To see who waits for whom, run 'clusterctl locks SPACE --waits'."),
        ("daemon_debug" or "debug_logfile" or "plock_debug" or "foreground", _) => (
            "cluster-dlmd logs to the journal.", "For more detail, start it with --log-level debug."),
        ("enable_plock" or "plock_rate_limit" or "plock_ownership" or "drop_resources_time" or "drop_resources_count"
            or "drop_resources_age", _) => (
            "cluster-dlmd always serves POSIX locks, by a protocol that has no such setting.", Nothing),
        ("enable_concurrent_fencing", _) => (
            "clusterd does the fencing, under its own limits.", "Review the limits with 'clusterctl settings'."),
        ("enable_fscontrol" or "enable_helper", _) => (
            "It turns on a helper of dlm_controld, which cluster-dlmd does not have.",
            "After extending a shared volume, run 'lvchange --refresh' on the other nodes."),
        _ => ("The option is unknown.", "Check its spelling."),
    };

    /// <summary>For a resource of Pacemaker, by its agent; null if it has nothing to do with the kernel's lock manager.</summary>
    public static (string Reason, string Advice)? ForResource(string? agent, Func<string, string?> parameter) => agent switch
    {
        "controld" or "o2cb" => (
            "cluster-dlmd takes the place of dlm_controld.",
            $"Run 'systemctl enable --now cluster-dlmd' on every node. {Page}"),
        "lvmlockd" => (
            "This agent needs dlm_controld, but lvmlockd itself runs on cluster-dlmd.", $"Start it with systemd. {Page}"),
        "clvm" or "clvmd" => ("clvmd talks to corosync directly.", $"Convert the volume groups to lvmlockd. {Page}"),
        "LVM-activate" when parameter("activation_mode") == "shared" => (
            "A volume that is active on all nodes needs no failover.",
            $"After each boot, run 'vgchange --lock-start' and 'vgchange -asy'. {Page}"),
        "Filesystem" when parameter("fstype") is "gfs2" or "ocfs2" => (
            "A cluster file system is mounted on all nodes, and needs no failover.", $"Add it to /etc/fstab. {Page}"),
        _ => null,
    };
}
