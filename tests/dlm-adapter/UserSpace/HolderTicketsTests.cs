using Cluster.Client;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Server;
using Holder = Cluster.Client.HolderProcess;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>The order of lockd's calls to the daemon about one process.</summary>
public sealed class HolderTicketsTests
{
    [Fact]
    public async Task A_process_is_marked_only_while_all_its_sessions_are_idle_and_registers_once()
    {
        using TemporaryFolder folder = new();
        ScriptedCluster cluster = new();
        await using HolderDaemon daemon = new(cluster.Connect(cluster.AddNode("n1"))) { TakesMarks = true };
        IGroupMembership group = await daemon.JoinGroupAsync(new GroupJoinOptions("s", "127.0.0.1:1"), CancellationToken.None);
        HolderTickets tickets = new(daemon, group, new CapturingLogger(), CancellationToken.None)
        {
            Marks = new IdleMarks(folder["lockd.sock"], "s", group.Id, new CapturingLogger()),
        };
        HolderTicket first = tickets.Take(new Holder(50, 1));

        Assert.Equal((true, true), (tickets.TryKeepIdle(first), IsSet()));
        HolderTicket second = tickets.Take(first.Process);
        Assert.False(IsSet());
        Assert.Equal((true, false), (tickets.TryKeepIdle(first), IsSet()));
        Assert.Equal((true, true), (tickets.TryKeepIdle(second), IsSet()));
        tickets.Wake(first);
        Assert.False(IsSet());
        tickets.Return(second);
        Assert.False(IsSet());
        tickets.Return(first);
        Assert.Equal(("add release", false), (daemon.Calls, File.Exists(daemon.Mark!.Path)));

        bool IsSet()
        {
            using BinaryReader file = new(BoundedFile.Open(daemon.Mark!.Path, new FileLimit("marks", 4096)));
            return file.ReadUInt64() == daemon.Mark.Stamp;
        }
    }

    [Fact]
    public void A_successor_leaves_the_marks_of_the_latest_members_for_the_daemon()
    {
        using TemporaryFolder folder = new();
        string[] formers = [.. Enumerable.Range(1, 10).Select(member => folder[$"lockd.sock+s+{member}.idle"])];
        for (int i = 0; i < formers.Length; i++)
        {
            File.WriteAllText(formers[i], "marks");
            File.SetLastWriteTimeUtc(formers[i], DateTime.UnixEpoch.AddDays(i));
        }

        IdleMarks marks = new(folder["lockd.sock"], "s", new(11), new CapturingLogger());
        marks.Remove(marks.TryAdd()!);

        Assert.Equal(formers.Skip(2), formers.Where(File.Exists));
    }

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
