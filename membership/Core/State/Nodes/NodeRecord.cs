using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What the replicated state knows of one node. Read it; only <see cref="ClusterState"/> changes it.</summary>
public sealed class NodeRecord
{
    internal NodeRecord(NodeId id, string name)
    {
        Id = id;
        Name = name;
    }

    /// <summary>Its number.</summary>
    public NodeId Id { get; }

    /// <summary>Its name.</summary>
    public string Name { get; }

    /// <summary>Whether it is one of the nodes that the cluster began with.</summary>
    public bool IsFounder { get; internal set; }

    /// <summary>
    /// Its peer endpoints, <c>host:port</c>, the preferred one first: those that the cluster was told, else those that this node was configured with; empty when
    /// there are neither.
    /// </summary>
    public IReadOnlyList<string> Addresses => ReplicatedAddresses.Count > 0 ? ReplicatedAddresses : ConfiguredAddresses;

    /// <summary>What its vote counts while it votes, from 1 on.</summary>
    public int Votes { get; internal set; } = 1;

    /// <summary>It votes and holds no lock manager: nothing is ever in doubt when it is gone.</summary>
    public bool IsArbiter { get; internal set; }

    /// <summary>It is not switched off by the cluster's own decision; what it holds still waits for proof when it is down.</summary>
    public bool IsMaintained { get => (Intent & NodeIntent.Maintain) != 0; internal set => Intend(NodeIntent.Maintain, value); }

    /// <summary>The node still prepares for its maintenance. If it fails meanwhile, that ends, and it is fenced (L7).</summary>
    public bool IsMaintenancePending { get; internal set; }

    /// <summary>Lock managers on it are asked to leave their groups, and none may join. Ends when it has left and joins again.</summary>
    public bool IsDraining { get => (Intent & NodeIntent.Drain) != 0; internal set => Intend(NodeIntent.Drain, value); }

    /// <summary>Whether graceful leaves took its quorum away, so that it may have stopped without being able to leave.</summary>
    public bool IsStranded => StrandedIndex != 0;

    /// <summary>The log index of the leave that stranded it; 0 for none.</summary>
    internal ulong StrandedIndex { get; set; }

    /// <summary>It is drained for a shutdown of the cluster, and its daemon is to stop.</summary>
    internal bool IsShuttingDown { get => (Intent & NodeIntent.Stop) != 0; set => Intend(NodeIntent.Stop, value); }

    /// <summary>All planned work on this node. Maintenance, drain and shutdown are views of it.</summary>
    internal NodeIntent Intent { get; private set; }

    /// <summary>It has left after a drain, so the cluster may take its vote (<see cref="OfferedVotes"/>).</summary>
    internal bool OffersVote => State == NodeLifeState.Left && Intent is NodeIntent.Drain or NodeIntent.SetAside;

    /// <summary>It has left, and its daemon waits until the members have a majority of their own.</summary>
    internal bool HandsVoteOver { get; set; }

    /// <summary>What operators noted about it, ordered by key.</summary>
    public IReadOnlyDictionary<string, string> Labels => LabelMap;

    /// <summary>
    /// The version of what operators can change of it; the same on every node. It changes with addresses, votes, labels, maintenance, draining and arbitership, and says nothing of its
    /// life. Never 0.
    /// </summary>
    public ulong Version => NodeVersions.Of(this);

    /// <summary>Its newest life; <see cref="Membership.Incarnation.None"/> before the first.</summary>
    public Incarnation Incarnation { get; internal set; }

    /// <summary>Where that life stands.</summary>
    public NodeLifeState State { get; internal set; }

    /// <summary>Drawn by the daemon of that life.</summary>
    public ulong Nonce { get; internal set; }

    /// <summary>The boot of the machine that life ran on.</summary>
    public string BootId { get; internal set; } = "";

    /// <summary>Where its REST API is reached.</summary>
    public string ApiUrl { get; internal set; } = "";

    /// <summary>The IP address and port of the kubelet that runs its daemon; empty for none.</summary>
    public string Kubelet { get; internal set; } = "";

