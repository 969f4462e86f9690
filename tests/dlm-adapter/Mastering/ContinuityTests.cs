using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>What a recovery keeps, and what goes on during it. Each story has the mutant that breaks it.</summary>
[Tier(Tier.Default)]
[CpuBound]
public sealed class ContinuityTests
{
    private const int Many = 60;

    private readonly LockSpaceDriver _space = new(MasteringPolicy.Directory);
    private RecoveryMutations _mutant;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_promise_breaks_in_slow_recoveries(bool mixed) => Simulate(mixed, first: 2, seeds: 20);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_promise_breaks_on_further_seeds(bool mixed) => Simulate(mixed, first: 1000, seeds: 300);

    [Tier(Tier.Shipped)]
    [Fact]
    public void Each_mutant_breaks_its_story()
    {
        Catch(RecoveryMutations.PurgeAtStart, test => test.A_lock_that_is_replayed_is_not_given_away());
        Catch(RecoveryMutations.NewTokensAtStart, test => test.Tokens_grow_when_a_served_tree_turns_out_to_be_unsettled());
        Catch(RecoveryMutations.ServeAdopted, test => test.A_new_master_waits_for_all_claims());
        Catch(RecoveryMutations.HideEarlyGrants, test => test.A_lock_granted_in_a_recovery_outlasts_a_second_failure());
        Catch(RecoveryMutations.TrustAnyDirectory, test => test.A_released_member_is_told_its_whole_share());
        Catch(RecoveryMutations.KeepStaleEntries, test => test.The_name_of_a_dead_master_is_free());
        Catch(RecoveryMutations.DropLateAnswers, test => test.A_lookup_that_is_answered_too_late_leaves_no_entry());
        Catch(RecoveryMutations.HideClaims, test => test.A_name_whose_claim_is_outstanding_is_not_new());
        Catch(RecoveryMutations.VouchAfterRecovery, test => test.A_name_whose_report_is_outstanding_is_not_new());
        Catch(RecoveryMutations.CanvassUnsettled, test => test.A_name_with_a_replayed_lock_is_not_new());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void New_names_are_granted_during_a_recovery(bool isJoin)
    {
        Begin(isJoin ? [1, 2] : [1, 2, 3, 4]);
        HoldMany(1);
        if (isJoin)
        {
            _space.Add(3, 3);
        }
        else
        {
            _space.Kill(4);
        }

        _space.StartAll(2);
        string[] names = [.. Enumerable.Range(0, 20).Select(each => $"new{each}")];
        LockId[] held = Array.ConvertAll(names, name => Ask(2, name, LockMode.EX));
        LockId[] second = Array.ConvertAll(names, name => Ask(1, name, LockMode.EX));
        Assert.All(held, id => Assert.True(_space.IsGranted(id)));
        Assert.DoesNotContain(second, _space.IsGranted);

        Array.ForEach(held, id => _space.Unlock(id));
        _space.DeliverAll();
        Assert.All(second, id => Assert.True(_space.IsGranted(id)));
        Assert.All(_space.Members, member => Assert.Equal(LockSpaceState.Recovering, _space[member].State));

        Settle();
        Assert.Equal(Many + names.Length, _space.Members.Sum(member => _space[member].Counters.DirectoryEntries));
        Assert.DoesNotContain(names, name => _space.IsGranted(Ask(3, name, LockMode.EX)));
    }

    [Fact]
    public void A_request_that_overtakes_the_directory_is_served_during_the_recovery()
    {
        Begin(1, 2, 3);
        HoldMany(1);
        string name = _space.NameFor(3);
        _space.StartAll(2);
        _space.DeliverAll();
        LockId[] asked = [_space.Request(1, name, LockMode.PR), _space.Request(2, name, LockMode.PR)];

        _space.DeliverAllBefore(sent => sent is (3, 1, LockMessageBody.MasterIs));
        Assert.Contains(_space.Sent, sent => sent is (2, 1, LockMessageBody.Request));
        _space.DeliverAll();
        _space.Do(1, core => core.SetLease(_space.Now, _space.Now));
        _space.DeliverAll();

        Assert.True(asked.All(_space.IsGranted) && _space[1].State == LockSpaceState.Recovering);
    }

    [Fact]
    public void A_request_that_waited_for_a_summary_is_served_during_the_recovery()
    {
        Begin(1, 2);
        HoldMany(1);
        _space[2].KeepSummary(file: null);
        Publish();
        Publish();
        _space.StartAll(2);
        LockId asked = Ask(2, "new", LockMode.EX);
        Assert.False(_space.IsGranted(asked));

        Publish();

        Assert.True(_space.IsGranted(asked) && _space[2].State == LockSpaceState.Recovering);

        void Publish()
        {
            Assert.NotNull(_space[2].NextSummary(isWanted: true, _space.Now));
            _space.Do(2, core => core.ConfirmSummary(_space.Now));
            _space.DeliverAll();
        }
    }

    [Fact]
    public void A_name_whose_claim_is_outstanding_is_not_new()
    {
        Begin(1, 2, 3);
        HoldMany(2);
        Ask(3, "r", LockMode.NL);
        Ask(2, "r", LockMode.EX);
        _space.Kill(3);
        _space.StartAll(2);

        Assert.False(_space.IsGranted(Ask(1, "r", LockMode.EX)));
    }

    [Fact]
    public void A_name_with_a_replayed_lock_is_not_new()
    {
        Begin(1, 2);
        HoldMany(1);
        ReplaceSecond("r", LockMode.EX, _space.Granted(Ask(2, "r", LockMode.EX)).Token, restoredBefore: Many);
        for (int slice = 0; !_space.Sent.Any(sent => sent is { From: 3, Body: LockMessageBody.PhaseDone }); slice++)
        {
            Assert.InRange(slice, 0, 1000);
            _space.Do(3, core => core.Tick(_space.Now));
            _space.DeliverAll();
        }

        Assert.False(_space.IsGranted(Ask(1, "r", LockMode.EX)));
    }

    [Fact]
    public void A_name_whose_report_is_outstanding_is_not_new()
    {
        Begin(1, 2);
        string name = Enumerable.Range(0, 100).Select(each => $"r{each}").First(each => DirectoryOfThree(each) == 3);
        _space.Unlock(Ask(1, name, LockMode.EX));
        _space.Add(3, 3);
        _space.StartAll(2);

        _space.DeliverAllBefore(sent => sent is (1, 3, LockMessageBody.PhaseDone));
        LockId next = _space.Request(2, name, LockMode.EX);
        _space.DeliverAll((from, to) => from != 1 && to != 1);
        _space.DeliverAllBefore(sent => IsLate(sent) || sent.Body is LockMessageBody.AskName);
        LockId first = _space.Request(1, name, LockMode.EX);
        _space.Unlock(first);
        _space.Now += 2 * _space.Options.IdleResource;
        _space.Do(1, core => core.Tick(_space.Now));
        Assert.Contains(_space.Sent, sent => sent.Body is LockMessageBody.Forget);

        _space.DeliverAllBefore(IsLate);
        Settle();
        Assert.True(_space.Granted(next).Token > _space.Granted(first).Token);

        // Only member 1 recovers.
        static bool IsLate((ulong From, ulong To, LockMessageBody? Body) sent) =>
            sent is (1, 3, LockMessageBody.Mastered) or (3, 2, LockMessageBody.PhaseDone { Phase: RecoveryPhase.Locks });

        static ulong DirectoryOfThree(string name) =>
            Rendezvous.Choose(ResourceName.Create(name), DirectoryShare.Of([(new(1), 1), (new(2), 1), (new(3), 1)])).Value;
    }

    [Fact]
    public void A_join_moves_only_the_share_of_the_newcomer()
    {
        Begin(1, 2);
        HoldMany(1);
        _space.Add(3, 3);
        _space.StartAll(2);
        Settle();

        var told = _space.Sent.Where(sent => sent.Body is LockMessageBody.Mastered).ToArray();
        Assert.Equal([3UL], told.Select(sent => sent.To).Distinct());
        Assert.Equal(Many, _space.Members.Sum(member => _space[member].Counters.DirectoryEntries));
    }

    [Fact]
    public void A_master_serves_its_own_users_before_any_peer_has_answered()
    {
        Begin(1, 2);
        _space.Unlock(Ask(1, "own", LockMode.EX));
        _space.Add(3, 3);
        _space.Start(1, 2);

        for (int again = 0; again < 3; again++)
        {
            LockId held = _space.Request(1, "own", LockMode.EX);
            Assert.True(_space.IsGranted(held));
            _space.Unlock(held);
        }
    }

    [Fact]
    public void A_lock_granted_in_a_recovery_outlasts_a_second_failure()
    {
        Begin(1, 2, 3);
        string name = _space.NameFor(2);
        HoldMany(3);
        Ask(1, name, LockMode.NL);
        _space.Unlock(Ask(2, name, LockMode.EX));
        _space.StartAll(2);
        LockId early = Ask(2, name, LockMode.EX);
        Assert.True(_space.IsGranted(early) && _space[1].State == LockSpaceState.Recovering);

        _space.Kill(3);
        _space.StartAll(3);
        Settle();
        LockId next = Ask(1, name, LockMode.EX);
        Assert.False(_space.IsGranted(next));
        _space.Unlock(early);
        Settle();
        Assert.True(_space.Granted(next).Token > _space.Granted(early).Token);
    }

    [Fact]
    public void A_lock_that_is_replayed_is_not_given_away()
    {
        Begin(1, 2);
        _space.Unlock(Ask(1, "r", LockMode.NL));
        ReplaceSecond("r", LockMode.EX, _space.Granted(Ask(2, "r", LockMode.EX)).Token);
        LockId asked = _space.Request(1, "r", LockMode.EX);
        Settle();
        Assert.False(_space.IsGranted(asked));
    }

    [Fact]
    public void Tokens_grow_when_a_served_tree_turns_out_to_be_unsettled()
    {
        Begin(1, 2);
        _space.Unlock(Ask(1, "r", LockMode.NL));
        LockId released = Ask(2, "r", LockMode.NL);
        _space.Unlock(released);
        _space.DeliverAll();
        ReplaceSecond("r", LockMode.NL, _space.Granted(released).Token);
        LockId early = _space.Request(1, "r", LockMode.EX);
        _space.Unlock(early);
        Settle();
        Assert.True(_space.Granted(Ask(3, "r", LockMode.EX)).Token > _space.Granted(early).Token);
    }

    [Fact]
    public void A_new_master_waits_for_all_claims()
    {
        Begin(1, 2, 3);
        string name = _space.NameFor(1);
        HoldMany(2);
        Ask(3, name, LockMode.NL);
        Ask(1, name, LockMode.NL);
        Ask(2, name, LockMode.EX);
        _space.Kill(3);
        _space.StartAll(2);
        _space.DeliverAll();
        while (_space[1].HasBacklog)
        {
            _space.Do(1, core => core.Tick(_space.Now));
        }

        Assert.False(_space.IsGranted(Ask(1, name, LockMode.EX)));
    }

    [Fact]
    public void A_released_member_is_told_its_whole_share()
    {
        _space.Options = _space.Options with { Abilities = Abilities.All & ~Abilities.Continuity };
        _space.Add(2, 2);
        Begin(1);
        string name = _space.NameFor(2);
        Ask(1, name, LockMode.EX);
        _space.StartAll(2);
        Settle();
        Assert.False(_space.IsGranted(Ask(2, name, LockMode.EX)));
    }

    [Fact]
    public void The_name_of_a_dead_master_is_free()
    {
        Begin(1, 2);
        Ask(2, _space.NameFor(1), LockMode.EX);
        _space.Kill(2);
        _space.StartAll(2);
        Settle();
        Assert.Equal(0, _space[1].Counters.DirectoryEntries);
    }

    [Fact]
    public void A_lookup_that_is_answered_too_late_leaves_no_entry()
    {
        Begin(1, 2);
        string name = _space.NameFor(1);
        _space.Cancel(_space.Request(2, name, LockMode.EX));
        _space.DeliverAll((from, _) => from == 2);
        _space.StartAll(2);
        Settle();
        Assert.True(_space.IsGranted(Ask(1, name, LockMode.EX)));
    }

    [Fact]
    public void An_early_grant_after_a_denial_is_not_claimed_again()
    {
        Begin(1, 2);
        string name = _space.NameFor(1);
        HoldMany(2);
        _space.Unlock(Ask(1, name, LockMode.NL));
        _space.Unlock(Ask(2, name, LockMode.NL));
        _space.DeliverAll();
        _space.Now += 2 * _space.Options.IdleResource;
        _space.Do(1, core => core.Tick(_space.Now));
        LockId denied = _space.Request(2, name, LockMode.NL);
        _space.DeliverAll((from, _) => from == 2);
        Assert.Contains(_space.Sent, sent => sent.Body is LockMessageBody.NotMaster);

        _space.Request(1, name, LockMode.NL);
        LockId early = _space.Request(2, name, LockMode.EX);
        _space.StartAll(2);
        _space.DeliverAll();
        Assert.True(_space.IsGranted(early) && _space[2].HasBacklog);

        Settle();
        Assert.DoesNotContain(_space.Sent, sent => sent.Body is LockMessageBody.Holding);
        Assert.True(_space.IsGranted(denied));
        Assert.False(_space.IsGranted(Ask(1, name, LockMode.EX)));
    }

    [Fact]
    public void Conversions_keep_their_order_when_one_recovery_follows_another_at_once()
    {
        Begin(1, 2);
        Ask(2, "r", LockMode.NL);
        Ask(1, "r", LockMode.PR);
        LockId first = Ask(1, "r", LockMode.NL);
        LockId second = Ask(1, "r", LockMode.NL);
        for (int each = 0; each < Many; each++)
        {
            Ask(2, $"many{each}", LockMode.NL);
            Ask(1, $"many{each}", LockMode.NL);
        }

        _space.Kill(2);
        _space.StartAll(2);
        while (_space[1] is { State: LockSpaceState.Recovering, HasBacklog: true })
        {
            _space.Tick(TimeSpan.Zero);
        }

        _space.Forget();
        Assert.Equal(LockCallResult.Accepted, _space.Convert(first, LockMode.EX));
        Assert.Equal(LockCallResult.Accepted, _space.Convert(second, LockMode.PR, LockFlags.QueCvt));
        Assert.True(_space[1].HasBacklog);
        _space.StartAll(3);
        Settle();
        Assert.Empty(_space.Completions);
    }

    [Fact]
    public void A_tree_stays_while_a_release_in_it_waits_for_a_recovery()
    {
        _space.Options = _space.Options with { Abilities = Abilities.All & ~Abilities.Continuity, Moving = new MovingOptions() };
        _space.Add(4, 4);
        Begin(1, 2, 3);
        string name = _space.NameFor(1);
        Ask(1, name, LockMode.NL);
        LockId held = Ask(3, name, LockMode.EX);
        _space.StartAll(2);
        _space.Unlock(held);

        // Member 3 gets the first report of member 4, but not the second.
        _space.DeliverAll((from, to) => from == 4 && to == 3);
        for (int step = 0; step < 1000; step++)
        {
            LockId used = _space.Request(2, name, LockMode.NL);
            _space.Tick(TimeSpan.FromMilliseconds(10));
            _space.DeliverAll((from, to) => from != 4 || to != 3);
            _space.Unlock(used);
        }

        Assert.Contains(_space.Sent, sent => sent is { To: 3, Body: LockMessageBody.Pause });
        Assert.True(_space[2].Counters.TreesTaken == 0 && _space[3].State == LockSpaceState.Recovering);
        Settle();
        Assert.True(_space.IsGranted(Ask(2, name, LockMode.EX)));
    }

    private static void Catch(RecoveryMutations mutant, Action<ContinuityTests> story) =>
        Assert.True(Record.Exception(() => story(new() { _mutant = mutant })) is not null, $"{mutant} was not caught");

    // Even seeds have a directory.
    private static void Simulate(bool mixed, int first, int seeds)
    {
        (int early, int undecided) = (0, 0);
        for (int seed = first; seed < first + (2 * seeds); seed += 2)
        {
            var space = new SimulatedSpace((ulong)seed, LockSpaceMutations.None)
            {
                SliceSize = 2 + (seed % 7),
                HistoryLimit = 20_000,
                MixesContinuity = mixed,
                IsLarge = !mixed && seed % 11 < 3,
            };
            Exception? broken = Record.Exception(() => space.Run(3000));
            Assert.True(broken is null, $"seed {seed}: {broken}");
            early += space.EarlyGrants;
            undecided += space.Ledger.IsUndecided ? 1 : 0;
        }

        Assert.True(early > seeds / 4, $"too tame: {early} grants during recoveries");
        Assert.True(undecided <= 1 + (seeds / 10), $"{undecided} histories are undecided");
    }

    private void Begin(params ulong[] members)
    {
        _space.Options = _space.Options with { Abilities = Abilities.All, SliceSize = 8, RecoveryMutations = _mutant };
        Array.ForEach(members, member => _space.Add(member, (int)member));
        _space.Started();
    }

    private LockId Ask(ulong member, string name, LockMode mode)
    {
        LockId asked = _space.Request(member, name, mode);
        _space.DeliverAll();
        return asked;
    }

    private void HoldMany(ulong member)
    {
        for (int each = 0; each < Many; each++)
        {
            Ask(member, $"many{each}", LockMode.EX);
        }
    }

    // Member 3 succeeds member 2 with one replayed lock. No message of that recovery has arrived yet.
    private void ReplaceSecond(string name, LockMode mode, FencingToken token, int restoredBefore = 0)
    {
        _space.Kill(2);
        _space.Add(3, 3);
        for (int each = 0; each < restoredBefore; each++)
        {
            _space[3].Restore(_space.Request(3, $"other{each}", mode), new RestoredLock(new MemberId(2), token));
        }

        _space[3].Restore(_space.Request(3, name, mode), new RestoredLock(new MemberId(2), token));
        GroupMember[] members = [LockSpaceDriver.MemberOf(1, 1), LockSpaceDriver.MemberOf(3, 3)];
        foreach (ulong member in _space.Members)
        {
            _space.Do(member, core => core.Start(new Generation(2), members, [LockSpaceDriver.MemberOf(2, 2)], _space.Now));
        }
    }

    private void Settle()
    {
        _space.FinishWork();
        Assert.All(_space.Members, member => Assert.Equal(LockSpaceState.Granting, _space[member].State));
    }
}
