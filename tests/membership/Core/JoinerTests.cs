using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public class JoinerTests
{
    [Fact]
    public void What_is_asked_for_before_the_first_tick_bears_the_time_of_the_start()
    {
        NodeDriver driver = new(startedAtUnixMs: 1_800_000_000_123);

        driver.Node.Submit(new Command { FenceConfirm = new FenceConfirm { Node = 2, Who = "ann" } }, driver.Now);
        driver.Settle();

        Assert.Equal(2, driver.Proposed.Count(command => command.AtUnixMs == 1_800_000_000_123
            && command.KindCase is Command.KindOneofCase.FenceConfirm or Command.KindOneofCase.NodeJoin));
    }

    [Fact]
    public void A_daemon_asks_for_proof_about_its_former_life_before_it_joins()
    {
        NodeDriver driver = new(leads: false);
        driver.Commit(new Command { NodeJoin = new NodeJoin { Node = 1, Name = "n1", Nonce = 7, BootId = "boot-1" } });
        driver.Commit(new Command
        {
            GroupJoin = new GroupJoin
            {
                Group = "locks",
                Node = 1,
                Incarnation = 1,
                Nonce = 8,
                RequiredEvidence = Evidence.ConfirmedByHuman,
                ProcessId = 1234,
                ProcessStart = 99,
            },
        });
        driver.Log.Lead(driver.Now);

        driver.Run(TimeSpan.FromMilliseconds(500));
        Assert.Equal(new ExitQuestion(new MemberId(2), 1234, 99), Assert.Single(driver.Questions));
        Assert.Equal(Incarnation.None, driver.Node.Incarnation);

        driver.Node.MembersExited([new MemberId(2)], driver.Now);
        driver.Run(TimeSpan.FromMilliseconds(50));
        Assert.NotEqual(Incarnation.None, driver.Node.Incarnation);
    }

    [Fact]
    public void A_life_declared_down_comes_back_as_another_when_it_was_confirmed_stopped()
    {
        NodeDriver driver = new();
        driver.Run(TimeSpan.FromMilliseconds(50));
        ulong first = driver.Node.Incarnation.Value;
        driver.Commit(new Command { NodeDown = new NodeDown { Node = 1, Incarnation = first, Reason = "paused" } });
        Assert.Contains("paused", driver.Ended, StringComparison.Ordinal);

        driver.Run(TimeSpan.FromMilliseconds(500));

        Assert.True(driver.Node.Incarnation.Value > first);
    }

    [Fact]
    public void A_process_that_ends_before_it_has_asked_to_join_never_joins()
    {
        NodeDriver driver = new(leads: false);
        Assert.True(driver.Node.EndJoining());

        driver.Log.Lead(driver.Now);
        driver.Run(TimeSpan.FromMilliseconds(500));

        Assert.DoesNotContain(driver.Proposed, command => command.KindCase == Command.KindOneofCase.NodeJoin);
    }

    [Fact]
    public void A_join_that_others_may_have_seen_is_waited_for_by_a_process_that_ends()
    {
        NodeDriver driver = new();
        driver.Node.Tick(driver.Now, 0);
        driver.Node.Tick(driver.Now, 0);
        Assert.False(driver.Node.EndJoining());

        driver.Settle();

        Assert.True(driver.Node.EndJoining());
        Assert.NotEqual(Incarnation.None, driver.Node.Incarnation);
    }

    [Fact]
    public void A_process_that_ends_begins_no_further_life_when_its_own_is_declared_down()
    {
        NodeDriver driver = new();
        driver.Run(TimeSpan.FromMilliseconds(50));
        Assert.True(driver.Node.EndJoining());
        driver.Commit(new Command { NodeDown = new NodeDown { Node = 1, Incarnation = driver.Node.Incarnation.Value, Reason = "paused" } });

        driver.Run(TimeSpan.FromMilliseconds(500));

        Assert.Equal(Incarnation.None, driver.Node.Incarnation);
    }

    [Fact]
    public void A_node_that_left_stays_away()
    {
        NodeDriver driver = new();
        driver.Run(TimeSpan.FromMilliseconds(50));
        driver.Commit(new Command { NodeLeave = new NodeLeave { Node = 1, Incarnation = driver.Node.Incarnation.Value } });

        driver.Run(TimeSpan.FromSeconds(2));

        Assert.Equal(NodeLifeState.Left, driver.StateOf(1));
    }
}