    /// <summary>Whether it runs under a kubelet and is cordoned or drained, so it may be stopped on purpose.</summary>
    public bool IsRetiring => Kubelet.Length > 0 && (IsDraining || LabelMap.ContainsKey(NodeLabels.Cordoned));

    /// <summary>
    /// Whether it has left only for its daemon's next pod, so that its machine is expected to run. A node with a watchdog does
    /// not count: its leave has disarmed that, so the passing of time would be false evidence.
    /// </summary>
    public bool IsBetweenPods =>
        this is { State: NodeLifeState.Left, HasWorkload: true, Kubelet.Length: > 0, IsRetiring: false, IsMaintained: false }
        && !IsShuttingDown && !IsStranded && SelfFencing == TimeSpan.Zero
        && LabelMap.TryGetValue(NodeLabels.Replacing, out string? stopped) && stopped == $"{Incarnation.Value}";

    /// <summary>The highest feature level that the daemon of that life understands.</summary>
    public uint FeatureLevel { get; internal set; } = FeatureLevels.First;

    /// <summary>
    /// Within which time of its own clock, after the end of its last lease, the machine of that life has been stopped by its own armed watchdog, as it said itself; zero: nothing
    /// promises that.
    /// </summary>
    public TimeSpan SelfFencing => BaseGuard > TimeSpan.Zero && ExtendedGuard > BaseGuard ? ExtendedGuard : BaseGuard;

    /// <summary>What it promised for its configured watchdog timeout; zero also with poison pills.</summary>
    internal TimeSpan BaseGuard { get; set; }

    /// <summary>The same for the timeout that it has under a tolerance. Like the timer, it outlasts an incarnation.</summary>
    internal TimeSpan ExtendedGuard { get; set; }

    /// <summary>For how long its last lease had been over when it was declared down; zero if that is not known.</summary>
    internal TimeSpan LeaseExpiredFor { get; set; }

    /// <summary>A group has gone on without this incarnation on its expired lease, so its members may still run.</summary>
    internal bool IsReleasedByLease { get; set; }

    /// <summary>Why it was declared down; empty while up.</summary>
    public string DownReason { get; internal set; } = "";

    /// <summary>The strongest evidence that this life is stopped.</summary>
    public Evidence Evidence { get; internal set; }

    /// <summary>Who gave a human's word for it; empty otherwise.</summary>
    public string ConfirmedBy { get; internal set; } = "";

    /// <summary>From where they gave it; empty otherwise.</summary>
    public string ConfirmedFrom { get; internal set; } = "";

    /// <summary>A fence device that cuts nodes off must let this life in before it may hold anything.</summary>
    public bool AwaitsUnfencing { get; internal set; }

    /// <summary>What its machine says of itself (its system's UUID, its serial numbers), as its daemon reported last; empty before.</summary>
    public IReadOnlyList<string> Identities { get; internal set; } = [];

    /// <summary>Wall clock of the last change of state, Unix milliseconds, for people.</summary>
    public long ChangedAtUnixMs { get; internal set; }

    /// <summary>What each fence device has shown about this node (S9). Shared: do not change the elements.</summary>
    public IReadOnlyList<DeviceTrust> DeviceTrust { get; internal set; } = [];

    /// <summary>What its devices showed while it was suspect; kept for the fence operation. Shared: do not change it.</summary>
    public StopSign? StopSign { get; internal set; }

    /// <summary>Whether another boot asked to join while this incarnation kept renewing its lease: a copy of the machine exists.</summary>
    public bool HasCopy { get; internal set; }

    /// <summary>How many of its incarnations in a row the cluster has fenced by itself, in order to reboot it.</summary>
    public int FencesInARow { get; internal set; }

    /// <summary>Whether it has failed again after <see cref="FencePolicy.RebootsMax"/> reboots in a row.</summary>
    public bool IsInRebootLoop { get; internal set; }

    /// <summary>Whether the cluster has ended its reboot loop by not switching it on again.</summary>
    public bool IsLeftOff { get; internal set; }

    /// <summary>Whether it is a voter that a recovery or restore gave up. It is neither waited for nor powered on.</summary>
    internal bool IsLost => IsLeftOff && !IsInRebootLoop;

    /// <summary>Whether its machine runs a workload to release (S10). It holds until a later daemon declares otherwise.</summary>
    public bool HasWorkload { get; internal set; }

