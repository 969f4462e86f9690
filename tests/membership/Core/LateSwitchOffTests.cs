using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>
/// An order to switch n3 off has timed out, and n3 is back. Its device may still act, so n3's vote can't replace n2's yet.
/// </summary>
public sealed class LateSwitchOffTests
{
    private readonly ReplicatedFencing _fencing = new();

    public LateSwitchOffTests()
    {
        _fencing.Down(3);
        _fencing.Run(0.1);

        // What a process sees happen counts, whatever its wall clock shows.
        _fencing.Driver.WallClockMs = 7_200_000;
        _fencing.Finish(ReplicatedFencing.Unreachable with { Failure = AttemptFailures.TimedOut });
        _fencing.Run(0.1);
        _fencing.Finish(ReplicatedFencing.Off);
        _fencing.Rejoin(3, 31);
        _fencing.Run(0.1);
        Assert.Empty(_fencing.State.OpenOperations);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_other_voter_is_switched_off_until_the_order_has_had_its_time(bool isNewTerm)
    {
        if (isNewTerm)
        {
            _fencing.Driver.Log.Lead(_fencing.Driver.Now, term: 2);
        }

        _fencing.Down(2);
        _fencing.Run(18);
        Assert.Empty(_fencing.Operation.Attempts);

        _fencing.Run(4);
        Assert.Equal(("n2", AttemptAction.SwitchOff), (_fencing.Operation.NodeName, _fencing.Last.Action));
    }

    [Theory]
    [InlineData(39_000, true)]
    [InlineData(41_000, false)]
    public void A_process_that_catches_up_waits_only_for_a_recent_order(long wallClockMs, bool waits)
    {
        NodeDriver driver = new() { WallClockMs = wallClockMs };
        driver.Restore(_fencing.Driver.Elsewhere());
        driver.Log.Silent.Add(new NodeId(2));
        Incarnation two = driver.Node.State.FindNode("n2")!.Incarnation;
        driver.Commit(new Command { NodeDown = new NodeDown { Node = 2, Incarnation = two.Value, FenceKind = FenceKind.Off } });
        driver.Run(TimeSpan.FromSeconds(10), () => driver.Hear(3));

        Assert.Equal(waits, driver.Node.State.OpenOperation(new NodeId(2), two)!.Attempts.Count == 0);
    }
}
