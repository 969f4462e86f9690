using Cluster.Membership.Protocol;
using Cluster.Runtime.Metrics;

namespace Cluster.Runtime.Tests.Parts;

public sealed class FailoverTimesTests
{
    private readonly List<(string Step, double Seconds)> _told = [];

    [Fact]
    public void Each_step_is_told_once_it_is_over()
    {
        var times = new FailoverTimes(1000, (step, took) => _told.Add((step, took.TotalSeconds)));
        times.Note(new ClusterEvent { AtUnixMs = 2000, NodeDown = new NodeDownEvent { Node = 3, Incarnation = 13, SilentMs = 800 } });
        times.Note(new ClusterEvent { AtUnixMs = 2000, GroupStop = new GroupStopEvent { Group = "files", Generation = 4 } });
        times.Note(new ClusterEvent { AtUnixMs = 2000, FenceOpened = new FenceOpenedEvent { Operation = 19 } });
        times.Note(new ClusterEvent { AtUnixMs = 2100, FenceAttemptStarted = new FenceAttemptStartedEvent { Operation = 19, Attempt = 1 } });
        times.Note(new ClusterEvent { AtUnixMs = 2300, FenceAttemptStarted = new FenceAttemptStartedEvent { Operation = 19, Attempt = 2 } });
        times.Note(new ClusterEvent { AtUnixMs = 2500, NodeFenced = new NodeFencedEvent { Node = 3, Incarnation = 13 } });
        times.Note(new ClusterEvent { AtUnixMs = 2600, GroupStop = new GroupStopEvent { Group = "files", Generation = 5 } });
        times.Note(new ClusterEvent { AtUnixMs = 3000, GroupReady = new GroupReadyEvent { Group = "files", Generation = 6 } });

        // Better evidence for a life that is fenced already is no second fencing.
        times.Note(new ClusterEvent { AtUnixMs = 9000, NodeFenced = new NodeFencedEvent { Node = 3, Incarnation = 13 } });

        Assert.Equal([("detection", 0.8), ("fence-wait", 0.1), ("fencing", 0.5), ("groups", 1)], _told);
    }

    [Fact]
    public void What_a_start_reads_again_is_not_told_again()
    {
        var times = new FailoverTimes(5000, (step, took) => _told.Add((step, took.TotalSeconds)));
        times.Note(new ClusterEvent { AtUnixMs = 2000, NodeDown = new NodeDownEvent { Node = 3, Incarnation = 13, SilentMs = 800 } });
        times.Note(new ClusterEvent { AtUnixMs = 6000, NodeFenced = new NodeFencedEvent { Node = 3, Incarnation = 13 } });
        Assert.Empty(_told);
    }
}