    /// <summary>Which of <see cref="ClusterState.FencesInWindow"/> had this node as their target.</summary>
    internal IReadOnlyList<ulong> FencesInWindow { get; set; } = [];

    /// <summary>Whether its daemon has announced a restart, and the next daemon has not had a lease yet.</summary>
    public bool IsRestarting => State == NodeLifeState.Up && RestartIndex != 0;

    /// <summary>While <see cref="IsRestarting"/>: for how long its silence is no reason to declare it down.</summary>
    public TimeSpan RestartGrace { get; internal set; }

    /// <summary>How often a restarted daemon has taken over this incarnation.</summary>
    public uint Resumptions { get; internal set; }

    /// <summary>Whether its lease has expired and the cluster waits for it. A suspect node is still up (L5).</summary>
    public bool IsSuspect => State == NodeLifeState.Up && SuspectIndex != 0;

    /// <summary>The log index at which it became suspect, which identifies that suspicion; 0 for none.</summary>
    public ulong SuspectIndex { get; internal set; }

    /// <summary>While <see cref="IsSuspect"/>: when it was last heard, in Unix milliseconds, for people.</summary>
    public long SilentSinceUnixMs { get; internal set; }

    /// <summary>Silences that it survived in any incarnation, oldest first. Shared: do not change the elements.</summary>
    public IReadOnlyList<NearMiss> NearMisses { get; internal set; } = [];

    /// <summary>What shows that the suspect node has stopped, and so ends the wait; empty for nothing. It is no evidence.</summary>
    internal string SignOfDeath { get; set; } = "";

    /// <summary>An operator's confirmation of the suspect node. It becomes evidence once the node is down (S2).</summary>
    internal FenceConfirm? Confirmation { get; set; }

    internal bool IsReportedStopped => IsSuspect && (SignOfDeath.Length > 0 || Confirmation is not null);

    /// <summary>The log index at which the restart was announced; 0 for none.</summary>
    internal ulong RestartIndex { get; set; }

    /// <summary>A join from a new boot that is accepted once this incarnation's lease has ended; null for none.</summary>
    internal NodeJoin? Successor { get; set; }

    /// <summary>What the log says; the same on every node.</summary>
    internal IReadOnlyList<string> ReplicatedAddresses { get; set; } = [];

    /// <summary>What this node's own configuration says; no part of the state.</summary>
    internal IReadOnlyList<string> ConfiguredAddresses { get; set; } = [];

    internal SortedDictionary<string, string> LabelMap { get; } = new(StringComparer.Ordinal);

    /// <summary>
    /// Whether a copy of a service that it has left alone may still run. That ends as a claim does (S11): by a reboot, or by
    /// evidence other than a fabric cut, which leaves an address answering.
    /// </summary>
    public bool MayRunCopy(SavedServiceReport report) => report is { SparesCopy: true }
        && (report.BootId == BootId || report.BootId.Length == 0 || BootId.Length == 0)
        && !(State == NodeLifeState.Fenced
            && (ConfirmedBy.Length > 0 || FailoverRules.MovesService(Evidence, Evidence.ConfirmedByHuman)));

    /// <summary>Whether a join comes from another boot than the newest incarnation ran on; false if either is unknown.</summary>
    internal bool HasRebooted(NodeJoin join) => BootId.Length > 0 && join.BootId.Length > 0 && BootId != join.BootId;

    /// <summary>A clone can share a serial number with its original, so every known identity must still be there.</summary>
    internal bool IsSameMachine(NodeJoin join) =>
        Identities.All(known => join.Identities.Contains(known, StringComparer.OrdinalIgnoreCase));

    internal void SetLabels(IEnumerable<Label> labels)
    {
        LabelMap.Clear();
        foreach (Label label in labels)
        {
            LabelMap[label.Key] = label.Value;
        }
    }

    internal void ClearSuspicion() => (SuspectIndex, SilentSinceUnixMs, SignOfDeath, Confirmation) = (0, 0, "", null);

    private void Intend(NodeIntent work, bool isOn) => Intent = isOn ? Intent | work : Intent & ~work;
}
