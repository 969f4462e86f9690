using System.Net;
using System.Net.Sockets;
using Cluster.Transport.Polling;

namespace Cluster.Transport.Tests;

public sealed class SocketLoopTests
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(30);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Work_that_has_lost_the_turn_cannot_keep_the_loop_busy_with_its_writes()
    {
        TaskCompletionSource takenOver = new();
        TaskCompletionSource<bool> deferredAgain = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Work? work = null;
        using SocketLoop loop = new(_ => Interlocked.Exchange(ref work, null));
        work = new Work(() =>
        {
            if (loop.TryDefer(WriteSlowly))
            {
                takenOver.Task.Wait(s_deadline, Token);
            }

            deferredAgain.SetResult(loop.TryDefer(() => { }));
        });
        using TcpListener listener = new(IPAddress.Loopback, 0);
        listener.Start();
        using Socket peer = LinkSocket.For(listener.LocalEndpoint);
        await peer.ConnectAsync(listener.LocalEndpoint, Token);
        await using LoopStream stream = loop.Open(await listener.AcceptSocketAsync(Token));

        await peer.SendAsync(new byte[1], Token);

        Assert.False(await deferredAgain.Task.WaitAsync(s_deadline, Token));

        void WriteSlowly()
        {
            takenOver.SetResult();
            deferredAgain.Task.Wait(s_deadline, Token);
        }
    }

    private sealed class Work(Action action) : IThreadPoolWorkItem
    {
        public void Execute() => action();
    }
}
