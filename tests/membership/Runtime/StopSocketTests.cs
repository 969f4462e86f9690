using System.Buffers.Binary;
using System.Net.Sockets;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Processes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Runtime.Tests;

public sealed class StopSocketTests
{
    [Theory]
    [InlineData(7u, 5u)]
    [InlineData(5u, 7u)]
    public async Task A_holder_releases_itself_by_each_member_that_it_knows_and_is_not_heard_afterwards(uint first, uint second)
    {
        using TemporaryFolder folder = new();
        using CancellationTokenSource stop = new(TimeSpan.FromSeconds(30));
        await using HolderRegistry registry =
            new(new(folder.Path, "boot"), (_, _, _) => Task.FromResult(false), NullLogger.Instance);
        MemberId member = new(7);
        HolderPolicy policy = new(LateHolder.Wait, TimeSpan.FromHours(1));
        Holder holder = new(member, ProcessIdentity.Of(Environment.ProcessId)!.Value, 0, 0, policy);
        Holder inDoubt = holder with { Origin = new(5) };
        Assert.Null(registry.Add(holder));
        Assert.Null(registry.Add(inDoubt));
        string path = Path.Combine(folder.Path, "m");
        Task running = new StopSocket(path, registry, _ => false, NullLogger.Instance).RunAsync(stop.Token);

        Assert.True(await IsReleasedAsync(0));
        Assert.True(await IsReleasedAsync(first));
        Assert.Equal(first == member.Value ? inDoubt : holder, Assert.Single(new HolderFiles(folder.Path, "boot").Load()));
        Assert.True(await IsReleasedAsync(second));
        Assert.Empty(registry.Living(member));
        Assert.False(await IsReleasedAsync(second));

        await stop.CancelAsync();
        await running;

        async Task<bool> IsReleasedAsync(ulong known)
        {
            using Socket socket = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint($"{path}.stop"), stop.Token);
            byte[] bytes = new byte[sizeof(ulong)];
            BinaryPrimitives.WriteUInt64LittleEndian(bytes, known);
            try
            {
                await socket.SendAsync(bytes, stop.Token);
                return await socket.ReceiveAsync(bytes, stop.Token) == 1 && bytes[0] == 1;
            }
            catch (SocketException)
            {
                return false;
            }
        }
    }
}
