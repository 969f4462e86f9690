using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Google.Protobuf;

namespace Cluster.Membership.Tests;

public class FenceGovernorTests
{
    private const ClusterEvent.KindOneofCase Held = ClusterEvent.KindOneofCase.FenceHeldBack;
    private const ClusterEvent.KindOneofCase Released = ClusterEvent.KindOneofCase.FenceReleased;

    [Fact]
    public void Beyond_the_window_operations_wait_say_so_once_and_go_on_by_themselves()
    {
        ReplicatedFencing fencing = new(new FencingSettings { WindowMs = 5_000, WindowMax = 1 });
        FenceAndReturn(fencing, 31);
        fencing.Down(3);
        fencing.Run(3);
        Assert.Empty(fencing.Operation.Attempts);
        Assert.Equal((HoldCause.Window, 1), (fencing.Operation.Hold, fencing.Told(Held).Count()));
        Assert.Contains("1 operations started within 5 s", fencing.Operation.HoldDetail, StringComparison.Ordinal);

        fencing.Run(3);

        Assert.Equal((HoldCause.None, 1, 1), (fencing.Operation.Hold, fencing.Operation.Attempts.Count, fencing.Told(Released).Count()));
    }

    [Fact]
    public void A_window_ends_in_a_long_calm_too()
    {
        ReplicatedFencing fencing = new(new FencingSettings { WindowMs = 5_000, WindowMax = 1 });
        FenceAndReturn(fencing, 31);
        fencing.Driver.Log.IsAtRest = true;
        fencing.Run(3);
        Assert.True(fencing.Driver.IsCalm());
        Assert.NotEmpty(fencing.State.FencesInWindow);

        fencing.Run(3.1);

        Assert.Empty(fencing.State.FencesInWindow);
    }

    [Fact]
    public void A_group_that_waits_says_that_the_operation_is_held_back()
    {
        ReplicatedFencing fencing = new(new FencingSettings { WindowMs = 5_000, WindowMax = 1 });
        FenceAndReturn(fencing, 31);
        fencing.Driver.Commit(new Command
        {
            GroupJoin = new GroupJoin { Group = "locks", Node = 3, Incarnation = fencing.State.FindNode("n3")!.Incarnation.Value, RequiredEvidence = Evidence.ObservedOff },
        });
        fencing.Down(3);
        fencing.Run(0.5);

        string reason = Assert.Single(fencing.Driver.Node.WaitsFor(fencing.State.Groups.Single(), fencing.Driver.Now), each => each.Contains("n3", StringComparison.Ordinal));
        Assert.Contains($"operation {fencing.Operation.Id.Value} is held back (window)", reason, StringComparison.Ordinal);
        Assert.Contains("an operator can override that", reason, StringComparison.Ordinal);
    }

    [Fact]
    public void An_operators_word_lets_one_go_on_at_once()
    {
        ReplicatedFencing fencing = new(new FencingSettings { WindowMs = 50_000, WindowMax = 1 });
        FenceAndReturn(fencing, 31);
        fencing.Down(3);
        fencing.Run(0.5);
        Override(fencing);
        fencing.Run(0.1);
        Assert.Single(fencing.Operation.Attempts);
        fencing.Finish(ReplicatedFencing.Off);

        fencing.Rejoin(3, 32);
        fencing.Run(0.5);
        fencing.Down(3);
        fencing.Run(1);

        Assert.Equal((HoldCause.Window, 0), (fencing.Operation.Hold, fencing.Operation.Attempts.Count));
    }

