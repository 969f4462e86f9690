using System.Collections.Concurrent;

namespace Cluster.Transport.Tests;

public sealed class ReadingTurnsTests
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public async Task Work_that_waits_for_what_is_read_next_does_not_stop_the_reading(int shortWorksBefore)
    {
        using BlockingCollection<Action> arrivals = [];
        ReadingTurns turns = new(() => arrivals.TryTake(out Action? next, Timeout.Infinite) ? new Work(next) : null);
        Task reading = turns.RunAsync();
        for (int round = 0; round < 20; round++)
        {
            TaskCompletionSource first = new(TaskCreationOptions.RunContinuationsAsynchronously);
            TaskCompletionSource second = new(TaskCreationOptions.RunContinuationsAsynchronously);
            for (int i = 0; i < shortWorksBefore; i++)
            {
                arrivals.Add(() => { }, TestContext.Current.CancellationToken);
            }

            arrivals.Add(
                () =>
                {
                    second.Task.Wait();
                    first.SetResult();
                },
                TestContext.Current.CancellationToken);
            arrivals.Add(second.SetResult, TestContext.Current.CancellationToken);
            await first.Task.WaitAsync(s_deadline, TestContext.Current.CancellationToken);
        }

        arrivals.CompleteAdding();
        await reading.WaitAsync(s_deadline, TestContext.Current.CancellationToken);
    }

    [Fact]
    public async Task Only_one_thread_reads_at_a_time_and_each_work_runs_once()
    {
        const int Count = 20_000;
        TaskCompletionSource all = new(TaskCreationOptions.RunContinuationsAsynchronously);
        int[] runs = new int[Count];
        int readers = 0, overlaps = 0, next = 0, done = 0;
        await new ReadingTurns(Read).RunAsync().WaitAsync(s_deadline, TestContext.Current.CancellationToken);
        await all.Task.WaitAsync(s_deadline, TestContext.Current.CancellationToken);
        Assert.Equal(0, overlaps);
        Assert.All(runs, count => Assert.Equal(1, count));

        Work? Read()
        {
            Interlocked.Add(ref overlaps, Interlocked.Increment(ref readers) - 1);
            int number = next++;
            Thread.SpinWait(20);
            Interlocked.Decrement(ref readers);
            return number < Count ? new Work(() => Run(number)) : null;
        }

        void Run(int number)
        {
            if (number % 500 == 0)
            {
                Thread.Sleep(2); // long enough to be taken over, so both ways of passing the turn occur
            }

            Interlocked.Increment(ref runs[number]);
            if (Interlocked.Increment(ref done) == Count)
            {
                all.SetResult();
            }
        }
    }

    private sealed class Work(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
