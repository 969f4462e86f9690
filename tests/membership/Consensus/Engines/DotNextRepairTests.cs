using Cluster.DotNext;
using static Cluster.Consensus.Tests.Engines.ScriptedPeers;

namespace Cluster.Consensus.Tests.Engines;

/// <summary>Each repair of stock DotNext keeps a promise, and the same steps break it when the repair is taken back.</summary>
public sealed class DotNextRepairTests
{
    private static readonly NodeId s_two = new(2);
    private static readonly NodeId s_three = new(3);
    private static readonly Term s_first = new(1);

    // DotNext's own timer is not to fire in a test of a follower.
    private static readonly TimeSpan s_long = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_short = TimeSpan.FromMilliseconds(200);

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Entries_are_acknowledged_only_when_synced(bool isRepaired)
    {
        await using ScriptedPeers node = await FollowerAsync(Unless(isRepaired, DotNextMutations.AcknowledgesBeforeSync));
        node.IsDiskStalled = true;

        node.Receive(Append(count: 2));
        await node.SettleAsync();

        Assert.Equal(!isRepaired, node.Sent.Exists(AcknowledgesTwo));
        node.IsDiskStalled = false;
        await node.SentAsync(AcknowledgesTwo);

        static bool AcknowledgesTwo(RaftMessage message) => message is { Kind: RaftMessageKind.AppendResponse, Index.Value: 2 };
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_late_append_removes_no_acknowledged_entry(bool isRepaired)
    {
        await using ScriptedPeers node = await FollowerAsync(Unless(isRepaired, DotNextMutations.TruncatesOnOverlap));
        node.Receive(Append(count: 3));
        await node.SentAsync(message => message is { Kind: RaftMessageKind.AppendResponse, Index.Value: 3 });

        node.Receive(Append(count: 1));
        await node.SettleAsync();

        Assert.Equal(isRepaired ? 3UL : 1UL, node.Log.Status.LastIndex.Value);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_follower_behind_a_snapshot_does_not_let_two_of_five_commit(bool isRepaired)
    {
        SnapshotMeta meta = new(new LogIndex(10), s_first, new ClusterConfiguration(Ids(5)), 0, Crc32C.Of([]));
        RecoveredLog recovered = new(new HardState(s_first, NodeId.None), new Snapshot(meta, default), []);
        await using ScriptedPeers node = new(5, Unless(isRepaired, DotNextMutations.CountsSnapshots), s_short, recovered);

        // Node 2 is empty, node 3 stores everything, and the disks of 4 and 5 stall.
        node.Peers = message => message is not { Kind: RaftMessageKind.AppendRequest, To.Value: not 3 } ? Agree(message)
            : message.To == s_two ? Agree(message)!.Value with { Rejected = true }
            : null;
        node.Pass(s_short);
        await node.UntilAsync("a leader", () => node.Log.Status.IsLeader);
        for (int round = 0; round < 12 || (!isRepaired && round < 500 && !node.Log.Status.BarrierCommitted); round++)
        {
            await NextHeartbeatAsync(node);
        }

        Assert.Equal(isRepaired ? 10UL : 11UL, node.Log.Status.CommitIndex.Value);
        Assert.Contains(node.Sent, message => message.Kind == RaftMessageKind.SnapshotChunk);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_voter_that_has_restarted_keeps_the_promise_that_it_forgot(bool isRepaired)
    {
        RecoveredLog recovered = new(new HardState(s_first, s_two), null, []);
        await using ScriptedPeers node = new(3, Unless(isRepaired, DotNextMutations.VotesAtStart), s_long, recovered);

        Assert.Equal(!isRepaired, await VotesAsync(node, new Term(2)));

        node.Pass(s_long + s_short);
        Assert.True(await VotesAsync(node, new Term(3)));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_voter_keeps_its_promise_by_the_boot_time_clock(bool isRepaired)
    {
        await using ScriptedPeers node = new(3, Unless(isRepaired, DotNextMutations.VotesWithinPromise), s_short);
        node.Pass(2 * s_short);
        node.Receive(RaftMessage.Heartbeat(s_two, Self, s_first, default, default, default));
        await node.SentAsync(message => message.Kind == RaftMessageKind.HeartbeatResponse);

        // DotNext's own timer runs out while the boot-time clock stands still.
        await Task.Delay(3 * s_short, TestContext.Current.CancellationToken);

        Assert.Equal(!isRepaired, await VotesAsync(node, new Term(2)));
        await Task.Delay(2 * s_short, TestContext.Current.CancellationToken);
        node.Pass(2 * s_short);
        Assert.True(await VotesAsync(node, new Term(3)));
    }

    [Fact]
    public void A_round_that_began_with_the_former_voters_does_not_tell_one_of_its_uncommitted_removal()
    {
        // Without DotNext's threads: whether a round still has the former voters is a race there.
        RaftOptions options = new() { Self = Self, Voters = Ids(3), Seed = 1 };
        LogEntry barrier = new(new LogIndex(1), s_first, EntryKind.Barrier, default);
        Gate gate = new(() => new MonotonicTime(1_000_000_000), _ => { });
        using Gate.Scope scope = gate.Enter();
        Replica replica = new(options, new(new HardState(s_first, Self), null, [barrier]), gate, DotNextMutations.None);
        Tenure tenure = replica.BeginTenure();
        tenure.Decide(barrier.Index);
        LogIndex removal = tenure.Reconfigure(new ClusterConfiguration(Ids(2)));
        EntryRange round = replica.Log.Entries.Slice(barrier.Index, options.MaxBytesPerAppend, out _);

        _ = tenure.Find(s_two)!.Offer(LogIndex.Zero, round, reachesCheckpoint: true);
        _ = tenure.Find(s_three)!.Offer(LogIndex.Zero, round, reachesCheckpoint: true);
        tenure.Tick();

        Assert.True(IsTold(s_two));
        Assert.False(IsTold(s_three));

        replica.Log.Persisted(replica.Outbox.Writes[^1].Ticket);
        tenure.IsRosterSettled = true;
        tenure.Decide(removal);
        tenure.Tick();

        Assert.True(IsTold(s_three));

        bool IsTold(NodeId node) =>
            replica.Outbox.Messages.Exists(sent => sent.To == node && sent.Entries.Any(entry => entry.Index == removal));
    }

    [Fact]
    public async Task A_lease_ends_by_the_boot_time_clock_whatever_DotNexts_timers_say()
    {
        await using ScriptedPeers node = await LeaderAsync(DotNextMutations.None);
        node.Peers = message => Agree(message) is { } answer ? answer with { Patience = s_short } : null;
        await NextHeartbeatAsync(node);
        await node.UntilAsync("a lease", () => node.Log.Status.ConfirmedUntil > node.Now + (s_short / 2));
        node.Peers = _ => null;

        // A pause that DotNext's clock does not see.
        node.Pass(s_short);
        node.Step();

        Assert.True(node.Log.Status.IsLeader);
        Assert.True(node.Log.Status.ConfirmedUntil < node.Now);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_followers_read_waits_until_a_majority_confirms_the_leader(bool isRepaired)
    {
        await using ScriptedPeers node = await LeaderAsync(Unless(isRepaired, DotNextMutations.ReadsUnconfirmed));
        node.Peers = _ => null;

        node.Receive(RaftMessage.ReadRequest(s_two, Self, node.Log.Status.Term, question: 7));

        Assert.Equal(!isRepaired, node.Sent.Exists(IsAnswer));
        node.Peers = Agree;
        await NextHeartbeatAsync(node);
        Assert.Equal(node.Log.Status.CommitIndex, (await node.SentAsync(IsAnswer)).Index);

        static bool IsAnswer(RaftMessage message) =>
            message is { Kind: RaftMessageKind.ReadResponse, Context: 7, Rejected: false };
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_heartbeat_is_answered_while_the_disk_stalls(bool isRepaired)
    {
        await using ScriptedPeers node = await FollowerAsync(Unless(isRepaired, DotNextMutations.HeartbeatsWaitForDisk));
        node.IsDiskStalled = true;
        node.Receive(Append(count: 1));

        node.Receive(RaftMessage.Heartbeat(s_two, Self, s_first, new MonotonicTime(77), default, default));
        await node.SettleAsync();

        Assert.Equal(isRepaired, node.Sent.Exists(message => message is { SentAt.Nanoseconds: 77, Match.Value: 0 }));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_election_does_not_wait_for_a_frozen_voter(bool isRepaired)
    {
        // The clock stands still, so no request times out.
        await using ScriptedPeers node = new(3, Unless(isRepaired, DotNextMutations.WaitsForAllVotes), s_short);
        node.Peers = message => message.To == s_two ? Agree(message) : null;
        node.Pass(s_short);

        await node.SentAsync(message => message is { Kind: RaftMessageKind.PreVoteRequest, To.Value: 2 });
        if (isRepaired)
        {
            await node.UntilAsync("a leader", () => node.Log.Status.IsLeader);
            return;
        }

        await Task.Delay(s_short, TestContext.Current.CancellationToken);
        node.Step();
        Assert.Equal((LogRole.PreCandidate, Term.Zero), (node.Log.Status.Role, node.Log.Status.Term));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_candidate_waits_for_a_voter_that_syncs_as_slowly_as_itself(bool isRepaired)
    {
        await using ScriptedPeers node = new(3, Unless(isRepaired, DotNextMutations.NeverWaitsLonger), s_short);
        node.Peers = message => message.Kind == RaftMessageKind.VoteRequest ? null : Agree(message);
        node.IsDiskStalled = true;
        node.Pass(s_short);
        await node.UntilAsync("a candidate", () => node.Log.Status.Role == LogRole.Candidate);
        node.Pass(10 * s_short);
        node.IsDiskStalled = false;
        RaftMessage request = await node.SentAsync(message => message.Kind == RaftMessageKind.VoteRequest);

        node.Pass(10 * s_short);
        node.Step();
        node.Receive(Agree(request)!.Value);

        await node.UntilAsync("the election's end", () => node.Log.Status.IsLeader || node.Log.Status.Term > request.Term);
        Assert.Equal(isRepaired, node.Log.Status.IsLeader);
    }

    [Fact]
    public async Task A_candidate_that_waits_for_votes_follows_the_winner()
    {
        await using ScriptedPeers node = new(3, DotNextMutations.None, s_short);
        node.Peers = message => message.Kind == RaftMessageKind.PreVoteRequest ? Agree(message) : null;
        node.Pass(s_short);
        RaftMessage request = await node.SentAsync(message => message.Kind == RaftMessageKind.VoteRequest);

        node.Receive(RaftMessage.Heartbeat(s_two, Self, request.Term, node.Now, default, default));

        await node.UntilAsync("the winner to be followed", () => node.Log.Status.Leader == s_two);
    }

    [Fact]
    public async Task A_leader_commits_nothing_before_its_own_disk_has_it()
    {
        await using ScriptedPeers node = await LeaderAsync(DotNextMutations.None);
        node.IsDiskStalled = true;
        Assert.True(node.Log.TryPropose(new byte[] { 1 }, node.Now, out LogIndex first));
        node.Step();
        Assert.True(node.Log.TryPropose(new byte[] { 2 }, node.Now, out LogIndex second));

        // The second batch goes out only when DotNext has decided the first.
        await node.SentAsync(message => message.Entries.Any(entry => entry.Index == second));

        Assert.True(node.Log.Status.CommitIndex < first);
        node.IsDiskStalled = false;
        await node.UntilAsync("both to be committed", () => node.Log.Status.CommitIndex == second);
    }

    [Fact]
    public async Task A_leader_commits_no_entry_of_an_older_term_before_its_own_disk_has_the_barrier()
    {
        LogEntry old = new(new LogIndex(1), s_first, EntryKind.Command, new byte[] { 1 });
        await using ScriptedPeers node = new(3, DotNextMutations.None, s_short, new(new HardState(s_first, s_two), null, [old]));
        node.Peers = message =>
        {
            node.IsDiskStalled |= message.Kind == RaftMessageKind.VoteRequest;
            return Agree(message);
        };
        node.Pass(s_short);
        await node.UntilAsync("a leader", () => node.Log.Status.IsLeader);
        Assert.True(node.Log.TryPropose(new byte[] { 2 }, node.Now, out LogIndex next));

        // A proposal goes out only when DotNext has decided the barrier.
        await node.SentAsync(message => message.Entries.Any(entry => entry.Index == next));

        Assert.True(node.Log.Status.CommitIndex < old.Index);
        node.IsDiskStalled = false;
        await node.UntilAsync("all to be committed", () => node.Log.Status.CommitIndex == next);
    }

    [Fact]
    public async Task A_candidate_that_this_node_does_not_know_yet_gets_the_only_vote_of_its_term()
    {
        await using ScriptedPeers node = new(3, DotNextMutations.None, s_long);
        node.Pass(s_long + s_short);

        Assert.True(await VotesAsync(node, s_first, candidate: 4));
        Assert.False(await VotesAsync(node, s_first, candidate: 5));
        Assert.False(await VotesAsync(node, s_first, candidate: 2));
    }

    [Fact]
    public async Task A_node_whose_pre_vote_is_refused_for_its_term_stands_above_that_term()
    {
        await using ScriptedPeers node = new(3, DotNextMutations.None, s_short);
        node.Peers = message => message.Term.Value > 9
            ? Agree(message)
            : RaftMessage.PreVoteResponse(message.To, Self, new Term(9), granted: false);
        node.Pass(s_short);

        await node.UntilAsync("a leader", () => node.Log.Status is { IsLeader: true, Term.Value: > 9 });
    }

    [Fact]
    public async Task A_refused_pre_vote_is_asked_again_without_another_timeout()
    {
        await using ScriptedPeers node = new(3, DotNextMutations.None, s_short);
        node.Peers = message => message.To == s_two ? RaftMessage.PreVoteResponse(s_two, Self, Term.Zero, granted: false) : null;
        node.Pass(s_short);
        await node.SentAsync(message => message is { Kind: RaftMessageKind.PreVoteRequest, To.Value: 2 });

        // The clock stays short of the pre-vote's deadline, so DotNext begins no second one.
        node.Peers = message => message.To == s_two ? Agree(message) : null;
        node.Pass(TimeSpan.FromMilliseconds(20));

        await node.UntilAsync("a leader", () => node.Log.Status.IsLeader);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public async Task Of_two_nodes_that_ask_for_pre_votes_only_one_stands(ulong rivalsLastIndex, bool yields)
    {
        await using ScriptedPeers node = new(3, DotNextMutations.None, s_short);
        node.Pass(s_short);
        RaftMessage own = await node.SentAsync(message => message is { Kind: RaftMessageKind.PreVoteRequest, To.Value: 2 });

        node.Receive(RaftMessage.PreVoteRequest(s_two, Self, own.Term, new LogIndex(rivalsLastIndex), new Term(rivalsLastIndex)));
        RaftMessage answer = await node.SentAsync(message => message.Kind == RaftMessageKind.PreVoteResponse);
        node.Receive(RaftMessage.PreVoteResponse(s_two, Self, own.Term, granted: true));

        Assert.Equal(yields, answer.Granted);
        if (yields)
        {
            await node.SettleAsync();
            Assert.Equal(Term.Zero, node.Log.Status.Term);
        }
        else
        {
            await node.SentAsync(message => message.Kind == RaftMessageKind.VoteRequest);
        }
    }

    [Fact]
    public async Task Weights_and_two_voters_at_once_are_refused_with_the_engines_name()
    {
        await using ScriptedPeers node = await LeaderAsync(DotNextMutations.None);
        node.Pass(s_short);
        ConfigurationChange[] changes =
            [new(ConfigurationStep.Reweigh(s_two, 2)), new(ConfigurationStep.Demote(s_two), ConfigurationStep.Remove(s_three))];

        foreach (ConfigurationChange change in changes)
        {
            Assert.False(node.Log.TryChangeConfiguration(change, node.Now, out _, out string refusal));
            Assert.Contains("'dotnext' does not have", refusal, StringComparison.Ordinal);
        }
    }

    private static DotNextMutations Unless(bool isRepaired, DotNextMutations mutation) =>
        isRepaired ? DotNextMutations.None : mutation;

    private static RaftMessage Append(int count)
    {
        LogEntry[] entries =
            [.. Enumerable.Range(1, count).Select(i => new LogEntry(new((ulong)i), s_first, EntryKind.Command, default))];
        return RaftMessage.AppendRequest(s_two, Self, s_first, default, default, default, entries) with { Session = 1 };
    }

    private static async Task<ScriptedPeers> FollowerAsync(DotNextMutations mutations)
    {
        ScriptedPeers node = new(3, mutations, s_long);
        node.Receive(RaftMessage.Heartbeat(s_two, Self, s_first, default, default, default));
        await node.SentAsync(message => message.Kind == RaftMessageKind.HeartbeatResponse);
        return node;
    }

    private static async Task<ScriptedPeers> LeaderAsync(DotNextMutations mutations)
    {
        ScriptedPeers node = new(3, mutations, s_short) { Peers = Agree };
        node.Pass(s_short);
        await node.UntilAsync("a leader", () => node.Log.Status.BarrierCommitted);
        return node;
    }

    /// <summary>Lets time pass until every peer has been sent another heartbeat.</summary>
    private static Task NextHeartbeatAsync(ScriptedPeers node)
    {
        TimeSpan interval = TimeSpan.FromMilliseconds(20);
        node.Pass(interval);
        MonotonicTime since = node.Now;
        return node.UntilAsync("heartbeats", () =>
        {
            if (PeersReachedSince(since) >= node.Log.Configuration.Voters.Length - 1)
            {
                return true;
            }

            // A round may have served some peers before the clock moved, and wait for the others' disks until it moves again.
            // It moves only after a heartbeat, so that the leader does not time out while DotNext's threads get no turn.
            if (PeersReachedSince(node.Now) > 0)
            {
                node.Pass(interval);
            }

            return false;
        });

        int PeersReachedSince(MonotonicTime time) =>
            node.Sent.Where(sent => sent.Kind == RaftMessageKind.Heartbeat && sent.SentAt >= time)
                .DistinctBy(sent => sent.To)
                .Count();
    }

    private static async Task<bool> VotesAsync(ScriptedPeers node, Term term, uint candidate = 3)
    {
        node.Sent.Clear();
        node.Receive(RaftMessage.VoteRequest(new NodeId(candidate), Self, term, default, default));
        return (await node.SentAsync(message => message.Kind == RaftMessageKind.VoteResponse)).Granted;
    }
}
