using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>Messages about a tree's master arrive long after they were true. Member 1 is the first master.</summary>
public sealed class LateMessageTests
{
    private LockSpaceDriver _space = Start(MoveMutations.None);

    public static TheoryData<string, string> Mutants => new()
    {
        { nameof(MoveMutations.TrustLateMoves), nameof(A_move_that_was_given_up_long_ago_does_not_take_a_lock_from_its_master) },
        { nameof(MoveMutations.RedirectAllRequests), nameof(A_request_that_a_former_master_refuses_late_is_answered) },
        { nameof(MoveMutations.MoveWhileRecovering), nameof(A_request_that_is_given_up_in_a_recovery_leaves_no_lock) },
        { nameof(MoveMutations.OverlapMoves), nameof(The_end_of_an_old_move_does_not_end_the_one_under_way) },
        { nameof(MoveMutations.TrustEarlierRefusal), nameof(Only_the_refusal_of_a_repeated_request_sends_it_elsewhere) },
    };

    [Fact]
    public void A_move_that_was_given_up_long_ago_does_not_take_a_lock_from_its_master()
    {
        string name = _space.NameFor(3);
        LockId held = MisleadMember2(name);

        Restart(3, successor: 4);
        LockId rival = _space.Request(1, name, LockMode.EX);
        Settle();

        Assert.False(_space.IsGranted(rival));
        _space.Unlock(held);
        Settle();
        Assert.True(_space.IsGranted(rival));
    }

    [Fact]
    public void A_request_that_a_former_master_refuses_late_is_answered()
    {
        string name = _space.NameFor(3);
        LockId kept = Lock(1, name, LockMode.NL);
        _space.Unlock(Lock(2, name, LockMode.NL));
        _space.DeliverAll();
        Move(1, name, to: 3);
        _space.DeliverAll();
        _space.Unlock(kept);
        _space.DeliverAll();

        LockId asked = _space.Request(2, name, LockMode.EX);
        Move(3, name, to: 2);
        _space.DeliverAll(AllBut(2, 1));
        Assert.Equal(1, _space[2].Counters.TreesTaken);
        Settle();

        Assert.True(_space.IsGranted(asked));
    }

    [Fact]
    public void A_request_that_is_given_up_in_a_recovery_leaves_no_lock()
    {
        string name = _space.NameFor(1);
        LockId holder = Lock(1, name, LockMode.EX);
        LockId asked = _space.Request(2, name, LockMode.EX);
        _space.DeliverAll();
        _space.Do(2, core => core.Parts.Locks.First!.Route.Master = MemberId.None);

        // Member 2 lacks only the last report of member 3, and the others are done.
        _space.StartAll(2);
        _space.DeliverAll(AllBut(3, 2, and: (2, 3)));
        _space.DeliverAll((from, to) => (from, to) == (3, 2));
        _space.DeliverAll(AllBut(3, 2));
        Assert.Equal((LockSpaceState.Granting, LockSpaceState.Recovering), (_space[1].State, _space[2].State));
        Move(1, name, to: 3);
        _space.DeliverAll(AllBut(3, 2));
        _space.Cancel(asked);
        Settle();

        _space.Unlock(holder);
        Settle();
        Assert.All(_space.Members, member => Assert.Equal(0, _space[member].Counters.MasteredLocks));
    }

    [Fact]
    public void The_end_of_an_old_move_does_not_end_the_one_under_way()
    {
        string name = _space.NameFor(3);
        LockId first = Lock(1, name, LockMode.NL);
        GiveUpMoveToMember2(name);
        Move(1, name, to: 3);
        _space.DeliverAll(AllBut(1, 2));
        _space.Unlock(first);
        LockId held = Lock(2, name, LockMode.PR, AllBut(1, 2));

        // Member 2 has answered both pauses when the old move's messages arrive.
        Move(3, name, to: 1);
        _space.DeliverAll((from, to) => (from, to) != (1, 2) && !(to == 1 && HasSent<LockMessageBody.TreeEnd>(3)));
        _space.DeliverAll((from, to) => (from, to) == (1, 2));
        _space.Unlock(held);
        Settle();

        Assert.Equal((1, 0), (_space[1].Counters.TreesTaken, _space[1].Counters.MasteredLocks));
    }

