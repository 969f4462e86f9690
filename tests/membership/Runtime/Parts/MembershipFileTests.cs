using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Runtime.Tests;

/// <summary>What a daemon leaves for its successor, and when that may use it.</summary>
public sealed class MembershipFileTests : IDisposable
{
    private static readonly ProcessIdentity s_self = ProcessIdentity.Of(Environment.ProcessId)!.Value;
    private static readonly ProcessIdentity s_ended = s_self with { StartTicks = s_self.StartTicks + 1 };
    private readonly TemporaryFolder _folder = new();

    private string Path => _folder["memberships"];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true, false, 7)]
    [InlineData(false, true, 7)]
    [InlineData(false, false, 0)]
    public void It_resumes_for_a_running_member_or_after_an_announcement(bool runs, bool isAnnounced, ulong resumed)
    {
        Write(runs ? s_self : s_ended).Announce(new Incarnation(7), isAnnounced);

        Assert.Equal(resumed, Open().TakeOver().Value);
    }

    [Fact]
    public void Another_boot_a_copy_of_the_folder_and_a_damaged_file_resume_nothing()
    {
        Write(s_self);
        string copy = Directory.CreateDirectory(_folder["copy"]).FullName;
        File.Copy(Path, _folder["copy/memberships"]);

        Assert.Equal(Incarnation.None, new MembershipFile(copy, "boot", NullLogger.Instance).TakeOver());
        Assert.Equal(Incarnation.None, Open("next boot").TakeOver());
        Assert.False(File.Exists(Path));
        File.WriteAllBytes(Path, [0xFF, 0xFF, 0xFF]);
        Assert.Equal(Incarnation.None, Open().TakeOver());
    }

    [Fact]
    public void Nothing_is_resumed_while_the_daemon_that_wrote_the_file_runs()
    {
        Write(s_self);
        KeptNode kept = KeptNode.Parser.ParseFrom(File.ReadAllBytes(Path));
        (kept.ProcessId, kept.ProcessStart) = (1, ProcessIdentity.Of(1)!.Value.StartTicks);
        File.WriteAllBytes(Path, kept.ToByteArray());

        Assert.Equal(Incarnation.None, Open().TakeOver());
    }

    [Fact]
    public void A_file_that_cannot_be_brought_up_to_date_is_deleted()
    {
        MembershipFile file = Write(s_self);
        Directory.CreateDirectory(Path + ".new");

        file.MarkLeft(new MemberId(9));

        Assert.False(File.Exists(Path));
        Assert.NotNull(file.Announce(new Incarnation(7), isAnnounced: true));
    }

    [Fact]
    public async Task A_stored_point_outlives_one_crash_but_no_boot()
    {
        TurnSchedule turns = new(true, TimeSpan.FromSeconds(6.2), TimeSpan.FromSeconds(23), TimeSpan.FromSeconds(9), 1.11);
        RestartPoint point = new(new(2), new(5), new(4), new(1_000), TimeSpan.FromSeconds(7.25))
        {
            Turns = [new TurnBinding(turns, new(300), new(400))],
        };
        await Write(s_self).StoreAsync(point);
        Assert.Equal(point, Taken("boot"));
        Assert.Null(Taken("boot"));

        await Write(s_self).StoreAsync(point);
        Assert.Null(Taken("next boot"));

        RestartPoint? Taken(string boot)
        {
            MembershipFile file = Open(boot);
            file.TakeOver();
            return file.Point;
        }
    }

    [Fact]
    public async Task An_eviction_outlives_the_daemon_unless_it_was_called_off()
    {
        var files = new HolderFiles(_folder.Path, "boot");
        var holder = new Holder(new MemberId(9), s_self, 0, 0, new HolderPolicy(LateHolder.Fence, TimeSpan.FromHours(1)));
        HolderRegistry Start() => new(files, (_, _, _) => Task.FromResult(false), NullLogger.Instance);
        await using (HolderRegistry first = Start())
        {
            first.Add(holder);
            first.TryEvict(holder.Member, s_self, 0);
        }

        await using (HolderRegistry second = Start())
        {
            second.ResumeEvictions();
            Assert.Equal(1, second.Evictions);
            second.Add(holder);
        }

        await using HolderRegistry third = Start();
        third.ResumeEvictions();
        Assert.Equal(0, third.Evictions);
    }

    private MembershipFile Open(string boot = "boot") => new(_folder.Path, boot, NullLogger.Instance);

    private MembershipFile Write(ProcessIdentity member)
    {
        MembershipFile file = Open();
        var stay = MemberSession.Stay.Of(new JoinGroup { Group = "g" }, new MemberId(9), new Incarnation(7));
        file.Add(new MemberSession(1, member, CancellationToken.None), stay);
        return file;
    }
}