    [Fact]
    public void A_request_of_an_operator_is_not_held_back_by_the_window()
    {
        ReplicatedFencing fencing = new(new FencingSettings { WindowMs = 50_000, WindowMax = 1 });
        FenceAndReturn(fencing, 31);
        fencing.Down(3);
        fencing.Run(0.5);
        fencing.Driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 3, Kind = FenceKind.Off, Reason = "smoke", Requester = "ann" } });
        fencing.Run(0.1);

        Assert.Equal((HoldCause.None, 1), (fencing.Operation.Hold, fencing.Operation.Attempts.Count));
    }

    [Fact]
    public void A_new_leader_counts_the_window_from_its_own_beginning()
    {
        ReplicatedFencing fencing = new(new FencingSettings { WindowMs = 5_000, WindowMax = 1 });
        FenceAndReturn(fencing, 31);
        fencing.Run(3);
        fencing.Driver.Log.Lead(fencing.Driver.Now, term: 2);
        fencing.Run(3);
        fencing.Down(3);
        fencing.Run(1);
        Assert.Equal(HoldCause.Window, fencing.Operation.Hold);

        fencing.Run(1.5);
        Assert.Single(fencing.Operation.Attempts);
    }

    [Fact]
    public void What_is_held_back_is_held_back_for_the_next_leader_too()
    {
        ReplicatedFencing fencing = new(new FencingSettings { WindowMs = 50_000, WindowMax = 1 });
        FenceAndReturn(fencing, 31);
        fencing.Down(3);
        fencing.Run(0.5);
        fencing.Driver.Log.Lead(fencing.Driver.Now, term: 2);
        fencing.Run(5);

        Assert.Empty(fencing.Operation.Attempts);
        Assert.Single(fencing.Told(Held));
    }

    [Fact]
    public void After_as_many_failures_as_are_allowed_an_operator_is_waited_for_each_time_anew()
    {
        ReplicatedFencing fencing = new(new FencingSettings { AttemptsMax = 2 });
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Down(3);
        FailTwice(fencing);
        fencing.Run(60);
        Assert.Equal((HoldCause.Attempts, 2), (fencing.Operation.Hold, fencing.Operation.Attempts.Count));

        Override(fencing);
        fencing.Run(0.1);
        Assert.Equal(3, fencing.Operation.Attempts.Count);
        FailTwice(fencing);
        fencing.Run(60);

        Assert.Equal((HoldCause.Attempts, 4), (fencing.Operation.Hold, fencing.Operation.Attempts.Count));
    }

    [Theory]
    [InlineData(AttemptFailures.PlugInFault, 2, HoldCause.Attempts)]
    [InlineData(AttemptFailures.Unreported, 4, HoldCause.None)]
    public void A_plug_in_that_breaks_down_has_failed_and_an_executor_that_was_lost_says_nothing_of_the_devices(string failure, int attempts, HoldCause hold)
    {
        ReplicatedFencing fencing = new(new FencingSettings { AttemptsMax = 2 });
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Down(3);
        for (int i = 0; i < 3 && fencing.Operation.Running is not null; i++)
        {
            fencing.Finish(new AttemptOutcome(false, Evidence.None, failure, "", "pdu-a", TimeSpan.Zero));
            fencing.Run(3);
        }

        Assert.Equal((attempts, hold), (fencing.Operation.Attempts.Count, fencing.Operation.Hold));
    }

    /// <summary>What is held back has no attempt under way: one that nobody is left to report has to end first, or neither the governor nor an operator gets any further.</summary>
    [Fact]
    public void A_lost_attempt_ends_when_no_other_may_take_its_place()
    {
        ReplicatedFencing fencing = new(new FencingSettings { AttemptsMax = 2 });
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Down(3);
        fencing.Finish(ReplicatedFencing.Unreachable);
        fencing.Run(3);
        Assert.Equal(2u, fencing.Operation.Running?.Number);
        fencing.Change(new FencingSettings { AttemptsMax = 1 });

        fencing.Run(60);

        Assert.Equal((HoldCause.Attempts, 2), (fencing.Operation.Hold, fencing.Operation.Attempts.Count));
        Assert.Equal(AttemptFailures.Unreported, fencing.Last.Failure);
        Override(fencing);
        fencing.Run(0.5);
        Assert.Equal(3u, fencing.Operation.Running?.Number);
    }

    [Fact]
    public void Without_a_limit_it_is_tried_for_ever_with_pauses_that_end_growing()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Down(3);
        for (int i = 0; i < 12; i++)
        {
            fencing.Finish(ReplicatedFencing.Unreachable);
            for (int waited = 0; fencing.Operation.Running is null; waited++)
            {
                Assert.InRange(waited, 0, 301);
                fencing.Run(0.1);
            }
        }

        Assert.Equal(13, fencing.Operation.Attempts.Count);
    }

    [Fact]
    public void What_would_cost_the_majority_is_held_back_after_a_while_and_goes_on_when_another_is_back()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-2", "n2"));
        fencing.Put(StateDriver.Device("pdu-3", "n3"));

        // n2 is dead; the daemon of n3 was started anew and answers: it is needed.
        fencing.Down(2);
        fencing.Down(3);
        fencing.Driver.Log.Silent.Remove(new NodeId(3));
        fencing.Driver.Commit(new Command
        {
            FenceAttemptEnd = new FenceAttemptEnd { Operation = fencing.State.OpenOperations.First().Id.Value, Attempt = 1, Succeeded = true, Evidence = Evidence.ObservedOff },
        });
        fencing.Run(10);
        Assert.Equal((0, HoldCause.None), (fencing.Operation.Attempts.Count, fencing.Operation.Hold));
        fencing.Run(15);
        Assert.Equal((0, HoldCause.Quorum), (fencing.Operation.Attempts.Count, fencing.Operation.Hold));

        fencing.Driver.Log.Silent.Remove(new NodeId(2));
        fencing.Run(0.5);

        Assert.Equal((1, HoldCause.None), (fencing.Operation.Attempts.Count, fencing.Operation.Hold));
    }

    [Fact]
    public void A_lost_attempt_at_a_target_that_the_majority_needs_ends_and_the_ledger_says_what_holds_it_back()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-2", "n2"));

        // n3 was having n2 switched off when it died. The daemon of n2 answers, and is needed now.
        OperationId operation = TwoBeingSwitchedOffByThree(fencing);
        fencing.Down(3);
        fencing.Driver.Log.Silent.Remove(new NodeId(2));
        fencing.Run(60);

        FenceOperation held = fencing.State.FindOperation(operation)!;
        Assert.Equal((HoldCause.Quorum, 1), (held.Hold, held.Attempts.Count));
        Assert.Equal(AttemptFailures.Unreported, held.Attempts[0].Failure);
    }

    [Fact]
    public void An_executor_that_left_may_have_an_agent_that_acts_and_its_target_is_not_counted_on_meanwhile()
    {
        ReplicatedFencing fencing = new();
        fencing.Put(StateDriver.Device("pdu-3", "n3"));

        // The daemons of n2 and n3 answer. n3 was having n2 switched off, by order of the leader before, when it was declared down itself.
        OperationId operation = TwoBeingSwitchedOffByThree(fencing);
        fencing.Down(3);
        fencing.Driver.Log.Silent.Remove(new NodeId(3));
        Assert.Equal((uint)3, fencing.State.FindOperation(operation)!.Attempts[0].Executor.Value);
        fencing.Run(0.5);

        // Now the leader is at work on n2 in its place, and n3 is needed.
        Assert.Equal(2, fencing.State.FindOperation(operation)!.Attempts.Count);
        Assert.Empty(fencing.Operation.Attempts);
    }

    private static OperationId TwoBeingSwitchedOffByThree(ReplicatedFencing fencing)
    {
        ulong two = fencing.State.FindNode("n2")!.Incarnation.Value;
        ulong executor = fencing.State.FindNode("n3")!.Incarnation.Value;
        NodeDown down = new() { Node = 2, Incarnation = two, Reason = "silent", FenceKind = FenceKind.Off };
        ulong operation = fencing.State.AppliedIndex.Value + 1;
        fencing.Driver.Log.CommitFromElsewhere(new Command { NodeDown = down }.ToByteArray());
        fencing.Driver.Log.CommitFromElsewhere(new Command
        {
            FenceAttemptStart = new FenceAttemptStart
            {
                Operation = operation, Attempt = 1, Executor = 3, ExecutorIncarnation = executor, Level = 1, Action = AttemptAction.SwitchOff, DeadlineMs = 5_000,
            },
        }.ToByteArray());
        return new OperationId(operation);
    }

    private static void FenceAndReturn(ReplicatedFencing fencing, ulong nonce)
    {
        fencing.Put(StateDriver.Device("pdu-a", "n3"));
        fencing.Down(3);
        fencing.Finish(ReplicatedFencing.Off);
        fencing.Rejoin(3, nonce);
        fencing.Run(0.2);
        Assert.Single(fencing.State.FencesInWindow);
    }

    private static void FailTwice(ReplicatedFencing fencing)
    {
        fencing.Finish(ReplicatedFencing.Unreachable);
        fencing.Run(5);
        fencing.Finish(ReplicatedFencing.Unreachable);
    }

    private static void Override(ReplicatedFencing fencing) => fencing.Driver.Commit(new Command
    {
        FenceOverride = new FenceOverride { Operation = fencing.Operation.Id.Value, Who = "ann", Reason = "go on" },
    });
}
