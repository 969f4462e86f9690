using System.Collections.Concurrent;

namespace Cluster.Transport.Tests;

/// <summary>What a receiver wants done at once, while the next frames are read.</summary>
public sealed class WorkTests
{
    [Theory]
    [InlineData(0, false)]
    [InlineData(1, false)]
    [InlineData(0, true)]
    public async Task Work_is_done_once_and_holds_up_neither_frames_nor_other_work_nor_the_end(int readerThreads, bool isShared)
    {
        using Polling.SocketLoop? loop = isShared ? new() : null;
        using var gate = new ManualResetEventSlim();
        var done = new ConcurrentQueue<int>();
        int taken = 0;
        int begun = 0;
        var receiver = new Receiver();
        receiver.OnTakeWork = () =>
        {
            int number = receiver.Frames.Count;
            if (number == taken)
            {
                return null;
            }

            taken = number;
            return new Work(() => Do(number));
        };
        void Do(int number)
        {
            Volatile.Write(ref begun, number);
            if (number % 3 == 1)
            {
                gate.Wait(2 * Eventually.Deadline);
            }

            done.Enqueue(number);
        }

        LinkOptions options = Ends.Listener with { ReaderThreads = readerThreads, Loop = loop };
        LinkListener listener = LinkListener.Start(options, Ends.AnyPort, receiver);
        await using (var link = new OutboundLink(Ends.Dialer, 2, listener.EndPoint))
        {
            for (int frame = 1; frame <= 6; frame++)
            {
                int number = frame;
                link.TrySend(Ends.Frame($"{number}"));
                await Eventually.Holds(() => number % 3 == 1 ? Volatile.Read(ref begun) == number : done.Contains(number), $"the work of frame {number}");
            }

            Assert.Equal([2, 3, 5, 6], done.Order());
            await Eventually.Ends(listener.DisposeAsync().AsTask(), "the end of the listener, though work is still under way");
        }

        gate.Set();
        await Eventually.Holds(() => done.Count == 6, "the work that was held up");
        Assert.Equal([1, 2, 3, 4, 5, 6], done.Order());
    }

    private sealed class Work(Action act) : IThreadPoolWorkItem
    {
        public void Execute() => act();
    }
}
