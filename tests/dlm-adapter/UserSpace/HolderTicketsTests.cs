using Cluster.Locks.Hosting;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>The order of lockd's calls to the daemon about one process.</summary>
public sealed class HolderTicketsTests
{
    private static readonly Registration s_name = new(new(7), new(50, 1));

    private readonly Queue<SuccessionEffect> _effects = [];
    private readonly Registrations _tickets;

    public HolderTicketsTests() => _tickets = new Registrations(_effects, SuccessionMutations.None);

    [Fact]
    public void A_process_is_marked_only_while_all_its_sessions_are_idle_and_registers_once()
    {
        using TemporaryFolder folder = new();
        IdleMarks marks = new(folder["lockd.sock"], "s", s_name.Member, new CapturingLogger());
        MappedMark mark = new(marks, marks.TryAdd()!);
        HolderTicket first = _tickets.Take(s_name);
        AnswerOnly(HolderCall.Register);

        Assert.Equal((true, true), (_tickets.TryKeepIdle(first, () => mark), IsSet()));
        AnswerOnly(HolderCall.NameMark);
        HolderTicket second = _tickets.Take(s_name);
        Assert.False(IsSet());
        Assert.Equal((true, false), (_tickets.TryKeepIdle(first, () => mark), IsSet()));
        Assert.Equal((true, true), (_tickets.TryKeepIdle(second, () => mark), IsSet()));
        _tickets.Wake(first);
        Assert.False(IsSet());
        _tickets.Return(second);
        Assert.False(IsSet());
        _tickets.Return(first);
        AnswerOnly(HolderCall.Release);
        Assert.False(File.Exists(mark.Mark.Path));

        bool IsSet()
        {
            using BinaryReader file = new(BoundedFile.Open(mark.Mark.Path, new FileLimit("marks", 4096)));
            return file.ReadUInt64() == mark.Mark.Stamp;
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
    public void A_process_is_registered_again_only_after_its_release_is_answered()
    {
        HolderTicket first = _tickets.Take(s_name);
        AnswerOnly(HolderCall.Register);
        _tickets.Return(first);

        HolderTicket second = _tickets.Take(s_name);

        AnswerOnly(HolderCall.Release);
        Assert.False(second.IsAnswered);
        AnswerOnly(HolderCall.Register);
        Assert.Equal((true, 0), (second.IsRegistered, _effects.Count));
    }

    private void AnswerOnly(HolderCall kind)
    {
        SuccessionEffect.Call call = Assert.IsType<SuccessionEffect.Call>(Assert.Single(_effects));
        Assert.Equal((kind, s_name), (call.Kind, call.Name));
        _effects.Clear();
        _tickets.Answered(call, problem: null);
    }
}
