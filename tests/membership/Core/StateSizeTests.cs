using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What a node keeps, and every snapshot holds, is bounded whatever the cluster's life was like.</summary>
[CpuBound]
public sealed class StateSizeTests
{
    private const int Members = 1000;

    [Fact]
    public void Programs_that_come_and_go_in_a_large_group_do_not_fill_the_memory()
    {
        StateDriver driver = new();
        driver.AllJoinAtNewestLevel();
        ulong last = Fill(driver);

        // Each start names a thousand members.
        Assert.InRange(driver.State.Save().Length, EventLog.LeastBytes / 2, EventLog.LeastBytes + (1024 * 1024));
        Assert.Equal(last, driver.State.Events[driver.State.Events.Count - 1].GroupStart.Members.Max(member => member.Member));
        Assert.True(driver.State.Events.DroppedThrough > EventPosition.Start);
    }

    [Fact]
    public void As_long_as_older_builds_take_part_all_keep_what_they_keep()
    {
        StateDriver driver = new();
        driver.AllJoin();
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Bounds - 1 } });
        Fill(driver);
        Assert.Equal(EventPosition.Start, driver.State.Events.DroppedThrough);

        Assert.True(driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Bounds } }).Accepted);

        Assert.InRange(driver.State.Save().Length, 0, EventLog.LeastBytes + (1024 * 1024));
        Assert.True(driver.State.Save().AsSpan().SequenceEqual(driver.Copy().Save()));
    }

    [Fact]
    public void The_requests_of_a_few_lives_of_a_nodes_process_are_remembered()
    {
        StateDriver driver = new();
        driver.AllJoin();
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Bounds - 1 } });
        for (uint life = 1; life <= 20; life++)
        {
            Request(driver, life);
        }

        Assert.Equal(16, Remembered(driver));
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Bounds } });
        Assert.Equal(3, Remembered(driver));
        Request(driver, 21);
        Assert.Equal(3, Remembered(driver));
        Assert.Equal(OutcomeCode.NotFound, driver.State.FindOutcome(new(2), 21UL << 32)!.Code);
        Assert.Null(driver.State.FindOutcome(new(2), 18UL << 32));
    }

    /// <summary>A thousand members join, and then one after the other is replaced, too slowly to share generations.</summary>
    /// <returns>The newest member.</returns>
    private static ulong Fill(StateDriver driver)
    {
        Queue<ulong> members = [];
        ulong nonce = 0;
        for (; nonce < Members; nonce++)
        {
            members.Enqueue(driver.JoinGroup(1, nonce + 1).Id);
            driver.Apply(new Command { GroupsResume = new() });
        }

        for (int at = 0; at < 300; at++)
        {
            driver.LeaveGroup(members.Dequeue());
            driver.Apply(new Command { GroupsResume = new() });
            members.Enqueue(driver.JoinGroup(1, ++nonce).Id);
            driver.Apply(new Command { GroupsResume = new() });
        }

        return members.Last();
    }

    private static void Request(StateDriver driver, uint life) => driver.Apply(new Command
    {
        Proposer = 2,
        Request = (ulong)life << 32,
        GroupLeave = new GroupLeave { Group = "nobody's", Member = 1 },
    });

    private static int Remembered(StateDriver driver) => SavedState.Parser.ParseFrom(driver.State.Save()).Proposers.Single().Outcomes.Count;
}
