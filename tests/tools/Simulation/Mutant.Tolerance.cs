using Cluster.Consensus;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation;

/// <content>Mutants that only worlds with a tolerance show.</content>
internal sealed partial record Mutant
{
    public ToleranceMutations Tolerance { get; init; }

    /// <summary>Only the seeds from <see cref="SeedRun.FirstWithTolerance"/> on show it.</summary>
    public bool NeedsTolerance => Tolerance != ToleranceMutations.None || World == SeedClass.Disturbances;

    private static IEnumerable<Mutant> OfTolerance() =>
    [
        new("tolerance-ignored-among-faults", "L5", "gives no tolerance, beside any other faults")
        {
            Tolerance = ToleranceMutations.IgnoreTolerance,
            World = SeedClass.Swarm,
        },
        new Mutant("tolerance-ignored", "L5", "declares a node down when its lease has expired")
        {
            Tolerance = ToleranceMutations.IgnoreTolerance,
        }.In(Disturbance.Pause, IsMajority),
        new Mutant("counted-without-quorum", "L5", "counts time without quorum as a node's silence")
        {
            Tolerance = ToleranceMutations.CountWithoutQuorum,
        }.In(Disturbance.Outage),
        new Mutant("latecomers-rushed", "L5", "gives no grace when quorum is regained")
        {
            Tolerance = ToleranceMutations.RushLatecomers,
        }.In(Disturbance.Outage),
        new Mutant("maintenance-rushed", "L5", "gives a node in maintenance only the tolerance")
        {
            Tolerance = ToleranceMutations.RushMaintenance,
        }.In(Disturbance.Maintenance, IsMajority),
        new Mutant("kubelet-ignored", "L5", "takes a silent daemon in a pod for a failed machine")
        {
            Tolerance = ToleranceMutations.NeverAskKubelet,
        }.In(Disturbance.PodAway),
        new Mutant("kubelet-trusted-for-ever", "L2", "waits for a machine whose kubelet has stopped answering")
        {
            Tolerance = ToleranceMutations.TrustOldKubeletAnswer,
        }.In(Disturbance.FailureWithoutPod),
        new Mutant("kubelet-not-awaited", "L5", "as a new leader, fences before the kubelet could answer")
        {
            Tolerance = ToleranceMutations.RushUnaskedKubelet,
        }.In(Disturbance.PodGone),
        new Mutant("left-worker-ends-twice", "S5", "declares an incarnation down that has left")
        {
            Tolerance = ToleranceMutations.EndLeftIncarnationAgain,
        }.In(Disturbance.Rollout),
        new Mutant("left-worker-fenced", "L5", "fences a worker that has announced no next pod")
        {
            Tolerance = ToleranceMutations.FenceAnyLeftWorker,
        }.In(Disturbance.Rollout),
        new Mutant("left-worker-forgotten", "L2", "never fences a worker that fails between two pods")
        {
            Tolerance = ToleranceMutations.IgnoreMissingPod,
        }.In(Disturbance.Rollout),
        new Mutant("flapping-tolerated", "L2", "gives a flapping node the whole tolerance each time")
        {
            Tolerance = ToleranceMutations.TolerateFlapping,
        }.In(Disturbance.Flapping, IsMajority),
        new Mutant("flapping-peer-tolerated", "L2", "does the same in two-node mode")
        {
            Tolerance = ToleranceMutations.TolerateFlapping,
        }.In(Disturbance.Flapping, IsPair),
        new Mutant("debt-never-repaid", "L5", "holds former silences against a node for ever")
        {
            Tolerance = ToleranceMutations.NeverRepayDebt,
        }.In(Disturbance.Series, IsMajority),
        new Mutant("suspicion-never-ended", "L4", "leaves a node suspect that has returned")
        {
            Tolerance = ToleranceMutations.NeverEndSuspicion,
        }.In(Disturbance.Pause, IsMajority),
        new Mutant("unearned-off-ends-wait", "L5", "believes a device that has never reported the node as on")
        {
            Tolerance = ToleranceMutations.EndWaitOnUnearnedOff,
        }.In(Disturbance.UnearnedOff),
        new Mutant("one-supply-ends-wait", "L5", "takes the loss of one supply for a power-off")
        {
            Tolerance = ToleranceMutations.EndWaitOnOneSupply,
        }.In(Disturbance.OneSupplyOff),
        new Mutant("paused-off-ends-wait", "L5", "takes a paused virtual machine for one that is off")
        {
            Tolerance = ToleranceMutations.EndWaitOnAmbiguousOff,
        }.In(Disturbance.PausedReadsOff),
        new Mutant("silent-peer-rushed", "L5", "gives the other of two nodes no tolerance")
        {
            Tolerance = ToleranceMutations.RushSilentPeer,
        }.In(Disturbance.Pause, IsPair),
        new Mutant("peer-blamed-for-own-stall", "L5", "counts its own pause as its peer's silence")
        {
            Tolerance = ToleranceMutations.BlamePeerForOwnStall,
        }.In(Disturbance.TwoPauses, IsPair),
        new Mutant("late-while-suspect", "L5", "blames a member whose node is suspect")
        {
            Tolerance = ToleranceMutations.CountWhileSuspect,
        }.In(Disturbance.Maintenance, IsMajority),
        new Mutant("stopped-within-tolerance", "L5", "ends its members' locks during a tolerated cut")
        {
            Tolerance = ToleranceMutations.StopWithinTolerance,
        }.In(Disturbance.Cut, Stops),
        new Mutant("rebooted-without-limit", "governor", "switches a node on again however often it fails")
        {
            Tolerance = ToleranceMutations.RebootWithoutLimit,
        }.In(Disturbance.RebootLoop),
        new Mutant("one-end-of-cut-believed", "L3", "takes a link that only one end reports for a cut")
        {
            Tolerance = ToleranceMutations.BelieveOneEndOfCut,
            Rules = ["L5"],
        }.In(Disturbance.OneSidedMemberCut),
        new Mutant("short-cut-rushed", "L5", "expels one side of a cut before the tolerance has passed")
        {
            Tolerance = ToleranceMutations.RushShortCut,
        }.In(Disturbance.BriefMemberCut),
        new Mutant("rejoined-across-cut", "L6", "lets the side that gave way join again while its cut lasts")
        {
            Tolerance = ToleranceMutations.RejoinAcrossCut,
        }.In(Disturbance.LastingMemberCut),
        new("lease-taken-by-every-group", "S3", "takes an expired lease as evidence in a group that demands more")
        {
            Tolerance = ToleranceMutations.LeaseClearsEveryGroup,
            World = SeedClass.Swarm,
            Suits = static plan => plan.HasLeaseGroup,
        },
        new("dead-probers-kept", "readiness", "leaves the probing of a fence path to nodes that are no members")
        {
            Tolerance = ToleranceMutations.KeepDeadProbers,
        },
        new("fence-awaited-despite-lease", "L2", "lets a group that accepts an expired lease wait for fencing")
        {
            Tolerance = ToleranceMutations.AwaitFenceDespiteLease,
            World = SeedClass.Swarm,
            Suits = static plan => plan.HasLeaseGroup,
        },
        new Mutant("repeats-charged-to-others", "L2", "lets one node's reboots fill the window for all")
        {
            Tolerance = ToleranceMutations.ChargeRepeatsToOthers,
        }.In(Disturbance.RebootLoop),
        new Mutant("watchdog-ignores-tolerance", "L5", "leaves the watchdog's timeout as configured")
        {
            Petting = PettingMutations.KeepsConfiguredTimeout,
        }.In(Disturbance.Pause, IsMajority),
        new Mutant("watchdog-raised-early", "S3", "raises the watchdog's timeout before that is committed")
        {
            Petting = PettingMutations.RaisesBeforePromise,
        }.In(Disturbance.Change, IsMajority),
        new Mutant("watchdog-lowered-late", "S3", "promises a shorter timeout than its watchdog has")
        {
            Petting = PettingMutations.ShortensPromiseFirst,
        }.In(Disturbance.Change, IsMajority),
        new Mutant("elections-never-back-off", "L1", "keeps an election timeout that is shorter than a sync")
        {
            Raft = RaftMutations.NeverBacksOff,
        }.In(Disturbance.SlowElection),
    ];

    private static bool IsPair(SeedPlan plan) => plan.Quorum.TwoNode;

    private static bool IsMajority(SeedPlan plan) => !plan.Quorum.TwoNode;

    private static bool Stops(SeedPlan plan) => plan.Quorum.NoQuorum == NoQuorumPolicy.Stop;

    private Mutant In(Disturbance disturbance, Func<SeedPlan, bool>? suits = null) => this with
    {
        World = SeedClass.Disturbances,
        Suits = plan => TolerancePlan.FirstIn(plan) == disturbance && suits?.Invoke(plan) != false,
    };
}
