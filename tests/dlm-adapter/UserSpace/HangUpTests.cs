using System.Net.Sockets;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

public sealed class HangUpTests
{
    [Fact]
    public async Task It_is_seen_before_all_is_read_that_came_before_it()
    {
        DirectoryInfo folder = Directory.CreateTempSubdirectory("lockd-");
        string path = Path.Combine(folder.FullName, "s");
        using Socket listener = SessionListener.SocketFileAt(path).Listen();
        using Socket near = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await near.ConnectAsync(new UnixDomainSocketEndPoint(path));
        Socket far = await listener.AcceptAsync();
        await far.SendAsync("unread"u8.ToArray(), SocketFlags.None);
        Assert.False(HangUp.IsSeen(near));
        far.Dispose();

        // A child process that another test is just starting has a copy of the socket until its exec.
        await Eventually.Holds(() => HangUp.IsSeen(near), "the hang-up to be seen");
        near.Dispose();
        Assert.True(HangUp.IsSeen(near));
        folder.Delete(recursive: true);
    }
}
