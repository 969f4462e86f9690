using Cluster.Locks.Contract;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Locks.InProcess.Tests;

public sealed class WaitTimerTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Each_wait_ends_at_its_own_deadline()
    {
        WaitTimer timer = new(_time);
        using SemaphoreSlim timedOut = new(0);
        using IDisposable late = timer.Start(3 * Second, isConversion: true, () => timedOut.Release());
        using IDisposable early = timer.Start(2 * Second, isConversion: false, () => timedOut.Release());
        IDisposable granted = timer.Start(Second, isConversion: false, () => timedOut.Release());
        granted.Dispose();
        Assert.False(IsPending(granted));

        foreach (IDisposable next in new[] { granted, early, late })
        {
            _time.Advance(Second - TimeSpan.FromTicks(1));
            Assert.Equal(next != granted, IsPending(next));
            _time.Advance(TimeSpan.FromTicks(1));
            Assert.False(IsPending(next));
            Assert.True(next == granted || await timedOut.WaitAsync(30 * Second));
        }

        Assert.Equal(0, timedOut.CurrentCount);
    }

    [Theory]
    [InlineData(LockTableMutations.None, true)]
    [InlineData(LockTableMutations.ConversionsWaitOn, false)]
    public async Task Only_a_mutant_lets_a_conversion_wait_past_its_deadline(LockTableMutations mutation, bool timesOut)
    {
        WaitTimer timer = new(_time, mutation);
        using SemaphoreSlim conversion = new(0), request = new(0);
        using IDisposable first = timer.Start(Second, isConversion: true, () => conversion.Release());
        using IDisposable second = timer.Start(2 * Second, isConversion: false, () => request.Release());

        _time.Advance(2 * Second);

        Assert.True(await request.WaitAsync(30 * Second));
        Assert.Equal(timesOut, await conversion.WaitAsync(timesOut ? 30 * Second : Second / 10));
    }

    [Fact]
    public void A_caller_may_have_suppressed_its_execution_context()
    {
        using AsyncFlowControl suppressed = ExecutionContext.SuppressFlow();
        using IDisposable wait = new WaitTimer(_time).Start(Second, isConversion: false, () => { });
        Assert.True(ExecutionContext.IsFlowSuppressed());
    }

    private static bool IsPending(IDisposable wait) => ((TimedWait)wait).DeadlineAt != 0;
}
