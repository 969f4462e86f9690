using Cluster.Client.Protocol;
using Cluster.Client.Tests;
using Cluster.Membership;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

public sealed class FullPoolCheckTests
{
    [Theory]
    [InlineData(5L, 6L, false, true)] // It reads and does not answer.
    [InlineData(5L, 6L, true, false)] // Its pool is free, so its lock manager hangs.
    [InlineData(5L, 5L, false, false)] // The process is stopped.
    [InlineData(null, null, false, false)] // It is no .NET program.
    public void A_pool_is_full_if_a_question_is_read_and_not_answered(long? before, long? after, bool answers, bool isFull)
    {
        FullPoolCheck check = new();
        Task<bool> answer = answers ? Task.FromResult(true) : new TaskCompletionSource<bool>().Task;

        Assert.False(check.IsFull(before, _ => answer));
        Assert.Equal(isFull, check.IsFull(after, _ => answer));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_client_that_reports_from_the_pool_is_asked(bool reportsWithoutPool)
    {
        await using FakeDaemon daemon = new() { Decide = _ => new(OutcomeCode.Accepted, 1, 7, "") };
        daemon.Grant(1, TimeSpan.FromMinutes(5));
        using RawClient client = new(daemon.SocketPath);
        await client.SendAsync(new() { Hello = new Hello { Version = 1, Process = 5, ReportsWithoutPool = reportsWithoutPool } });
        Assert.True((await client.JoinAsync(1, "g", nonce: 1)).Accepted);

        Assert.Equal(reportsWithoutPool, await daemon.Server.AnswersOrIsAwayAsync(new MemberId(7), new(canceled: true)));
    }
}
