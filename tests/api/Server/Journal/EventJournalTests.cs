using Cluster.Api.Server.Journal;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Journal;

public sealed class EventJournalTests
{
    private static readonly ClusterEvent[] s_failover =
    [
        At(5, 1, new() { NodeUp = new() { Node = 3, Name = "n3", Incarnation = 5 } }),
        At(19, 1, new() { NodeDown = new() { Node = 3, Name = "n3", Reason = "silent for 790 ms" } }),
        At(19, 2, new() { GroupStop = new() { Group = "disks", Reason = "n3 is down" } }),
        At(19, 3, new() { FenceOpened = new() { Operation = 19, Name = "n3" } }),
        At(21, 1, Attempt(1, "bmc", "timed-out", "no answer\nfrom the BMC")),
        At(23, 1, Attempt(2, "pdu", "", "off")),
        At(23, 2, new() { NodeFenced = new() { Node = 3, Name = "n3", Evidence = Evidence.ObservedOff, Operation = 19 } }),
        At(23, 3, Start(4, "n1", "n2", "n1")),
        At(26, 1, new() { GroupReady = new() { Group = "disks", Generation = 4 } }),
        At(30, 1, new() { NodeUp = new() { Node = 3, Name = "n3", Incarnation = 30 } }),
        At(31, 1, new() { GroupStop = new() { Group = "disks", Reason = "a member joins on n3" } }),
        At(40, 1, new() { NodeLeft = new() { Node = 2, Name = "n2" } }),
    ];

    [Fact]
    public void A_failover_reads_as_one_line_for_each_step() => Assert.Equal(
        [
            "5754 Information Node n3 joined the cluster as incarnation 5",
            "5751 Warning Node n3 is down: silent for 790 ms",
            "5771 Warning Lock space disks stopped: waiting for n3 to be fenced",
            "5756 Warning Fence attempt on node n3 failed: action off, device bmc, timed-out (operation 19, attempt 1): "
                + "no answer?from the BMC",
            "5752 Warning Node n3 is fenced: evidence observed-off, device pdu (operation 19)",
            "5772 Information Lock space disks is running: generation 4, members on n1, n2",
            "5753 Information Node n3 rejoined the cluster as incarnation 30",
            "5771 Information Lock space disks stopped: a member joins on n3",
            "5755 Information Node n2 left the cluster gracefully",
        ],
        Lines(new EventJournal(EventPosition.Start), s_failover));

    [Fact]
    public void A_lock_space_that_accepts_an_expired_lease_is_not_logged_as_waiting() => Assert.Contains(
        "5771 Information Lock space jobs stopped: n3 is down",
        Lines(
            new EventJournal(EventPosition.Start),
            s_failover[1],
            At(19, 2, new() { GroupStop = new() { Group = "jobs", Reason = "n3 is down", AcceptsExpiredLease = true } })));

    [Fact]
    public void A_suspicion_and_its_end_get_a_line_each() => Assert.Equal(
        [
            "5758 Warning Node n3 is suspect: silent for 0.8 s; it keeps its locks if it returns",
            "5759 Warning Node n3 is back: silent for 2.1 s (no limit), likely cause: pause",
            "5759 Warning Node n2 is back: it is no longer suspect",
        ],
        Lines(
            new EventJournal(EventPosition.Start),
            At(7, 1, new() { NodeSuspected = new() { Name = "n3", SilentMs = 780 } }),
            At(8, 1, new()
            {
                NodeReturned = new() { Name = "n3", NearMiss = new() { SilentMs = 2100, Cause = SilenceCause.Pause } },
            }),
            At(9, 1, new() { NodeReturned = new() { Name = "n2" } })));

    [Fact]
    public void History_gets_no_line_but_later_lines_draw_on_it() => Assert.Equal(
        [
            "5772 Information Lock space disks is running: generation 4, members on n1, n2",
            "5753 Information Node n3 rejoined the cluster as incarnation 30",
        ],
        Lines(new EventJournal(EventPosition.AfterIndex(23)), s_failover[..^2]));

    [Fact]
    public void An_event_that_comes_again_gets_no_second_line()
    {
        var journal = new EventJournal(EventPosition.Start);
        Assert.NotEmpty(Lines(journal, s_failover));
        Assert.Empty(Lines(journal, s_failover));
    }

    [Fact]
    public void A_confirmation_names_who_gave_it_and_the_attempt_that_it_cut_short_is_no_failure() => Assert.Equal(
        ["5752 Warning Node n3 is fenced: evidence confirmed-by-human, confirmed by ann (operation 19)"],
        Lines(
            new EventJournal(EventPosition.Start),
            At(20, 1, Attempt(1, "", AttemptFailures.Unreported, "")),
            At(20, 2, new()
            {
                NodeFenced = new() { Name = "n3", Evidence = Evidence.ConfirmedByHuman, Who = "ann", Operation = 19 },
            })));

    [Fact]
    public void Evidence_that_no_device_gave_is_not_credited_to_an_earlier_attempt() => Assert.Equal(
        ["5752 Warning Node n2 is fenced: evidence process-exited"],
        Lines(
            new EventJournal(EventPosition.Start),
            At(20, 1, Attempt(1, "bmc", "", "off")),
            At(21, 1, new() { NodeFenced = new() { Name = "n2", Evidence = Evidence.ProcessExited } })));

    [Fact]
    public void A_hold_and_a_large_lock_space_take_one_short_line_each() => Assert.Equal(
        [
            "5757 Warning Fencing of node n3 is on hold: too many (operation 19)",
            "5772 Information Lock space disks is running: generation 4, members on 40 nodes",
        ],
        Lines(
            new EventJournal(EventPosition.Start),
            At(20, 1, new() { FenceHeldBack = new() { Operation = 19, Name = "n3", Detail = "too many" } }),
            At(21, 1, Start(4, [.. Enumerable.Range(1, 40).Select(number => $"n{number}")])),
            At(22, 1, new() { GroupReady = new() { Group = "disks", Generation = 4 } })));

    [Fact]
    public void Missed_events_are_reported_once_unless_they_were_history()
    {
        var journal = new EventJournal(EventPosition.AfterIndex(20));

        Assert.Equal(
            ["5781 Warning Events up to 26.1 are missing from this log: this node was too far behind"],
            LineRecorder.Write([journal.Miss(new(19, 3)), journal.Miss(new(26, 1)), journal.Miss(new(26, 1))]));
        Assert.Equal(new EventPosition(26, 1), journal.Position);
    }

    private static List<string> Lines(EventJournal journal, params ClusterEvent[] events) =>
        LineRecorder.Write(events.Select(journal.Take));

    private static ClusterEvent At(ulong index, uint ordinal, ClusterEvent e)
    {
        (e.Index, e.Ordinal) = (index, ordinal);
        return e;
    }

    private static ClusterEvent Start(ulong generation, params string[] nodes) => new()
    {
        GroupStart = new()
        {
            Group = "disks",
            Generation = generation,
            Members = { nodes.Select(node => new GroupMemberInfo { NodeName = node }) },
        },
    };

    private static ClusterEvent Attempt(uint number, string device, string failure, string detail) => new()
    {
        FenceAttemptEnded = new()
        {
            Operation = 19,
            Attempt = number,
            Name = "n3",
            Action = AttemptAction.SwitchOff,
            Succeeded = failure.Length == 0,
            Device = device,
            Failure = failure,
            Detail = detail,
        },
    };
}
