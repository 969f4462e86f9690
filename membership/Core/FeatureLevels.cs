using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// What builds of different age can do together. A cluster runs at the lowest level that all its members understand, and never goes back: what a
/// level allows may stand in the log and in snapshots from then on.
/// </summary>
/// <remarks>
/// To add to the replicated state, the log or the peer protocol something whose loss would make builds differ: raise <see cref="Understood"/>, name
/// the level here, and use the new thing only where <see cref="ClusterState.FeatureLevel"/> has reached it (in commands: by
/// <c>Command.required_level</c>, which all builds check alike).
/// </remarks>
public static class FeatureLevels
{
    /// <summary>What the first builds understand, which say nothing of levels.</summary>
    public const uint First = 1;

    /// <summary>
    /// The log may begin with a snapshot, and its voters may change. A member that does not understand this could never be brought up to date once
    /// the entries that it needs are gone, so nothing is dropped from the log before this level is reached.
    /// </summary>
    public const uint Snapshots = 2;

    /// <summary>
    /// The list of nodes, who votes, and the settings of the whole cluster are part of the replicated state and change while it runs. Before, the list of nodes is
    /// what is configured, the same on all.
    /// </summary>
    public const uint Membership = 3;

    /// <summary>Fence devices, their topology and the readiness of their paths are part of the replicated state; operations can be held back and released.</summary>
    public const uint Fencing = 4;

    /// <summary>Tokens may stand for roles in the API. An older build would take one for a join token.</summary>
    public const uint Access = 5;

    /// <summary>The state knows how far its events are archived, and keeps those that are not for longer.</summary>
    public const uint Archive = 6;

    /// <summary>The removal of a node may name the version that it was decided on, and a request to fence the life that is meant. An older build would not compare them.</summary>
    public const uint Preconditions = 7;

    /// <summary>
    /// A node that was observed off, and comes back on the same boot of its machine, disproves its device. And two-node mode excludes watchdogs that go by the lease. Members that go by
    /// other rules would come to other states. Came with the same release.
    /// </summary>
    public const uint Disproof = Preconditions;

    /// <summary>
    /// The events that are retained are bounded in bytes too, and fewer former lives of a node's process are remembered with their requests. Members that bound them otherwise would come to
    /// other states.
    /// </summary>
    public const uint Bounds = 8;

    /// <summary>A join says whether its daemon knew that its former life is fenced; only then does it disprove a device. Came with the same release.</summary>
    public const uint KnownFence = Bounds;

    /// <summary>The cluster has no node in maintenance fenced because a member on it is late, either. Came with the same release.</summary>
    public const uint Maintenance = Bounds;

    /// <summary>A farewell may ask to be refused when those who stay would have no quorum. An older build would take it all the same.</summary>
    public const uint KeepQuorum = 9;

    /// <summary>An access token that was revoked or has expired gives its name to a new one. An older build would refuse that.</summary>
    public const uint Renewal = 10;

    /// <summary>
    /// The state records what each fence device has shown about each node (S9), running members are unfenced when a fabric device
    /// changes, and a new boot is no proof while the former incarnation may hold its lease. Fencing drills came with the same release.
    /// </summary>
    public const uint EarnedEvidence = 11;

    /// <summary>Events give some reasons in other words (<see cref="EventReasons"/>). Came with the same release.</summary>
    public const uint PlainReasons = EarnedEvidence;

    /// <summary>
    /// Group members publish their keys and report whom they wait for, and a group waits for the holders of a member that is gone.
    /// Came with the same release.
    /// </summary>
    public const uint MemberHealth = EarnedEvidence;

    /// <summary>
    /// A node's name may have dots, capitals and underscores, and a label's key a prefix. An older build would refuse them.
    /// Came with the same release.
    /// </summary>
    public const uint WideNames = EarnedEvidence;

    /// <summary>A restarted daemon may resume its incarnation. Came with the same release.</summary>
    public const uint Restarts = EarnedEvidence;

    /// <summary>Group members name their kind. Came with the same release.</summary>
    public const uint Kinds = EarnedEvidence;

    /// <summary>A group may be held by the kernel. Came with the same release.</summary>
    public const uint KernelGroups = EarnedEvidence;

    /// <summary>A node whose lease has expired is suspect for <see cref="MembershipTiming.Tolerance"/> (L5).</summary>
    public const uint Tolerance = 12;

    /// <summary>What came with release 0.9.0. An operator may hold a cluster below it for as long as they like.</summary>
    public const uint Rollback = 13;

    /// <summary>An absent member blocks only what its lock summary names (L6). Came with the same release.</summary>
    public const uint Summaries = Rollback;

    /// <summary>Services, tokens and all other writes have events.</summary>
    public const uint Notes = Rollback;

    /// <summary>Fences of running nodes are limited too, and can be held (L8). Came with the same release.</summary>
    public const uint Gate = Rollback;

    /// <summary>The rules for leaving, shutting down and fencing allow for a fault during planned work.</summary>
    public const uint Intent = Rollback;

    /// <summary>The daemons' probes help to choose the side of a cut that gives way. Came with the same release.</summary>
    public const uint TestedPaths = Rollback;

    /// <summary>A worker that fails between two pods of its daemon can be fenced, though it has left.</summary>
    public const uint Rollouts = Rollback;

    /// <summary>Certificates can be revoked. Came with the same release.</summary>
    public const uint Revocations = Rollback;

    /// <summary>A service can have conditions, and can be left unmanaged, restarted or extended while it runs.</summary>
    public const uint ServiceCare = Rollback;

