using Cluster.Client;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Server;
using Holder = Cluster.Client.HolderProcess;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>The order of lockd's calls to the daemon about one process.</summary>
public sealed class HolderTicketsTests
{
    // The client library sends an unanswered release again on a new connection, where it would undo the registration.
    [Fact]
    public async Task A_process_is_registered_again_only_after_its_release_is_answered()
    {
        ScriptedCluster cluster = new();
        await using HolderDaemon daemon = new(cluster.Connect(cluster.AddNode("n1")));
        IGroupMembership group = await daemon.JoinGroupAsync(new GroupJoinOptions("s", "127.0.0.1:1"), CancellationToken.None);
        HolderTickets tickets = new(daemon, group, new CapturingLogger(), CancellationToken.None);
        Holder process = new(50, 1);
        HolderTicket first = tickets.Take(process);
        Assert.Null(await Eventually.Ends(first.Registration, "the first registration"));
        TaskCompletionSource released = new();
        daemon.Releasing = released.Task;
        tickets.Return(first);

        HolderTicket second = tickets.Take(process);

        Assert.Equal(("add release", false), (daemon.Calls, second.Registration.IsCompleted));
        released.SetResult();
        Assert.Null(await Eventually.Ends(second.Registration, "the second registration"));
        Assert.Equal(("add release add", 1), (daemon.Calls, daemon.Holders));
    }
}
