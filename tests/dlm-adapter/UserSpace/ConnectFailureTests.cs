using System.Net.Sockets;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A failure to connect shows whether another attempt may succeed.</summary>
public sealed class ConnectFailureTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_missing_socket_may_be_retried_and_a_refusal_if_lockd_allows_it(bool mayRetry)
    {
        using TemporaryFolder folder = new();
        Assert.True((await FailAsync()).MayRetry);

        using Socket listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(folder["lockd.sock"]));
        listener.Listen();
        Task<LockdConnectException> failing = FailAsync();
        using Socket accepted = await Eventually.Ends(listener.AcceptAsync(), "the connection");
        await using MessageConnection<ServerMessage, ClientMessage> lockd =
            new(ClientLoop.Open(accepted), ClientMessage.Parser, new QueueBudget(ResumableConnection.MaxQueuedBytes));
        lockd.TrySend(new ServerMessage { Refused = new Refused { Reason = "not now", MayRetry = mayRetry } });

        LockdConnectException refusal = await failing;
        Assert.EndsWith("not now", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(mayRetry, refusal.MayRetry);

        Task<LockdConnectException> FailAsync() =>
            Assert.ThrowsAsync<LockdConnectException>(() => LockdClient.ConnectAsync(folder["lockd.sock"], "s"));
    }
}
