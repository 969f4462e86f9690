using Cluster.Locks.Mastering.Wire;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Locks.Mastering.Tests.Interim;

/// <summary>Member 3 is unfenced, and member 4 follows member 2.</summary>
public sealed class TestimonyTests
{
    private readonly LockSpaceDriver _space = new LockSpaceDriver(MasteringPolicy.Directory, 1, 2, 3).Started();

    [Fact]
    public void A_testimony_of_many_messages_keeps_every_shared_lock_and_admits_other_readers()
    {
        string[] names = [.. Enumerable.Range(0, 400).Select(each => $"{each}".PadLeft(64, 'x'))];
        Assert.All(Ask(2, LockMode.NL, names), Assert.True);
        Assert.All(Ask(3, LockMode.PR, names), Assert.True);
        StopBesideUnfenced();

        Restart();

        Assert.Contains(_space.Sent, sent => sent.Body is LockMessageBody.TestimonyPart { IsLast: false });
        Assert.All(Ask(4, LockMode.CR, names), Assert.True);
        Assert.All(Ask(1, LockMode.PW, names), Assert.False);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_ends_before_the_node_is_down_frees_its_share_only_by_testifying(bool testifies)
    {
        string[] names = [_space.NameFor(1), _space.NameFor(2), _space.NameFor(3)];
        if (testifies)
        {
            _space.Do(2, core => core.TestifyBeforeEnd());
        }

        Restart();

        Assert.Equal([true, testifies, false], Ask(4, LockMode.EX, names));
    }

    [Theory]
    [InlineData(3UL, "another key")]
    [InlineData(9UL, "")]
    public void Testimonies_from_another_cluster_do_not_count(ulong unfenced, string key)
    {
        string name = _space.NameFor(2);
        StopBesideUnfenced();
        Restart(new UnfencedMember(LockSpaceDriver.MemberOf(unfenced, 2) with { KeyFingerprint = key }, new Generation(1)));
        Assert.Equal([false], Ask(4, LockMode.EX, name));
    }

    [Fact]
    public void An_unused_tree_that_is_withheld_is_not_granted_ahead_of_the_core()
    {
        ResourceName name = ResourceName.Create(_space.NameFor(1));
        _space.Unlock(_space.Request(1, name.Text, LockMode.EX));
        _space.Unlock(_space.Request(1, name.Text, LockMode.EX)); // The route of a first lock ends with it.
        Assert.True(_space[1].CanGrantAtOnce(name, _space.Now));

        Restart(new UnfencedMember(LockSpaceDriver.MemberOf(9, 2), new Generation(1)));

        Assert.Equal((LockSpaceState.Granting, true), (_space[1].State, _space[1].Parts.Table.IsIdle(name)));
        Assert.False(_space[1].CanGrantAtOnce(name, _space.Now));
    }

    [Fact]
    public void An_unfenced_member_that_was_in_no_generation_blocks_nothing()
    {
        string name = _space.NameFor(3);
        Restart(new UnfencedMember(LockSpaceDriver.MemberOf(9, 4), Generation.Zero));
        Assert.Equal([true], Ask(4, LockMode.EX, name));
    }

    [Fact]
    public void The_master_of_a_withheld_tree_makes_no_unrecorded_grant_after_its_last_release()
    {
        string[] names = [.. Enumerable.Range(0, 20).Select(each => $"r{each}")];
        Assert.All(Ask(3, LockMode.PR, names), Assert.True);
        List<LockId> held = [.. names.Select(name => _space.Request(1, name, LockMode.PR))];
        _space.DeliverAll();
        StopBesideUnfenced();
        Restart();
        Assert.Contains(names, name => !_space[1].IsMasteredElsewhere(ResourceName.Create(name)));

        Assert.All(held, id => Assert.Equal(LockCallResult.Accepted, _space.Unlock(id)));

        Assert.DoesNotContain(names, name => _space[1].CanGrantAtOnce(ResourceName.Create(name), _space.Now));
        Assert.All(Ask(1, LockMode.EX, names), Assert.False);
    }

    [Fact]
    public void A_file_that_is_cut_short_is_refused()
    {
        StopBesideUnfenced();
        byte[] whole = _space[2].TakeTestimonies()!;
        _space.Add(4, 3);
        Assert.All(
            Enumerable.Range(1, whole.Length - 1),
            length => Assert.Throws<LockMessageFormatException>(() => _space[4].LoadTestimonies(whole.AsSpan(0, length))));
    }

    [Fact]
    public async Task Saving_does_not_wait_for_the_disk_and_the_newest_state_is_written()
    {
        StopBesideUnfenced();
        Testimony[] given = _space[2].TakeChangedTestimonies()!;
        DirectoryInfo folder = Directory.CreateTempSubdirectory();
        TaskFactory disk = new(new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler);
        TestimonyFile file = new($"{folder.FullName}/socket", "jobs", NullLogger.Instance) { Writer = disk.Scheduler! };

        await SaveWhileBusyAsync([], given);
        Assert.Equal(TestimonyCodec.Encode(given), await File.ReadAllBytesAsync(Assert.Single(folder.GetFiles()).FullName));
        await SaveWhileBusyAsync(given, []);
        Assert.Empty(folder.GetFiles());
        folder.Delete();

        async Task SaveWhileBusyAsync(Testimony[] first, Testimony[] second)
        {
            await OnDisk(() =>
            {
                bool existed = file.Exists;
                file.Save(first);
                file.Save(second);
                Assert.Equal(existed, file.Exists);
            });
            await OnDisk(() => { });
        }

        Task OnDisk(Action work) => disk.StartNew(work, CancellationToken.None, TaskCreationOptions.None, file.Writer);
    }

    [Fact]
    public void A_listed_lock_that_a_lost_declaration_has_freed_does_not_displace_its_later_holder()
    {
        Ask(2, LockMode.NL, "r");
        Ask(3, LockMode.EX, "r");
        StopBesideUnfenced();
        _space.Add(4, 3);
        _space[4].LoadTestimonies(_space[2].TakeTestimonies());
        Array.ForEach<ulong>([1, 2, 3], member => _space.Kill(member));
        LockId replayed = _space.Request(4, "r", LockMode.EX);
        _space[4].Restore(replayed, new RestoredLock(new MemberId(2), FencingToken.Compose(new Generation(2), 1)));

        UnfencedMember absent = new(LockSpaceDriver.MemberOf(3, 2), new Generation(1));
        GroupMember former = LockSpaceDriver.MemberOf(2, 1);
        _space[4].Start(new Generation(3), [LockSpaceDriver.MemberOf(4, 3)], [former], [absent], _space.Now);

        Assert.Empty(_space[4].Effects.Completions);
        Assert.Equal(2, _space[4].Counters.MasteredLocks);
    }

    private List<bool> Ask(ulong member, LockMode mode, params string[] names)
    {
        List<LockId> asked = [.. names.Select(name => _space.Request(member, name, mode))];
        _space.DeliverAll();
        return asked.ConvertAll(_space.IsGranted);
    }

    private void StopBesideUnfenced()
    {
        _space.StopAll(1, 3);
        _space.Do(2, core => core.NoteUnfenced([new MemberId(3)]));
    }

    private void Restart(UnfencedMember? other = null)
    {
        _space.Add(4, 3);
        _space[4].LoadTestimonies(_space[2].TakeTestimonies());
        _space.Kill(2);
        _space.Kill(3);
        GroupMember[] members = [LockSpaceDriver.MemberOf(1, 0), LockSpaceDriver.MemberOf(4, 3)];
        UnfencedMember unfenced = other ?? new(LockSpaceDriver.MemberOf(3, 2), new Generation(1));
        foreach (ulong member in _space.Members)
        {
            _space.Do(member, core => core.Start(new Generation(2), members, [], [unfenced], _space.Now));
        }

        _space.DeliverAll();
    }
}
