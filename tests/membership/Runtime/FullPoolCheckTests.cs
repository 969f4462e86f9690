using Cluster.Runtime.Processes;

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
}
