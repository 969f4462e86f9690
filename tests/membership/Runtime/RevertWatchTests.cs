using System.Text;
using Cluster.Client;
using Cluster.Membership;
using Cluster.Runtime.SelfTests;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>A named pipe stands for the kernel's log.</summary>
public sealed class RevertWatchTests
{
    private const string Report = "random: crng reseeded due to virtual machine fork\n";

    [Theory]
    [InlineData($"5,812,1119951225,-;{Report}", true)]
    [InlineData($"5,812,1119951225,-,caller=T41;{Report}", true)]
    [InlineData($"13,812,1119951225,-;{Report}", false)]
    [InlineData($"5,812,1119951225,-;audit: comm=\"{Report}", false)]
    [InlineData("5,812,1119951225,-;random: crng reseeded on system resumption\n", false)]
    public void Only_the_kernels_own_report_counts(string record, bool counts) =>
        Assert.Equal(counts, RevertWatch.IsRevert(Encoding.ASCII.GetBytes(record)));

    [Fact]
    public void A_log_that_is_missing_is_named_as_the_problem() =>
        Assert.NotNull(RevertWatch.Run("/nonexistent/kmsg", () => Assert.Fail("no revert"), Task.CompletedTask));

    [Tier(Tier.Default)]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_revert_ends_the_local_members_and_the_node_can_join_again_in_its_incarnation(bool leads)
    {
        using TemporaryFolder folder = new();
        await ProcessRunner.RunAsync("mkfifo", [folder["kmsg"]], Eventually.Deadline);
        await using TestCluster cluster = new();
        await Task.WhenAll(cluster.Nodes.Select(each => each.StartAsync()));
        await cluster.WaitUntilUpAsync();
        TestNode leader = await cluster.LeaderAsync();
        TestNode node = leads ? leader : cluster.Nodes.First(each => each != leader);
        Member member = await Member.JoinAsync(cluster, node, "g");
        await member.ReadyWithAsync(1);
        Incarnation before = node.Runtime.Status.Incarnation;
        TaskCompletionSource never = new();
        Task watching;

        await using (FileStream log = new(folder["kmsg"], FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 0))
        {
            watching = Task.Factory.StartNew(
                () => node.Runtime.WatchReverts(folder["kmsg"], never.Task),
                CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            await log.WriteAsync(Encoding.ASCII.GetBytes($"5,812,1119951225,-;{Report}"), CancellationToken.None);
            await Eventually.Ends(member.Following, "the end of the membership");
        }

        await Eventually.Ends(watching, "the end of the log");
        Assert.Contains("reverted", Assert.IsType<GroupChange.Ended>(member.Changes()[^1]).Reason, StringComparison.Ordinal);
        await Eventually.Ends(member.Stay.LeaveAsync(CancellationToken.None), "the leave");
        Member again = await Member.JoinAsync(cluster, node, "g");
        await again.ReadyWithAsync(1);
        await Eventually.Holds(() => again.Client.Lease.IsHeld, "a new lease");
        Assert.Equal(before, node.Runtime.Status.Incarnation);
    }
}