    [Fact]
    public void The_end_of_an_old_move_does_not_end_the_move_that_its_receiver_has_begun()
    {
        string name = _space.NameFor(3);
        LockId first = Lock(1, name, LockMode.NL);
        GiveUpMoveToMember2(name);
        Move(1, name, to: 3);
        _space.DeliverAll(AllBut(1, 2));
        _space.Unlock(first);
        _space.DeliverAll(AllBut(1, 2));
        Move(3, name, to: 2);
        _space.DeliverAll(AllBut(1, 2));

        Move(2, name, to: 3);
        _space.DeliverAll((from, to) => (from, to) == (1, 2));
        Settle();

        Assert.Equal(2, _space[3].Counters.TreesTaken);
    }

    [Fact]
    public void Only_the_refusal_of_a_repeated_request_sends_it_elsewhere()
    {
        string name = _space.NameFor(3);
        _space.Unlock(Lock(1, name, LockMode.NL));
        _space.Unlock(Lock(2, name, LockMode.NL));
        _space.DeliverAll();
        _space.Do(1, core => core.Tick(_space.Now + _space.Options.IdleResource));
        _space.DeliverAll();

        // The first copy waits at member 1 for the end of the recovery, and the second is late.
        _space.Do(1, core => core.Start(new Generation(2), _space[1].Members, [], _space.Now));
        LockId asked = _space.Request(2, name, LockMode.EX);
        _space.Do(2, core => core.Parts.Locks.First!.Route.Master = MemberId.None);
        Array.ForEach<ulong>([2, 3], member => _space.Start(member, 2));
        _space.DeliverAll((from, to) => (from, to) != (2, 1) || _space[1].State == LockSpaceState.Recovering);
        Assert.Single(_space.Sent, sent => sent.Body is LockMessageBody.NotMaster);

        // Member 1 becomes the master again, and takes the second copy. The release must follow that.
        Lock(1, name, LockMode.EX, AllBut(2, 1));
        _space.Cancel(asked);
        Settle();

        Assert.Equal(1, _space[1].Counters.MasteredLocks);
    }

    [Fact]
    public void A_release_that_waits_for_a_move_outlasts_the_answer_to_a_lookup()
    {
        string name = _space.NameFor(3);
        Lock(1, name, LockMode.NL);
        LockId held = Lock(2, name, LockMode.PR);
        Move(1, name, to: 3);
        _space.DeliverAll((from, to) => (from, to) == (1, 2));
        _space.Unlock(held);

        _space.Do(3, core => core.Parts.Directory.ServeLookup(new MemberId(2), ResourceName.Create(name)));
        _space.DeliverAll((from, to) => (from, to) == (3, 2));
        Settle();

        Assert.Equal(1, _space[3].Counters.MasteredLocks);
    }

    [Fact]
    public void A_sub_lock_that_is_released_in_a_move_writes_its_value_before_its_parent_goes()
    {
        string name = _space.NameFor(3);
        LockId reader = _space.Request(1, "x", LockMode.NL, parent: Lock(1, name, LockMode.NL));
        LockId parent = Lock(2, name, LockMode.CR);
        LockId below = _space.Request(2, "x", LockMode.EX, parent: parent);
        _space.DeliverAll();
        Move(1, name, to: 3);
        _space.DeliverAll((from, to) => (from, to) == (1, 2));
        ValueContents written = ValueContents.Copy([.. Enumerable.Repeat((byte)7, _space.Options.ValueBlockSize)]);

        _space.Convert(parent, LockMode.PR);
        _space.Cancel(parent);
        _space.Unlock(below, LockFlags.ValBlk, written);
        _space.Unlock(parent);
        Settle();

        _space.Convert(reader, LockMode.PR, LockFlags.ValBlk);
        Settle();
        Assert.Equal(written.Span, _space[1].ValueOf(reader, out _).Span);
    }