    /// <summary>An unfencing outlasts a harmless change of its device, and a cut is not recorded as a power-on.</summary>
    public const uint Fabrics = Rollback;

    /// <summary>All that came with release 0.10.0.</summary>
    public const uint Rules = 14;

    /// <summary>The highest level that this build understands.</summary>
    public const uint Understood = Rules;

    /// <summary>What every release understands. A new cluster goes there before its first lease, and waits for no node.</summary>
    public const uint Baseline = Renewal;

    /// <summary>The highest level that a release supports. A later release than this one supports at least as much.</summary>
    public static uint OfRelease(Version release) => (release.Major, release.Minor) switch
    {
        (0, < 6) => First,
        (0, 6) => Renewal,
        (0, 7) => EarnedEvidence,
        (0, 8) => Tolerance,
        (0, 9) => Rollback,
        _ => Understood,
    };

    /// <summary>
    /// The level that a command needs, by its kind and by the fields that it uses; 0 when every build knows it. A node stamps
    /// each request with this level, so callers need not.
    /// </summary>
    public static uint NeededBy(Command command) => command.KindCase switch
    {
        _ when WideNameUse.IsIn(command) => WideNames,
        Command.KindOneofCase.FenceOpen when command.FenceOpen.Kind == FenceKind.On || command.FenceOpen.TolerateSinceIndex != 0 => Fencing,
        Command.KindOneofCase.GroupJoin when command.GroupJoin.RequiresKind => Kinds,
        Command.KindOneofCase.GroupJoin when command.GroupJoin.KernelLockSpace.Length > 0 => KernelGroups,
        Command.KindOneofCase.GroupJoin when command.GroupJoin is not { AckDeadlineMs: 0, LateMember: LateMember.Unspecified } =>
            Membership,
        Command.KindOneofCase.GroupReport when command.GroupReport.HeirProcessId != 0 => Rules,
        Command.KindOneofCase.CutReport when command.CutReport.IsWitness => TestedPaths,
        Command.KindOneofCase.GroupExpel when command.GroupExpel.IsBlamed => MemberHealth,
        Command.KindOneofCase.GroupLeave when command.GroupLeave.Holders.Count > 0 => MemberHealth,
        Command.KindOneofCase.NodeRemove when command.NodeRemove.BasedOn != 0 => Preconditions,
        Command.KindOneofCase.ServiceWrite when command.ServiceWrite.Together.Count > 0 => Rules,
        Command.KindOneofCase.TokenIssue when command.TokenIssue.Role != AccessRole.None => Access,
        Command.KindOneofCase.SettingsChange when command.SettingsChange.Settings is { } form => SettingTable.LevelOf(form),
        var kind => NeededBy(kind),
    };

    /// <summary>
    /// The level that a kind of command came with; 0 when every build knows it. Logs are replayed by this, so no row may change.
    /// </summary>
    internal static uint NeededBy(Command.KindOneofCase kind) => kind switch
    {
        Command.KindOneofCase.NodeAdd or Command.KindOneofCase.NodeRemove or Command.KindOneofCase.NodeConfigure
            or Command.KindOneofCase.TokenIssue or Command.KindOneofCase.TokenRevoke or Command.KindOneofCase.GroupExpel
            or Command.KindOneofCase.SettingsChange or Command.KindOneofCase.ClusterAssemble => Membership,
        Command.KindOneofCase.DeviceConfigure or Command.KindOneofCase.DeviceRemove or Command.KindOneofCase.TopologyConfigure
            or Command.KindOneofCase.PathReport or Command.KindOneofCase.FenceOverride or Command.KindOneofCase.FenceHold
            or Command.KindOneofCase.FenceWindowPassed or Command.KindOneofCase.NodeGuard => Fencing,
        Command.KindOneofCase.FenceCancel => Rules,
        Command.KindOneofCase.NodeStable => Tolerance,
        Command.KindOneofCase.WorkloadDeclare or Command.KindOneofCase.ReleaseReport => Tolerance,
        Command.KindOneofCase.CertificateRevoke => Revocations,
        Command.KindOneofCase.ArchiveMark => Archive,
        Command.KindOneofCase.HistoryNote => Notes,
        Command.KindOneofCase.GuardExtend => Tolerance,
        Command.KindOneofCase.CutResolve or Command.KindOneofCase.CutReport => Tolerance,
        Command.KindOneofCase.DrillOpen or Command.KindOneofCase.DrillStep => EarnedEvidence,
        Command.KindOneofCase.DeviceReport or Command.KindOneofCase.NodeCopied => EarnedEvidence,
        Command.KindOneofCase.StopSign => Tolerance,
        Command.KindOneofCase.ClusterShutdown or Command.KindOneofCase.VoteHandover => Tolerance,
        Command.KindOneofCase.StrandingEnd => Tolerance,
        Command.KindOneofCase.ServiceWrite or Command.KindOneofCase.ServiceReport => Tolerance,
        Command.KindOneofCase.GroupReport => MemberHealth,
        Command.KindOneofCase.GroupForget or Command.KindOneofCase.GroupsResume => Tolerance,
        Command.KindOneofCase.GroupSummarize or Command.KindOneofCase.GroupSetAside => Summaries,
        Command.KindOneofCase.NodeRestart or Command.KindOneofCase.NodeResume => Restarts,
        Command.KindOneofCase.NodeSuspect or Command.KindOneofCase.NodeReturn => Tolerance,
        _ => 0,
    };
}
