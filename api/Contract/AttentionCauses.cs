namespace Cluster.Api.Contract;

/// <summary>The values of <see cref="AttentionDocument.Cause"/>.</summary>
public static class AttentionCauses
{
    /// <summary>The answering node is not part of a majority.</summary>
    public const string NoQuorum = "no-quorum";

    /// <summary>The answering node has an empty data folder and does not take part yet.</summary>
    public const string Bootstrap = "bootstrap";

    /// <summary>After a cold start, the cluster waits for nodes.</summary>
    public const string WaitForAll = "wait-for-all";

    /// <summary>The answering node knows a leader, but is not a member with a lease.</summary>
    public const string NotJoined = "not-joined";

    /// <summary>The cluster refuses the answering node's join.</summary>
    public const string JoinRefused = "join-refused";

    /// <summary>The leader can't commit.</summary>
    public const string CommitsStopped = "commits-stopped";

    /// <summary>The log does not advance on a node.</summary>
    public const string LogStalled = "log-stalled";

    /// <summary>A change of voters can't begin.</summary>
    public const string VoterChangeBlocked = "voter-change-blocked";

    /// <summary>A voter came back with an empty or rolled-back data folder.</summary>
    public const string VoterLostLog = "voter-lost-log";

    /// <summary>A member is not heard, and is not declared down.</summary>
    public const string NotHeard = "not-heard";

    /// <summary>A configured node has never joined.</summary>
    public const string NeverJoined = "never-joined";

    /// <summary>A node's lease has expired, and the cluster waits for it.</summary>
    public const string NodeSuspect = "node-suspect";

    /// <summary>A node has failed again after each reboot.</summary>
    public const string RebootLoop = "reboot-loop";

    /// <summary>A stopped machine's pods are not released, or a node that has rejoined is still tainted.</summary>
    public const string ReleasePending = "release-pending";

    /// <summary>A node is down and not proven stopped.</summary>
    public const string NodeDown = "node-down";

    /// <summary>A node is fenced, or about to be.</summary>
    public const string NodeFenced = "node-fenced";

    /// <summary>A voter has left.</summary>
    public const string VoterLeft = "voter-left";

    /// <summary>An attempt to fence a node has failed.</summary>
    public const string FencingFailed = "fencing-failed";

    /// <summary>A fence operation is held back.</summary>
    public const string FencingHeld = "fencing-held";

    /// <summary>A node waits to be unfenced.</summary>
    public const string AwaitsUnfencing = "awaits-unfencing";

    /// <summary>A node's daemon is restarting.</summary>
    public const string Restarting = "restarting";

    /// <summary>A node has no fence device.</summary>
    public const string NoFenceDevice = "no-fence-device";

    /// <summary>A node's fence devices have not been probed yet.</summary>
    public const string FenceNotProbed = "fence-not-probed";

    /// <summary>Only some of a node's fence paths work.</summary>
    public const string FenceDegraded = "fence-degraded";

    /// <summary>None of a node's fence paths works, or none gives the evidence that a failover needs.</summary>
    public const string FenceNotReady = "fence-not-ready";

    /// <summary>A group is stopped or recovering.</summary>
    public const string GroupWaiting = "group-waiting";

    /// <summary>A member or a client process stalls a group.</summary>
    public const string GroupStalled = "group-stalled";

    /// <summary>A cut between lock managers keeps a node out of lock spaces.</summary>
    public const string CutOff = "cut-off";

    /// <summary>A path takes connections, but drops packets of full size.</summary>
    public const string LinkMtu = "link-mtu";

    /// <summary>A link between lock managers keeps failing and returning.</summary>
    public const string LinkFlapping = "link-flapping";

    /// <summary>A node that is in service has lost its lockd.</summary>
    public const string LockdMissing = "lockd-missing";

    /// <summary>A user has reached its share of a node's connections, locks or lock spaces.</summary>
    public const string UserShare = "user-share";

    /// <summary>A process keeps locks whose session has ended.</summary>
    public const string LostLockHeld = "lost-lock-held";

    /// <summary>A request waits for a lock whose process has ended.</summary>
    public const string OrphanBlocks = "orphan-blocks";

    /// <summary>A node's pods could not be released if it failed, or its Kubernetes Node is out of service.</summary>
    public const string Kubernetes = "kubernetes";

    /// <summary>A service has failed on a node, or on all that could run it.</summary>
    public const string ServiceFailed = "service-failed";

