using Microsoft.Extensions.Logging;

namespace Cluster.Runtime;

/// <summary>What the runtime logs. Event ids are stable.</summary>
internal static partial class RuntimeLog
{
    [LoggerMessage(1001, LogLevel.Information, "Node {Name} of cluster {Cluster} started: {Entries} log entries in {Directory}, peers on {EndPoint}")]
    public static partial void Started(ILogger logger, string name, string cluster, int entries, string directory, string endPoint);

    [LoggerMessage(1002, LogLevel.Critical, "{What} failed; exiting, because this process can no longer be trusted")]
    public static partial void Fatal(ILogger logger, string what, Exception reason);

    [LoggerMessage(1003, LogLevel.Warning, "The main loop did not run for {Milliseconds} ms: the machine or this process was stalled")]
    public static partial void Stalled(ILogger logger, double milliseconds);

    [LoggerMessage(1004, LogLevel.Warning, "This node's incarnation {Incarnation} ended: {Reason}")]
    public static partial void IncarnationEnded(ILogger logger, ulong incarnation, string reason);

    [LoggerMessage(1005, LogLevel.Information, "This node is a member as incarnation {Incarnation}")]
    public static partial void IncarnationBegan(ILogger logger, ulong incarnation);

    [LoggerMessage(1006, LogLevel.Information, "Term {Term}: this node has the role {Role}; {Leader}")]
    public static partial void Role(ILogger logger, ulong term, string role, string leader);

    [LoggerMessage(1007, LogLevel.Information, "Stopping: waiting for local members to leave: {Members}")]
    public static partial void WaitsForMembers(ILogger logger, string members);

    [LoggerMessage(1008, LogLevel.Warning, "Stopping without a graceful leave, so the cluster will declare this node down and fence it: {Reason}")]
    public static partial void StopsWithoutLeaving(ILogger logger, string reason);

    [LoggerMessage(1009, LogLevel.Information, "This node has left the cluster gracefully")]
    public static partial void Left(ILogger logger);

    [LoggerMessage(1101, LogLevel.Information, "Resuming incarnation {Incarnation}; local members keep their locks meanwhile")]
    public static partial void Resuming(ILogger logger, ulong incarnation);

    [LoggerMessage(1102, LogLevel.Information, "Resumed incarnation {Incarnation}")]
    public static partial void Resumed(ILogger logger, ulong incarnation);

    [LoggerMessage(1070, LogLevel.Information, "This node has left the cluster, which moves to feature level {Level}; this build does not support that level")]
    public static partial void LeftBehind(ILogger logger, uint level);

    [LoggerMessage(1010, LogLevel.Information, "Waiting for process {Process} to exit: it is member {Member} from this node's previous incarnation")]
    public static partial void WaitsForExit(ILogger logger, ulong member, int process);

    [LoggerMessage(1011, LogLevel.Warning, "The cluster does not accept this node as a member yet: {Reason}")]
    public static partial void JoinRefused(ILogger logger, string reason);

    [LoggerMessage(1033, LogLevel.Information, "Waiting to take part in the cluster: {Reason}")]
    public static partial void WaitsToTakePart(ILogger logger, string reason);

    [LoggerMessage(1012, LogLevel.Information, "The cluster runs at feature level {Level}; this build supports {Understood}")]
    public static partial void FeatureLevelReached(ILogger logger, uint level, uint understood);

    [LoggerMessage(1013, LogLevel.Information, "Loaded the snapshot at log index {Index}: {Bytes} bytes of state")]
    public static partial void Restored(ILogger logger, ulong index, long bytes);

    [LoggerMessage(1014, LogLevel.Information, "Saved a snapshot at log index {Index}: {Bytes} bytes of state in {Milliseconds:0} ms")]
    public static partial void SnapshotSaved(ILogger logger, ulong index, long bytes, double milliseconds);

    [LoggerMessage(1015, LogLevel.Warning, "{Problem}; retrying with a later snapshot")]
    public static partial void SnapshotNotSaved(ILogger logger, string problem);

    [LoggerMessage(1047, LogLevel.Error, "The cluster state has {Bytes} bytes, too many for a snapshot, so the log keeps growing: lower limits.eventsRetained (clusterctl settings set). The snapshot will be retried")]
    public static partial void StateTooLarge(ILogger logger, long bytes);

