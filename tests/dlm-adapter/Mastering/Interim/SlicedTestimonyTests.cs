using Cluster.Locks.Mastering.Tests.Replay;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Interim;

/// <summary>Member 1 masters many trees, member 3 is unfenced, and member 4 follows member 2.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class SlicedTestimonyTests
{
    private const int Slice = 16;

    private readonly string[] _names = [.. Enumerable.Range(0, 300).Select(each => $"r{each}")];
    private readonly LockSpaceDriver _space = new(MasteringPolicy.Directory);
    private long _mostWork;

    [Fact]
    public void A_testimony_appears_only_when_it_is_whole_and_grants_go_on_meanwhile()
    {
        Begin(LockMode.PR, default);
        _space.StopAll(1, 3);
        _space.Do(1, core => core.NoteUnfenced([new MemberId(3)]));
        Assert.All(Ask(2, LockMode.PR), id => Assert.True(_space.IsGranted(id)));
        Assert.Null(_space[1].TakeTestimonies());

        _space.FinishWork();

        byte[] whole = _space[1].TakeTestimonies()!;
        TestimonyReader reader = new();
        Array.ForEach(whole, one => reader.Add([one]));
        Assert.Equal(_names.Length, Assert.Single(reader.Finish()).Locks.Count);
        Assert.Equal(whole, TestimonyCodec.Encode(reader.Finish()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replay_that_overtakes_a_testimony_frees_nothing_and_goes_in_slices(bool isBrokenOff)
    {
        Assert.Equal(0, GrantsAfterReplay(default, isBrokenOff));
        Assert.InRange(_mostWork, Slice, 2 * Slice);
        Assert.All(Ask(4, LockMode.CR), id => Assert.True(_space.IsGranted(id)));
    }

    [Fact]
    public void A_malformed_declaration_is_reported_once()
    {
        Begin(LockMode.EX, default);
        List<MemberId> reported = [];
        _space[1].WatchDroppedDeclarations((sender, _) => reported.Add(sender));
        _space[3].DeclareLocks();
        LockMessage damaged = _space[3].Effects.Messages.First(each => each.To.Value == 1).Message with
        {
            Body = new LockMessageBody.TestimonyPart(new byte[2], IsLast: false, IsOwnDeclaration: true),
        };

        _space[1].Receive(new MemberId(3), damaged, _space.Now);
        _space[1].Receive(new MemberId(3), damaged with { Sequence = damaged.Sequence + 1 }, _space.Now);

        Assert.Equal(new MemberId(3), Assert.Single(reported));
    }

    [Fact]
    public void A_declared_lock_is_protected_between_slices()
    {
        Assert.Equal(0, GrantsBesideDeclaration(default));
        Assert.InRange(_mostWork, Slice, 2 * Slice);
    }

    [Tier(Tier.Shipped)]
    [Fact]
    public void A_tree_that_escapes_the_testimony_is_caught() =>
        Assert.NotEqual(0, GrantsAfterReplay(InterimMutation.DropBeforeTestifying, isBrokenOff: false));

    [Tier(Tier.Shipped)]
    [Fact]
    public void A_grant_between_slices_is_caught() =>
        Assert.NotEqual(0, GrantsBesideDeclaration(InterimMutation.ServeWhileReplacing));

    [Tier(Tier.Shipped)]
    [Fact]
    public void Both_simulations_catch_work_that_is_not_sliced()
    {
        Assert.Contains(InterimSimulation.Run(1, adjust: Unsliced).Violations, IsAboutWork);
        Assert.Contains(ReplaySimulation.Run(1, adjust: Unsliced).Violations, IsAboutWork);

        static bool IsAboutWork(string violation) => violation.StartsWith("work", StringComparison.Ordinal);

        static LockSpaceOptions Unsliced(LockSpaceOptions options) =>
            options with { SliceSize = 3, RecoveryMutations = RecoveryMutations.Unsliced };
    }

    private int GrantsAfterReplay(InterimMutation mutant, bool isBrokenOff)
    {
        Begin(LockMode.PR, mutant);
        List<FencingToken> tokens = Ask(2, LockMode.CR).ConvertAll(id => _space.Granted(id).Token);
        _space.Add(4, 4);
        List<LockId> replayed = Ask(4, LockMode.CR);
        foreach ((LockId id, FencingToken token) in replayed.Zip(tokens))
        {
            _space[4].Restore(id, new RestoredLock(new MemberId(2), token));
        }

        StartInterim(2);
        if (isBrokenOff)
        {
            StartInterim(3);
        }

        while (_space[4].HasBacklog)
        {
            _space.Do(4, core => core.Tick(_space.Now));
            _space.DeliverAll();
        }

        _space.FinishWork();
        _space.AfterInput = null;
        Assert.DoesNotContain(_space.Completions, done => done.Status == LockStatus.Lost);
        return Ask(4, LockMode.PW, LockFlags.NoQueue).Count(_space.IsGranted);
    }

    private int GrantsBesideDeclaration(InterimMutation mutant)
    {
        Begin(LockMode.EX, mutant);
        _space.Do(3, core => core.DeclareLocks());
        _space.DeliverAll();
        StartInterim(2);
        while (_space[1].Counters.MasteredLocks == _names.Length)
        {
            Assert.True(_space[1].HasBacklog);
            _space.Tick(TimeSpan.Zero);
        }

        _space.AfterInput = null;
        List<LockId> asked = Ask(1, LockMode.EX);
        _space.FinishWork();
        Assert.Equal(LockSpaceState.Granting, _space[1].State);
        return asked.Count(_space.IsGranted);
    }

    private void Begin(LockMode ofUnfenced, InterimMutation mutant)
    {
        _space.Options = _space.Options with { Abilities = Abilities.All, SliceSize = Slice, BatchSize = 4 };
        Array.ForEach<ulong>([1, 2, 3], member => _space.Add(member, (int)member));
        _space.Started();
        _space[1].Mutate(mutant);
        List<LockId> first = Ask(1, LockMode.NL);
        Ask(3, ofUnfenced);
        first.ForEach(id => _space.Unlock(id));
    }

    // From here on it measures what each input changes, beside the core's own count.
    private void StartInterim(ulong generation)
    {
        _space.Kill(2);
        _space.Kill(3);
        Dictionary<LockSpaceCore, LockSpaceCounters> before =
            _space.Members.ToDictionary(member => _space[member], member => _space[member].Counters);
        _space.AfterInput = core =>
        {
            long changed = Math.Abs(core.Counters.MasteredLocks - before[core].MasteredLocks);
            long[] work = [_mostWork, core.Visited, core.Effects.Messages.Count, changed];
            (_mostWork, before[core]) = (work.Max(), core.Counters);
        };
        GroupMember[] members = [.. _space.Members.Select(member => LockSpaceDriver.MemberOf(member, (int)member))];
        GroupMember former = LockSpaceDriver.MemberOf(2, 2);
        UnfencedMember unfenced = new(LockSpaceDriver.MemberOf(3, 3), new Generation(1));
        foreach (ulong member in _space.Members)
        {
            _space.Do(member, core => core.Start(new Generation(generation), members, [former], [unfenced], _space.Now));
        }

        _space.DeliverAll();
    }

    private List<LockId> Ask(ulong member, LockMode mode, LockFlags flags = LockFlags.None)
    {
        List<LockId> asked = [.. _names.Select(name => _space.Request(member, name, mode, flags))];
        _space.DeliverAll();
        return asked;
    }
}