    [Fact]
    public void A_conversion_that_a_new_master_reports_as_demoted_brings_the_value_block()
    {
        string name = _space.NameFor(3);
        ValueContents written = ValueContents.Copy([.. Enumerable.Repeat((byte)7, _space.Options.ValueBlockSize)]);
        Lock(1, name, LockMode.NL);
        _space.Unlock(Lock(1, name, LockMode.EX), LockFlags.ValBlk, written);
        LockId converts = Lock(2, name, LockMode.PR);
        LockId vouches = _space.Request(3, name, LockMode.PR, LockFlags.ValBlk);
        _space.DeliverAll();
        _space.Convert(converts, LockMode.CW, LockFlags.ValBlk);

        Restart(1, successor: 4);
        _space.Unlock(vouches);
        Settle();

        Assert.Contains(_space.Completions, each => each is { Mode: LockMode.CW, Demoted: true });
        Assert.Equal(written.Span, _space[2].ValueOf(converts, out bool isValid).Span);
        Assert.True(isValid);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [MemberData(nameof(Mutants))]
    public void A_deliberate_fault_is_caught(string mutant, string story)
    {
        _space = Start(Enum.Parse<MoveMutations>(mutant));

        Exception? caught = Record.Exception(GetType().GetMethod(story)!.CreateDelegate<Action>(this));

        Assert.StartsWith("audit", Assert.IsType<Violation>(caught).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_holder_whose_lock_is_in_no_table_is_told()
    {
        _space = Start(MoveMutations.TrustLateMoves);
        string name = _space.NameFor(3);
        LockId held = MisleadMember2(name);
        Restart(3, successor: 4);

        _space.Run(2 * _space.Options.CheckHeldLocksEvery, TimeSpan.FromMilliseconds(100), passes: null, hung: 0);
        _space.Run(5 * _space.Options.CheckHeldLocksEvery, TimeSpan.FromMilliseconds(100), passes: null, hung: 0);

        LockCompletion told = Assert.Single(_space.Completions, each => each.Status == LockStatus.Lost);
        Assert.Equal((held, LockMode.NL), (told.Id, told.Mode));
    }

    private static LockSpaceDriver Start(MoveMutations mutant)
    {
        LockSpaceDriver space = new(MasteringPolicy.Directory);
        space.Options = space.Options with { MoveMutations = mutant };
        Array.ForEach<ulong>([1, 2, 3], member => space.Add(member, (int)member));
        return space.Started();
    }

    private static Func<ulong, ulong, bool> AllBut(ulong from, ulong to, (ulong, ulong) and = default) =>
        (sender, receiver) => (sender, receiver) != (from, to) && (sender, receiver) != and;

    // Member 2 gets an exclusive lock from member 3, and then hears of a move that member 1 gave up before.
    private LockId MisleadMember2(string name)
    {
        LockId first = Lock(1, name, LockMode.NL);
        GiveUpMoveToMember2(name);
        Move(1, name, to: 3);
        _space.DeliverAll(AllBut(1, 2));
        _space.Unlock(first);
        LockId held = Lock(2, name, LockMode.EX, AllBut(1, 2));
        _space.DeliverAll();
        return held;
    }

    private void GiveUpMoveToMember2(string name)
    {
        Move(1, name, to: 2);
        _space.DeliverAll(AllBut(1, 2));
        _space.Tick(_space.Options.Moving.Patience);
        _space.DeliverAll(AllBut(1, 2));
    }

    private void Move(ulong from, string name, ulong to)
    {
        _space.Do(from, core => core.Parts.Mover.BeginMove(ResourceName.Create(name), new MemberId(to)));
        Assert.Equal(1, _space[from].Counters.TreesMoving);
    }

    private bool HasSent<T>(ulong member) => _space.Sent.Exists(sent => sent.From == member && sent.Body is T);

    private void Restart(ulong member, ulong successor)
    {
        _space.Kill(member);
        _space.Add(successor, (int)member);
        _space.StartAll(2);
        _space.DeliverAll();
    }

    private LockId Lock(ulong member, string name, LockMode mode, Func<ulong, ulong, bool>? passes = null)
    {
        LockId id = _space.Request(member, name, mode);
        _space.DeliverAll(passes);
        Assert.True(_space.IsGranted(id));
        return id;
    }

    private void Settle()
    {
        _space.DeliverAll();
        for (int round = 0; !_space.TryAudit(); round++)
        {
            Assert.True(round < 10, "the lock space does not settle");
            _space.Tick(_space.Options.Moving.Patience);
            _space.DeliverAll();
        }
    }
}
