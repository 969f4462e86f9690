namespace Cluster.Simulation.Worlds;

/// <summary>What happens to a healthy cluster in a world of <see cref="SeedClass.Disturbances"/>.</summary>
internal enum Disturbance
{
    /// <summary>A machine or its daemon is paused for almost the tolerance.</summary>
    Pause,

    /// <summary>A machine is cut off for as long, in one direction or both.</summary>
    Cut,

    /// <summary>A daemon crashes, and is restarted in time.</summary>
    Crash,

    /// <summary>One machine is paused just before another's pause ends.</summary>
    TwoPauses,

    /// <summary>One machine is paused many times, and runs for long enough in between.</summary>
    Series,

    /// <summary>All links are down for longer than any grace, and the ports return one by one.</summary>
    Outage,

    /// <summary>A machine in maintenance is paused for much longer than the tolerance.</summary>
    Maintenance,

    /// <summary>A hypervisor reports a paused machine as off.</summary>
    PausedReadsOff,

    /// <summary>A machine is paused whose devices reported it as off while it ran, or never as on.</summary>
    UnearnedOff,

    /// <summary>A paused machine loses one of its two supplies.</summary>
    OneSupplyOff,

    /// <summary>An operator changes the tolerance, and a machine is paused for almost the new one.</summary>
    Change,

    /// <summary>A machine loses power.</summary>
    PowerOff,

    /// <summary>A machine hangs.</summary>
    Hang,

    /// <summary>A voter hangs, and its devices are unreachable for longer than the window of last man standing.</summary>
    UnfencedHang,

    /// <summary>A follower returns just too late, while slow disks delay the commit of its verdict.</summary>
    LateReturn,

    /// <summary>A machine is paused again and again, and hardly runs in between.</summary>
    Flapping,

    /// <summary>An operator's fence or confirmation, or a new boot, ends the wait for a machine in maintenance.</summary>
    Intervention,

    /// <summary>The leader loses power while every sync takes half a second.</summary>
    SlowElection,

    /// <summary>Two nodes lose each other when only one knows of a new tolerance.</summary>
    FenceRace,

    /// <summary>A machine fails after every boot, and another fails meanwhile.</summary>
    RebootLoop,

    /// <summary>Two sides of lock managers lose each other for just under the tolerance.</summary>
    BriefMemberCut,

    /// <summary>Only one side reports the other as unreachable, for less than the deadline of a blamed member.</summary>
    OneSidedMemberCut,

    /// <summary>Two sides of lock managers lose each other for long, as behind a firewall.</summary>
    LastingMemberCut,

    /// <summary>Their daemons lose each other too.</summary>
    SiteCut,

    /// <summary>A daemon under a kubelet is killed or frozen for much longer than the tolerance.</summary>
    PodAway,

    /// <summary>Its machine hangs or loses power meanwhile.</summary>
    FailureWithoutPod,

    /// <summary>It stays away while a lock space needs a recovery, and the leader changes.</summary>
    PodGone,

    /// <summary>It leaves, and Kubernetes stops hearing its kubelet before the next pod has come.</summary>
    Rollout,
}
