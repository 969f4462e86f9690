using System.Net.Sockets;

namespace Cluster.Transport.Tests;

public sealed class AcceptLoopTests
{
    [Fact]
    public async Task A_failure_is_reported_and_only_the_stop_ends_the_loop()
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        using TemporaryFolder folder = new();
        using Socket listener = new SocketFile(folder["socket"]).Listen();
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        using SemaphoreSlim failures = new(0);
        Task loop = new AcceptLoop(listener) { Failed = _ => failures.Release() }.RunAsync(Fail, stop.Token);

        for (int connection = 1; connection <= 2; connection++)
        {
            using Socket client = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await client.ConnectAsync(listener.LocalEndPoint!, token);
            Assert.True(await failures.WaitAsync(TimeSpan.FromSeconds(30), token), $"connection {connection} was not accepted");
        }

        Assert.False(loop.IsCompleted);
        await stop.CancelAsync();
        await loop.WaitAsync(TimeSpan.FromSeconds(30), token);
    }

    private static void Fail(Socket socket)
    {
        socket.Dispose();
        throw new SocketException((int)SocketError.TooManyOpenSockets);
    }
}