    [LoggerMessage(1016, LogLevel.Debug, "Cancelled the snapshot at log index {Index}: {Reason}")]
    public static partial void SnapshotBrokenOff(ILogger logger, ulong index, string reason);

    [LoggerMessage(1017, LogLevel.Error, "The log still works, but needs an operator: {Problem}")]
    public static partial void LogTrouble(ILogger logger, string problem);

    [LoggerMessage(1046, LogLevel.Warning, "Removing local processes from their groups: {Reason}")]
    public static partial void StaysEnded(ILogger logger, string reason);

    [LoggerMessage(1018, LogLevel.Warning, "Check the configuration: {Difference}")]
    public static partial void NodesIgnored(ILogger logger, string difference);

    [LoggerMessage(1060, LogLevel.Information, "Applied settings version {Version}: lease {LeaseMs} ms, heartbeat {HeartbeatMs} ms")]
    public static partial void TimingStored(ILogger logger, ulong version, double leaseMs, double heartbeatMs);

    [LoggerMessage(1061, LogLevel.Error, "The new timing can't be written to {Path}, so the previous one is kept for now: {Problem}")]
    public static partial void TimingNotStored(ILogger logger, string path, string problem);

    [LoggerMessage(1019, LogLevel.Warning, "Exiting while still a voter: the cluster did not demote this node in time, and lacks its vote until it returns or is removed")]
    public static partial void EndsAsVoter(ILogger logger);

    [LoggerMessage(1020, LogLevel.Information, "{Link} connection to {Description}")]
    public static partial void LinkUp(ILogger logger, string link, string description);

    [LoggerMessage(1021, LogLevel.Warning, "{Link} connection: {Problem}")]
    public static partial void LinkDown(ILogger logger, string link, string problem);

    [LoggerMessage(1022, LogLevel.Warning, "Refused a peer connection from {Remote}: {Reason}")]
    public static partial void PeerRefused(ILogger logger, string remote, string reason);

    [LoggerMessage(1023, LogLevel.Warning, "Dropped a message from node {Node}: {Reason}")]
    public static partial void MessageDropped(ILogger logger, uint node, string reason);

    [LoggerMessage(
        1024,
        LogLevel.Warning,
        "Peer links are PLAIN: neither encrypted nor authenticated; any host that reaches {EndPoint} can impersonate any node and have machines "
        + "switched off. Configure peerTls with certificates (clusterctl pki)")]
    public static partial void PlainLinks(ILogger logger, string endPoint);

    [LoggerMessage(1025, LogLevel.Information, "Peer links use mutual TLS; the certificate of {Name} is valid until {NotAfter:u}")]
    public static partial void SecuredLinks(ILogger logger, string name, DateTimeOffset notAfter);

    [LoggerMessage(1026, LogLevel.Error, "The changed certificate files can't be used; the previous ones stay in use until {NotAfter:u}: {Problem}")]
    public static partial void CertificateUnusable(ILogger logger, DateTimeOffset notAfter, string problem);

    [LoggerMessage(
        1027,
        LogLevel.Warning,
        "The certificate for peer links expires at {NotAfter:u}; no connection can be made after that: issue a new one (clusterctl pki issue)")]
    public static partial void CertificateExpires(ILogger logger, DateTimeOffset notAfter);

    [LoggerMessage(1028, LogLevel.Warning, "{Problem}")]
    public static partial void PeersFileUnusable(ILogger logger, string problem);

    [LoggerMessage(1029, LogLevel.Warning, "This node does not listen at {Address}: {Problem}; until it does, its peers reach it at its other addresses only")]
    public static partial void NotListening(ILogger logger, string address, string problem);

    [LoggerMessage(1050, LogLevel.Information, "Peers: {Peers}")]
    public static partial void PeersChanged(ILogger logger, string peers);

    [LoggerMessage(1051, LogLevel.Information, "Node {Node} is not known here yet; it proved that it belongs to the cluster, so its messages are accepted while it is connected")]
    public static partial void PeerKept(ILogger logger, string node);

    [LoggerMessage(1052, LogLevel.Warning, "Traffic to {Peer} moves from {From} to {To}")]
    public static partial void PathMoved(ILogger logger, string peer, string from, string to);

