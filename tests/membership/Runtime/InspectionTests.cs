using Cluster.Client;
using Cluster.Membership;
using Cluster.Runtime.Inspection;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

[Tier(Tier.Default)]
public sealed class InspectionTests
{
    [Fact]
    public async Task A_member_is_asked_from_its_own_node_and_from_others()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        MembershipClient client = await cluster.ConnectAsync(cluster[2]);
        IGroupMembership stay = await JoinAsync(client, question => question switch
        {
            "long" => new string('x', 800_000),
            "too long" => new string('x', 900_001),
            "fault" => throw new InvalidOperationException("it broke"),
            _ => $"{question}!",
        });
        foreach (TestNode asking in (TestNode[])[cluster[1], cluster[2]])
        {
            Task<string> Ask(string question) => Eventually.Ends(
                asking.Runtime.InspectAsync(cluster[2].Id, stay.Id, question, CancellationToken.None), $"the answer to {asking.Name}");

            Assert.Equal("how?!", await Ask("how?"));
            Assert.Equal(800_000, (await Ask("long")).Length);
            Assert.Equal("it broke", (await Assert.ThrowsAsync<InspectionException>(() => Ask("fault"))).Message);
            Assert.Contains("900001 bytes", (await Assert.ThrowsAsync<InspectionException>(() => Ask("too long"))).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Who_can_t_answer_is_told_or_given_up()
    {
        await using TestCluster cluster = await TestCluster.StartAsync();
        MembershipClient client = await cluster.ConnectAsync(cluster[2]);
        IGroupMembership silent = await JoinAsync(client, null);
        using var never = new ManualResetEventSlim();
        IGroupMembership stuck = await JoinAsync(client, _ =>
        {
            never.Wait();
            return "";
        });

        Assert.Contains("does not support inspection", (await Assert.ThrowsAsync<InspectionException>(() => AskAsync(silent.Id))).Message, StringComparison.Ordinal);
        Assert.Contains("not connected", (await Assert.ThrowsAsync<InspectionException>(() => AskAsync(new MemberId(1)))).Message, StringComparison.Ordinal);
        using var patience = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => cluster[1].Runtime.InspectAsync(cluster[2].Id, stuck.Id, "", patience.Token));
        never.Set();

        Task<string> AskAsync(MemberId member) =>
            Eventually.Ends(cluster[1].Runtime.InspectAsync(cluster[2].Id, member, "", CancellationToken.None), "an answer");
    }

    private static Task<IGroupMembership> JoinAsync(MembershipClient client, Func<string, string>? inspect) => Eventually.Ends(
        client.JoinGroupAsync(new GroupJoinOptions($"g{Random.Shared.Next()}", "127.0.0.1:1") { Inspect = inspect }, CancellationToken.None), "the join");
}