    /// <summary>A service can't be stopped.</summary>
    public const string ServiceBlocked = "service-blocked";

    /// <summary>A service waits for fencing, for the end of a copy, or for a node that can run it.</summary>
    public const string ServiceWaiting = "service-waiting";

    /// <summary>The node that holds a service runs no supervisor.</summary>
    public const string ServiceUnsupervised = "service-unsupervised";

    /// <summary>A node lacks a condition, program or carrier of a service, or the service lacks a node to go to.</summary>
    public const string ServiceUnmet = "service-unmet";

    /// <summary>An operator has left a service unmanaged.</summary>
    public const string ServiceUnmanaged = "service-unmanaged";

    /// <summary>An agent reports that its resource is degraded, or an edit of a running service is not in effect.</summary>
    public const string ServiceDegraded = "service-degraded";

    /// <summary>Nothing listens at a peer's address.</summary>
    public const string ConnectionRefused = "connection-refused";

    /// <summary>A peer's host name does not resolve.</summary>
    public const string NameNotResolved = "name-not-resolved";

    /// <summary>A connection to a peer times out, has no route, or was closed.</summary>
    public const string LinkDown = "link-down";

    /// <summary>A peer link fails because of a certificate or of TLS settings.</summary>
    public const string LinkTls = "link-tls";

    /// <summary>One end of a peer link rejects the other: another cluster, node, engine or release.</summary>
    public const string LinkRejected = "link-rejected";

    /// <summary>The answering node listens on loopback only, and its peers are elsewhere.</summary>
    public const string ListensOnLoopback = "listens-on-loopback";

    /// <summary>The answering node's peer certificate has expired.</summary>
    public const string CertificateExpired = "certificate-expired";

    /// <summary>The answering node's clock runs at the wrong rate.</summary>
    public const string ClockRate = "clock-rate";

    /// <summary>The answering node's log writes are slow.</summary>
    public const string SlowDisk = "slow-disk";

    /// <summary>The answering node can't prepare or delete log files.</summary>
    public const string LogDisk = "log-disk";

    /// <summary>The file system of a node's data folder is full.</summary>
    public const string DiskFull = "disk-full";

    /// <summary>The answering node's watchdog is not petted, or is not safe from other programs.</summary>
    public const string Watchdog = "watchdog";

    /// <summary>A node can't write the archive.</summary>
    public const string ArchiveFailed = "archive-failed";

    /// <summary>A node's hook has failed, or is not run.</summary>
    public const string HookFailed = "hook-failed";

    /// <summary>A node can't send its traces or logs to the collector.</summary>
    public const string TelemetryFailed = "telemetry-failed";

    /// <summary>A node's API answers only on its Unix socket.</summary>
    public const string ApiNotListening = "api-not-listening";

    /// <summary>A daemon could not start with its changed configuration, and runs with the former one.</summary>
    public const string ReloadFailed = "reload-failed";

    /// <summary>A maintenance or a lack of votes keeps a service, or one of two nodes, from failing over.</summary>
    public const string NoFailover = "no-failover";

    /// <summary>All that this release reports.</summary>
    public static IReadOnlyList<string> All { get; } =
    [
        NoQuorum, Bootstrap, WaitForAll, NotJoined, JoinRefused, CommitsStopped, LogStalled, VoterChangeBlocked, OrphanBlocks,
        VoterLostLog, NotHeard, NeverJoined, NodeDown, NodeFenced, VoterLeft, FencingFailed, FencingHeld, AwaitsUnfencing,
        NoFenceDevice, FenceNotProbed, FenceDegraded, FenceNotReady, GroupWaiting, GroupStalled, CutOff, ConnectionRefused,
        NameNotResolved, LinkDown, LinkTls, LinkRejected, ListensOnLoopback, CertificateExpired, ClockRate, SlowDisk, Kubernetes,
        LogDisk, Watchdog, Restarting, NodeSuspect, RebootLoop, ReleasePending, LinkMtu, LinkFlapping, LockdMissing, UserShare,
        LostLockHeld, ArchiveFailed, HookFailed, TelemetryFailed, ApiNotListening, ReloadFailed,
        ServiceFailed, ServiceBlocked, ServiceWaiting, ServiceUnsupervised, ServiceUnmet, ServiceUnmanaged, ServiceDegraded,
        DiskFull, NoFailover,
    ];
}