    [LoggerMessage(1053, LogLevel.Error, "Failed: {What}: {Problem}")]
    public static partial void BackgroundFailed(ILogger logger, string what, string problem);

    [LoggerMessage(1055, LogLevel.Error, "{Reason}; this node had long had quorum when it first met that one, so it continues and refuses it permanently: decide which of the two clusters is the right one, and stop the other")]
    public static partial void NotOvertaken(ILogger logger, string reason);

    [LoggerMessage(1054, LogLevel.Warning, "{Problem}")]
    public static partial void NoPulse(ILogger logger, string problem);

    [LoggerMessage(1030, LogLevel.Warning, "Fence operation {Operation}, attempt {Attempt}: switching {Action} {Target} at level {Level}")]
    public static partial void FenceBegins(ILogger logger, ulong operation, uint attempt, string action, string target, int level);

    [LoggerMessage(1031, LogLevel.Warning, "Fence operation {Operation}, attempt {Attempt} on {Target} {Outcome}: {Detail}")]
    public static partial void FenceEnded(ILogger logger, ulong operation, uint attempt, string target, string outcome, string detail);

    [LoggerMessage(1032, LogLevel.Warning, "Fence operation {Operation}, attempt {Attempt} on {Target} was cancelled: this node is no longer its executor")]
    public static partial void FenceCancelled(ILogger logger, ulong operation, uint attempt, string target);

    [LoggerMessage(1038, LogLevel.Warning, "Asking the fence devices of level {Level} about {Target} failed with {Error}")]
    public static partial void QuestionFailed(ILogger logger, int level, string target, string error);

    [LoggerMessage(1040, LogLevel.Information, "Process {Process} joined group {Group} as member {Member}")]
    public static partial void MemberJoined(ILogger logger, int process, string group, ulong member);

    [LoggerMessage(1041, LogLevel.Information, "Process {Process} left group {Group} (member {Member})")]
    public static partial void MemberLeft(ILogger logger, int process, string group, ulong member);

    [LoggerMessage(1042, LogLevel.Warning, "Process {Process} exited without leaving its groups; removing {Members}")]
    public static partial void MemberProcessEnded(ILogger logger, int process, string members);

    [LoggerMessage(1110, LogLevel.Warning, "The controller of kernel lock space {LockSpace} has exited; member {Member} stays, and this node is fenced unless a new controller adopts it")]
    public static partial void ControllerEnded(ILogger logger, string lockSpace, ulong member);

    [LoggerMessage(1111, LogLevel.Warning, "Stopping without a graceful leave, because this machine still has kernel lock spaces or services ({LockSpaces}): this node is fenced unless clusterd is back within {Seconds} s. Unmount before you stop it, and keep cluster-services running")]
    public static partial void StopsForKernel(ILogger logger, string lockSpaces, double seconds);

    [LoggerMessage(1120, LogLevel.Information, "Stopping as a member, so that the next clusterd on this boot keeps: {Members}")]
    public static partial void HandsOver(ILogger logger, string members);

    [LoggerMessage(1121, LogLevel.Warning, "The restart is not announced to the other nodes: {Reason}")]
    public static partial void RestartNotAnnounced(ILogger logger, string reason);

    [LoggerMessage(1112, LogLevel.Warning, "This machine still has kernel lock spaces or services ({LockSpaces}), and no restart can be announced for them: {Reason}")]
    public static partial void NoRestartForKernel(ILogger logger, string lockSpaces, string reason);

    [LoggerMessage(1043, LogLevel.Warning, "Process {Process} closed its connection but is still running; keeping {Members} until it exits or reconnects")]
    public static partial void MemberDetached(ILogger logger, int process, string members);

    [LoggerMessage(1048, LogLevel.Information, "Process {Former} has left its connection to process {Heir}: {Members}")]
    public static partial void MemberInherited(ILogger logger, int former, int heir, string members);

    [LoggerMessage(1044, LogLevel.Warning, "Refused a client: {Reason}")]
    public static partial void ClientRefused(ILogger logger, string reason);

    [LoggerMessage(1045, LogLevel.Error, "Serving a client failed")]
    public static partial void ClientFailed(ILogger logger, Exception reason);
}
