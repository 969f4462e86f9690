using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>L5 for a daemon that is far behind in the log, and so can't ask for its lease yet.</summary>
public sealed class CatchUpWatchTests
{
    private static readonly NodeId s_leader = new(1);
    private static readonly NodeId s_reader = new(2);

    private readonly NodeDriver _driver = new(new() { StartupGrace = TimeSpan.Zero, Tolerance = TimeSpan.FromSeconds(6) });

    public CatchUpWatchTests()
    {
        _driver.Run(TimeSpan.FromMilliseconds(20));
        for (int i = 0; i < 100; i++)
        {
            _driver.Commit(new Command { GroupAck = new GroupAck { Group = "none" } });
        }

        _driver.Join(2);
        _driver.Join(3);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(0u, false)]
    [InlineData(0u, true)]
    [InlineData(7u, false)]
    public void It_is_up_while_it_advances_and_for_one_tolerance_more(uint? resumptions, bool bySnapshot)
    {
        if (resumptions is { } count)
        {
            CrashAndResume(count);
        }

        Answer(20, step => bySnapshot ? Chunk(step) : Beat(step));
        Answer(5, _ => bySnapshot ? Chunk(1) : Beat(80));
        Assert.Equal(NodeLifeState.Up, _driver.StateOf(2));
        Answer(2, step => bySnapshot ? Chunk(step) : Beat(80));

        Assert.Equal(NodeLifeState.Down, _driver.StateOf(2));
    }

    [Fact]
    public void One_that_has_read_its_entry_must_ask_for_its_lease()
    {
        CrashAndResume(0);

        Answer(7, step => Beat(1_000 + step));

        Assert.Equal(NodeLifeState.Down, _driver.StateOf(2));
    }

    [Fact]
    public void A_daemon_that_keeps_crashing_before_it_asks_is_flapping()
    {
        CrashAndResume(0);
        for (uint count = 1; count < 8; count++)
        {
            ResumeLate(count);
        }

        Assert.Equal(NodeLifeState.Down, _driver.StateOf(2));
    }

    [Fact]
    public void One_that_keeps_crashing_after_an_announced_restart_is_declared_down()
    {
        _driver.Run(TimeSpan.FromSeconds(3), () => _driver.Hear(2, 3));
        ulong incarnation = _driver.Node.State.FindNode(s_reader)!.Incarnation.Value;
        _driver.Commit(new Command { NodeRestart = new NodeRestart { Node = 2, Incarnation = incarnation, GraceMs = 10_000 } });
        Assert.True(_driver.Node.State.FindNode(s_reader)!.IsRestarting);

        for (int crash = 0; crash < 12; crash++)
        {
            ResumeLate(0);
            _driver.Node.Receive(Beat(5), _driver.Now);
        }

        Assert.Equal(NodeLifeState.Down, _driver.StateOf(2));
    }

    [Theory]
    [InlineData(1u, NodeLifeState.Up)]
    [InlineData(0u, NodeLifeState.Down)]
    public void Copies_of_one_resumption_change_nothing(uint progress, NodeLifeState expected)
    {
        _driver.Run(TimeSpan.FromSeconds(3), () => _driver.Hear(2, 3));
        Command resumption = Resumption(0);
        (resumption.Proposer, resumption.Request) = (2, 77);

        for (uint second = 0; second < 20; second++)
        {
            _driver.Commit(resumption);
            Answer(1, _ => Beat(second * progress));
        }

        Assert.Equal(expected, _driver.StateOf(2));
    }

    private void CrashAndResume(uint resumptions)
    {
        _driver.Run(TimeSpan.FromSeconds(3), () => _driver.Hear(2, 3));
        ResumeLate(resumptions);
    }

    private void ResumeLate(uint resumptions)
    {
        _driver.Run(TimeSpan.FromSeconds(5), () => _driver.Hear(3));
        _driver.Commit(Resumption(resumptions));
    }

    private Command Resumption(uint resumptions)
    {
        NodeRecord node = _driver.Node.State.FindNode(s_reader)!;
        NodeResume resume = new() { Node = 2, Incarnation = node.Incarnation.Value, Nonce = 77, BootId = node.BootId };
        (resume.Resumptions, resume.FeatureLevel) = (resumptions, FeatureLevels.Understood);
        return new Command { NodeResume = resume };
    }

    private void Answer(int seconds, Func<uint, RaftMessage> answerOf)
    {
        for (uint step = 1; step <= 4 * seconds; step++)
        {
            _driver.Node.Receive(answerOf(step), _driver.Now);
            _driver.Run(TimeSpan.FromSeconds(0.25), () => _driver.Hear(3));
        }
    }

    private RaftMessage Beat(uint match) =>
        RaftMessage.HeartbeatResponse(s_reader, s_leader, _driver.Log.Status.Term, _driver.Now, new(match), new(match));

    private RaftMessage Chunk(uint offset) =>
        RaftMessage.SnapshotResponse(s_reader, s_leader, _driver.Log.Status.Term, 1, offset, isBehind: false);
}
