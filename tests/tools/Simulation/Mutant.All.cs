using Cluster.Consensus;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Disks;
using Cluster.Simulation.Worlds;
using Cluster.Storage;

namespace Cluster.Simulation;

internal sealed partial record Mutant
{
    /// <summary>All mutants.</summary>
    public static readonly IReadOnlyList<Mutant> All =
    [
        new("declare-down-early", "S2", "declares a node down when only half of its lease has run out")
        {
            Membership = MembershipMutations.DeclareDownEarly,
        },
        new("restart-group-before-evidence", "S3", "starts a group before its departed members are proven stopped")
        {
            Membership = MembershipMutations.RestartGroupBeforeEvidence,
        },
        new("longer-lease-forgotten", "S2", "computes every lease's expiry from the current lease length, though earlier leases were longer")
        {
            Membership = MembershipMutations.ForgetLongerLease,
        },
        new("expelled-counted-as-clean", "S3", "goes on without a member that did not acknowledge, though its process may still act")
        {
            Membership = MembershipMutations.CountExpelledAsClean,
        },
        new("pets-without-lease", "S3", "a watchdog is petted although its node has no lease")
        {
            Petting = PettingMutations.PetsWithoutLease,
        },
        new("pets-while-stuck", "S3", "a watchdog is petted as before while the core of its node stands still")
        {
            Petting = PettingMutations.PetsWhileStuck,
            World = SeedClass.Swarm,

            // The core must stand still for longer than the others wait.
            Suits = static plan => plan.StallsCores && plan.Watchdog!.Timeout.TotalSeconds < 1,
        },
        new("watchdog-waited-too-short", "S3", "a node counts as stopped by its watchdog before that is certain")
        {
            Petting = PettingMutations.WaitsTooShort,
        },
        new("pet-on-close-ignored", "S3", "the wait for a watchdog leaves out the pet that closing the device causes")
        {
            Petting = PettingMutations.IgnoresPetOnClose,
            World = SeedClass.Swarm,

            // The wait includes a lease to spare, which hides the missing timeout unless that is several leases long.
            Suits = static plan => plan.DelaysLastPets && plan.Watchdog!.Timeout > 7 * plan.Timing.Lease,
        },
        new("success-without-evidence", "S4", "records a success of switching off although nothing was observed")
        {
            Membership = MembershipMutations.TakeSuccessWithoutEvidence,
        },
        new("attempt-before-commit", "S4", "lets the agent act before its attempt is committed")
        {
            Membership = MembershipMutations.ActBeforeCommit,
        },
        new("level-skipped", "S4", "begins with the second level of a target")
        {
            Membership = MembershipMutations.SkipFirstLevel,
        },
        new("one-device-of-a-level", "S3, S4, L2", "uses the first device of a level only, and the machine's other supply goes on")
        {
            Membership = MembershipMutations.UseOneDeviceOfALevel,
        },
        new("governor-ignored", "governor", "starts every operation, ignoring the window's limit")
        {
            Membership = MembershipMutations.IgnoreGovernor,
        },
        new("hold-forgotten", "governor", "a new leader does not know that an operation is held back")
        {
            Membership = MembershipMutations.ForgetHolds,
        },
        new("override-remembered", "governor", "applies an operator's override of one operation to all later ones on the node")
        {
            Membership = MembershipMutations.RememberOverride,
        },
        new("attempts-unlimited", "governor", "goes on with an operation however many of its attempts have failed")
        {
            Membership = MembershipMutations.IgnoreAttemptsMax,
        },
        new("stale-path-counted", "readiness", "counts probe results of a former device version, or from an ended incarnation")
        {
            Membership = MembershipMutations.CountStalePaths,
        },
        new("tolerance-by-time", "tolerance", "an operation answers a request although it ended before the position that the request names")
        {
            Membership = MembershipMutations.TolerateByTime,
        },
        new("addresses-trusted", "S4", "switches off whatever machine a device's address leads to")
        {
            TrustsAddresses = true,
        },
        new("target-executes", "S4", "names the target as the executor of its own attempts")
        {
            Membership = MembershipMutations.LetTargetExecute,
        },
        new("unfencing-skipped", "unfencing", "lets an incarnation join groups before its fabric devices have unfenced it")
        {
            Membership = MembershipMutations.SkipUnfencing,
        },
        new("delay-skipped", "S4", "lets the agent act at once, whatever delay its attempt was given")
        {
            Membership = MembershipMutations.SkipDelay,
        },
        new("removed-number-used-again", "S5", "gives the number of a node that was removed to another")
        {
            Membership = MembershipMutations.ReuseNumbers,
            World = SeedClass.Shifts,
        },
        new("draining-ignored", "draining", "lets lock managers join groups on a node that is being drained")
        {
            Membership = MembershipMutations.IgnoreDraining,
            World = SeedClass.Shifts,
        },
        new("left-before-its-groups", "S3, S5", "lets a node leave gracefully while lock managers on it are in groups")
        {
            Membership = MembershipMutations.LeaveBeforeGroups,
            World = SeedClass.Shifts,
        },
        new("token-used-again", "join tokens", "admits nodes with a join token that is used up")
        {
            Membership = MembershipMutations.ReuseTokens,
            World = SeedClass.Shifts,
        },
        new("maintenance-ignored", "maintenance", "has a node in maintenance switched off")
        {
            Membership = MembershipMutations.IgnoreMaintenance,
            World = SeedClass.Shifts,
        },
        new("assembled-without-all", "wait-for-all", "resumes after a cold start without nodes that have not been seen")
        {
            Membership = MembershipMutations.AssembleWithoutAll,
            World = SeedClass.ColdStarts,
        },
        new("lease-before-rules", "bootstrap", "grants a lease before a new cluster has its feature level and its settings")
        {
            Membership = MembershipMutations.GrantBeforeRules,
            World = SeedClass.Swarm,
            Suits = static plan => plan.Absent.Count > 0,
        },
        new("fenced-without-asking", "startup fencing", "declares a node down although an operator must decide about it")
        {
            Membership = MembershipMutations.FenceUnasked,
            World = SeedClass.ColdStarts,
        },
        new Mutant("demoted-unfenced", "last man standing", "takes the vote from a node that is down and not proven stopped")
        {
            Membership = MembershipMutations.DemoteUnfenced,
        }.In(Disturbance.UnfencedHang),
        new("removed-voter-kept", "L1, L2", "leaves the vote of a removed node in the configuration")
        {
            Membership = MembershipMutations.KeepRemovedVoters,
            World = SeedClass.Shifts,
        },
        new("no-quorum-ignored", "no-quorum", "keeps local processes in their groups without quorum, though the policy is stop")
        {
            Membership = MembershipMutations.IgnoreNoQuorum,
        },
        new("late-members-awaited", "L2", "waits for ever for a member that does not acknowledge")
        {
            Membership = MembershipMutations.WaitForLateMembers,
        },
        new("alone-without-proof", "two-node, S1, S2, S3, S8", "one of two nodes continues alone whether or not it has fenced the other")
        {
            Membership = MembershipMutations.GoAloneUnproven,
            World = SeedClass.TwoNodes,
        },
        new("fenced-from-boot", "two-node", "one of two nodes fences the other right after its own start")
        {
            Membership = MembershipMutations.FenceFromBoot,
            World = SeedClass.TwoNodes,
        },
        new("no-turns", "L9", "one of two nodes fences its peer outside its turn")
        {
            Membership = MembershipMutations.NoTurns,
            World = SeedClass.Standoffs,
        },
        new("ready-before-all-acknowledged", "S6, S8", "a group is ready before all of its members have acknowledged")
        {
            Membership = MembershipMutations.ReadyBeforeAllAcknowledged,
            Rules = ["S8"],
        },
        new("generation-kept", "S6, S8", "restarts a group under its previous generation")
        {
            Membership = MembershipMutations.KeepGeneration,
            Rules = ["S6"],
        },
        new("weak-evidence-taken", "S3", "starts a group on evidence weaker than it demands")
        {
            Membership = MembershipMutations.TakeWeakEvidence,
        },
        new("predecessors-leases-forgotten", "S2", "a new leader does not wait for the leases that its predecessors may have granted")
        {
            Membership = MembershipMutations.ForgetPredecessorsLeases,
        },
        new("clock-rates-ignored", "S2", "waits for the length of a lease as if all clocks ran at one rate")
        {
            Membership = MembershipMutations.IgnoreClockRates,
        },
        new("granted-before-barrier", "S2", "a new leader grants leases before it knows what its predecessors left")
        {
            Membership = MembershipMutations.GrantBeforeBarrier,
        },
        new("granted-unconfirmed", "S2", "a leader grants leases after its majority is not confirmed any more")
        {
            Membership = MembershipMutations.GrantUnconfirmed,
            World = SeedClass.Swarm,

            // The old leader must still grant when the new one's wait begins, which takes a quick election.
            Suits = static plan => plan.CutsLeaders && plan.Timing.Lease == MembershipTiming.Fast.Lease,
        },
        new Mutant("granted-to-condemned", "S2", "a leader renews the lease of an incarnation whose end it has proposed")
        {
            Membership = MembershipMutations.GrantToCondemned,
        }.In(Disturbance.LateReturn),
        new("lease-counted-from-arrival", "S2", "a lease counts from the moment that its grant arrives")
        {
            Membership = MembershipMutations.CountLeaseFromArrival,
            World = SeedClass.Swarm,
            Suits = static plan => plan.DelaysGrants,
        },
        new("indirect-probes-skipped", "L3", "declares a node down that only the leader does not reach")
        {
            Membership = MembershipMutations.SkipIndirectProbes,
        },
        new("former-life-trusted", "S3, S4", "lets a node rejoin while members of its former incarnation are not proven gone")
        {
            Membership = MembershipMutations.TrustFormerLives,
            World = SeedClass.Swarm,

            // A group that demands more than the end of a process keeps the node out anyway.
            Suits = static plan => plan.RequiredEvidence(plan.Groups[1]) == Evidence.ConfirmedByHuman,
        },
        new("dead-joins-groups", "S5", "lets lock managers into groups although their node's incarnation has ended")
        {
            Membership = MembershipMutations.LetDeadJoinGroups,
        },
        new("majority-fenced", "L1", "fences nodes that the majority needs")
        {
            Membership = MembershipMutations.FenceTheMajority,
        },
        new("own-former-life-ignored", "L2", "a leader does not watch a former incarnation of its own node")
        {
            Membership = MembershipMutations.IgnoreOwnFormerLife,
        },
        new("read-at-once", "linearizability", "answers a linearizable read from the local state, without asking the leader")
        {
            Membership = MembershipMutations.ReadAtOnce,
        },
        new("read-behind", "linearizability", "answers a linearizable read before the node has applied the leader's read index")
        {
            Membership = MembershipMutations.ReadBehind,
        },
        new("standoff-not-called-back", "L3", "one of two nodes keeps fencing the other though it hears it again")
        {
            Membership = MembershipMutations.KeepStandoffOrders,
            World = SeedClass.TwoNodes,
            Suits = static plan => plan.Devices.SharesLinks,
        },
        new("acts-without-lease", "L3", "an agent goes on when the lease of its node has ended")
        {
            Membership = MembershipMutations.ActWithoutLease,
            World = SeedClass.Swarm,
            Suits = static plan => plan.Devices.SharesLinks,
        },
        new("late-let-in-ignored", "S3", "cuts a node off while an order to unfence it may still be carried out")
        {
            Membership = MembershipMutations.IgnoreLateUnfencing,
            World = SeedClass.Swarm,
            Suits = static plan => plan.DelaysUnfencing,
            Symptom = "was recorded as cut off",
        },
        new("let-in-wait-shortened", "S3", "shortens the wait for a late unfence order when its attempt ended early")
        {
            Membership = MembershipMutations.ShortenUnfencingWait,
            World = SeedClass.Swarm,
            Suits = static plan => plan.DelaysUnfencing,
        },
        .. OfEvidence(),
        .. OfPartialFaults(),
        .. OfLocks(),
        .. OfSessions(),
        .. OfRestarts(),
        .. OfKernels(),
        .. OfGroups(),
        .. OfGate(),
        .. OfReleases(),
        .. OfMatrix(),
        .. OfShutdowns(),
        .. OfRollbacks(),
        .. OfTolerance(),
        new("acknowledge-before-persisted", "S7, etcd #14370", "votes and acknowledges before the write is on disk")
        {
            Raft = RaftMutations.AcknowledgeBeforePersisted,
        },
        new("own-copy-counted-early", "S7, etcd #14370", "a leader counts its own copy of an entry before it is on disk")
        {
            Raft = RaftMutations.CountsOwnCopyEarly,
        },
        new("vote-forgotten-at-restart", "election safety", "a voter that restarts has forgotten its vote, as if it had been sent before it was on disk")
        {
            Raft = RaftMutations.ForgetsVoteAtRestart,
        },
        new("votes-while-hearing-a-leader", "S2, L3", "grants votes and pre-votes within the minimum election timeout of hearing a leader")
        {
            Raft = RaftMutations.VotesWhileHearingLeader,
        },
        new("votes-right-after-restart", "S2", "a voter that has just restarted votes at once, though it has forgotten when it heard the leader")
        {
            Raft = RaftMutations.VotesRightAfterRestart,
        },
        new("pre-vote-skipped", "L3", "stands for election without asking first")
        {
            Raft = RaftMutations.SkipsPreVote,
        },
        new("lower-term-unanswered", "L1, etcd #5468", "what a leader of an earlier term sends is ignored instead of answered")
        {
            Raft = RaftMutations.IgnoresEarlierLeaders,
        },
        new("votes-for-outdated-logs", "S7, leader completeness", "votes, and pre-votes, go to candidates whose log is behind the voter's")
        {
            Raft = RaftMutations.VotesForOutdatedLogs,
        },
        new("leads-without-quorum", "check-quorum", "a leader that no majority answers goes on leading")
        {
            Raft = RaftMutations.LeadsWithoutQuorum,
        },
        new("older-term-committed-by-count", "leader completeness", "commits an entry of an earlier term by counting copies (Raft figure 8)")
        {
            Raft = RaftMutations.CommitsOlderTermsByCount,
        },
        new("stale-append-truncates", "S1, S7", "an append that ends earlier than the log cuts the log there")
        {
            Raft = RaftMutations.TruncatesOnStaleAppend,
            Rules = ["S1", "S7", "invariant"],
        },
        new("one-half-counted", "configuration, S7", "a joint configuration is counted by its incoming half alone")
        {
            Raft = RaftMutations.CountsOneHalf,
        },
        new("configuration-at-commit", "configuration, S7", "a configuration is in force only once it is committed")
        {
            Raft = RaftMutations.AppliesConfigurationAtCommit,
        },
        new("learners-counted", "configuration, S7", "learners count as voters do")
        {
            Raft = RaftMutations.CountsLearners,
        },
        new("heads-counted", "S7", "counts voters instead of their votes")
        {
            Raft = RaftMutations.CountsHeads,
        },
        new("reweighed-in-one-step", "configuration", "changes what votes count without a joint configuration")
        {
            Raft = RaftMutations.ReweighsInOneStep,
        },
        new("other-sessions-counted", "S7, raft-rs", "answers from before a node was removed and added again count")
        {
            Raft = RaftMutations.CountsOtherSessions,
            Rules = ["S7", "L1"],
        },
        new("change-during-change", "configuration", "a change of the configuration begins while another is under way")
        {
            Raft = RaftMutations.ChangesDuringChange,
        },
        new("lease-kept-while-handing-over", "S2", "a leader that hands over keeps reporting that no other node can be elected")
        {
            Raft = RaftMutations.KeepsLeaseWhileHandingOver,
        },
        new("promise-counted-from-arrival", "S2", "a promise counts from the moment that the answer arrives")
        {
            Raft = RaftMutations.CountsPromisesFromArrival,
        },
        new("patience-shortened-at-once", "S2", "a voter whose election timeout is shortened forgets what it promised")
        {
            Raft = RaftMutations.ShortensPatienceAtOnce,
        },
        new("own-patience-counted", "S2", "a leader assumes that its voters have its own minimum election timeout")
        {
            Raft = RaftMutations.CountsOwnPatience,
        },
        new("alone-beside-a-running-peer", "S1, S2, S7, election safety, log matching, leader completeness", "one of two voters goes on without the other, which was not stopped")
        {
            FencerLies = true,
        },
        new("alone-out-of-step", "S1, S7, election safety, log matching, leader completeness, linearizability", "one of two voters goes on from boot, though the other may have gone on without it")
        {
            Raft = RaftMutations.GoesAloneOutOfStep,
        },
        new("alone-impatiently", "S2", "one of two voters goes on without the other before what it promised has run out")
        {
            Raft = RaftMutations.GoesAloneImpatiently,
        },
        new("aborted-transfer-honoured", "S2", "a transfer of leadership that was given up still counts")
        {
            Raft = RaftMutations.HonoursAbortedTransfers,
        },
        new("newcomer-trusted", "election safety", "a node with an empty disk goes by old configurations in which its number was a voter")
        {
            Raft = RaftMutations.TrustsNewcomers,
        },
        new("wiped-voter-counted", "election safety", "a voter whose disk was replaced by an empty one goes on as the voter it was")
        {
            Raft = RaftMutations.CountsLostLogs,
            Rules = ["election safety", "L1"],
        },
        new("snapshot-referenced-early", "S7, etcd #10219", "the log refers to a snapshot before its file is saved")
        {
            Raft = RaftMutations.ReferencesSnapshotsBeforeSaved,
            Rules = ["S7", "invariant"],
        },
        new("conflict-kept-at-install", "S1, nats-server #7567", "a log that differs from an installed snapshot is kept")
        {
            Raft = RaftMutations.InstallKeepsConflictingEntries,
        },
        new("compacted-beyond-applied", "S1, S7, etcd #13766", "a snapshot is labelled with a later entry than its state holds")
        {
            Raft = RaftMutations.CompactsBeyondApplied,
        },
        new("chunk-checks-ignored", "S1", "damaged pieces of snapshots are taken for good")
        {
            Raft = RaftMutations.IgnoresChunkChecksums,
            Rules = ["S1", "invariant"],
        },
        new("read-without-confirmation", "linearizability", "a read is answered without asking whether another node leads by now")
        {
            Raft = RaftMutations.ReadsWithoutConfirmation,
        },
        new("duplicates-applied", "S1, exactly once", "a request has its effect as often as it stands in the log")
        {
            Raft = RaftMutations.AppliesDuplicates,
            Rules = ["S1"],
        },
        new("truncation-not-replayed", "S7, etcd #22442", "entries that were cut off come back at the next start")
        {
            Storage = StorageMutations.TruncationNotReplayed,
        },
        new("torn-tail-refused", "S7, etcd #5230", "a write that a crash interrupted is taken for damage")
        {
            Storage = StorageMutations.TornTailRefused,
        },
        new("end-not-settled", "S7", "what a start reads counts as durable although only memory may hold it")
        {
            Storage = StorageMutations.EndNotSettled,
        },
        new("sync-skipped", "S7", "takes a write for durable that was never synced")
        {
            Disk = DiskMutations.SyncSkipped,
        },
        new("directory-not-synced", "S7", "never syncs the name of a new segment")
        {
            Disk = DiskMutations.DirectoryNotSynced,
        },
        new("failed-sync-retried", "S7, cockroach #37102", "tries a failed sync again and believes the second answer")
        {
            Disk = DiskMutations.FailedSyncRetried,
        },
        new("damage-ignored", "S7, nats-server #7567", "starts empty when the log is found damaged")
        {
            Disk = DiskMutations.DamageIgnored,
        },
    ];
}
