using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using DotNext.IO.Log;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Extensions.Logging;

namespace Cluster.DotNext;

/// <summary>DotNext's Raft node, with the calls that a transport makes.</summary>
internal sealed class EngineCluster : RaftCluster<EngineMember>
{
    private readonly Replica _replica;

    /// <summary>Begins without members: DotNext would make a single one the leader without an election or a new term.</summary>
    [SetsRequiredMembers]
    public EngineCluster(Replica replica, RaftOptions options, Action<Exception> failed)
        : base(new Settings(options))
    {
        _replica = replica;
        AuditTrail = Cluster.DotNext.AuditTrail.Over(replica);
        Logger = new FailureLogger(failed);
        LeaderChanged += OnLeaderChanged;
    }

    protected override ILogger Logger { get; }

    /// <summary>
    /// Has a leader begin its next round now. The token is cancelled because the round's end is of no interest.
    /// </summary>
    public void BeginRound() => _ = ForceReplicationAsync(new CancellationToken(canceled: true)).AsTask();

    public async Task StepDownAsync() => await ResignAsync(LifecycleToken).ConfigureAwait(false);

    public async ValueTask SetMembersAsync(ImmutableArray<NodeId> voters)
    {
        ConfigurationChangeScope change = await ChangeConfigurationAsync(LifecycleToken).ConfigureAwait(false);
        foreach (EngineMember member in Members.Where(member => !voters.Contains(member.Node)))
        {
            change.MarkAsRemoved(member);
        }

        foreach (NodeId voter in voters.Where(voter => Find(voter) is null))
        {
            change.MarkAsAdded(new EngineMember(_replica, voter));
        }

        await change.DisposeAsync().ConfigureAwait(false);
    }

    public async ValueTask<bool> DecideAppendAsync(RaftMessage request)
    {
        Result<ReplicationStatus> result = await AppendEntriesAsync(
            Find(request.From)?.Id ?? default,
            (long)request.Term.Value,
            new LogEntryProducer<TrailEntry>(new TrailEntries(request.Entries, isWhole: true)),
            (long)request.Index.Value,
            (long)request.LogTerm.Value,
            (long)request.Commit.Value,
            stateVersion: 0,
            CancellationToken.None).ConfigureAwait(false);
        return IsAccepted(result.Value.Result);
    }

    public async ValueTask<bool> DecideSnapshotAsync(RaftMessage whole)
    {
        Result<HeartbeatResult> result = await InstallSnapshotAsync(
            Find(whole.From)?.Id ?? default,
            (long)whole.Term.Value,
            TrailEntry.Of(new Snapshot(whole.Snapshot!, whole.Data)),
            (long)whole.Index.Value,
            stateVersion: 0,
            CancellationToken.None).ConfigureAwait(false);
        return IsAccepted(result.Value);
    }

    public async ValueTask<bool> DecideVoteAsync(RaftMessage request)
    {
        // DotNext refuses a candidate that it does not know, but this node's configuration may be the older one (Raft thesis
        // §4.1), and the candidate the only one that can win. It then asks under a member's name; the vote is stored under its
        // own.
        ClusterMemberId sender = (Find(request.From) ?? Members.FirstOrDefault())?.Id ?? default;
        var (term, index, logTerm) = ((long)request.Term.Value, (long)request.Index.Value, (long)request.LogTerm.Value);
        return request.Kind == RaftMessageKind.VoteRequest
            ? (await VoteAsync(sender, term, index, logTerm, 0, CancellationToken.None).ConfigureAwait(false)).Value
            : (await PreVoteAsync(sender, term, index, logTerm, 0, CancellationToken.None).ConfigureAwait(false)).Value
                == PreVoteResult.Accepted;
    }

    private static bool IsAccepted(HeartbeatResult result) =>
        result is HeartbeatResult.Replicated or HeartbeatResult.ReplicatedWithLeaderTerm;

    private EngineMember? Find(NodeId node) => Members.FirstOrDefault(member => member.Node == node);

    // DotNext raises no event when a leader steps down for want of a majority, but cancels the token of its leader state.
    private void OnLeaderChanged(RaftCluster<EngineMember> cluster, EngineMember? leader)
    {
        if (leader is not { IsRemote: false })
        {
            return;
        }

        Tenure tenure;
        using (_replica.Gate.Enter())
        {
            tenure = _replica.BeginTenure();
        }

        ConsensusToken.Register(() =>
        {
            using Gate.Scope scope = _replica.Gate.Enter();
            if (_replica.Tenure == tenure)
            {
                _replica.EndTenure();
            }
        });
    }

    private sealed class Settings(RaftOptions options) : IClusterMemberConfiguration
    {
        public ElectionTimeout ElectionTimeout { get; } = new()
        {
            LowerValue = (int)Math.Ceiling(options.ElectionTimeoutMin.TotalMilliseconds),
            UpperValue = (int)Math.Ceiling(options.ElectionTimeoutMax.TotalMilliseconds),
        };

        public double HeartbeatThreshold => options.HeartbeatInterval.TotalMilliseconds / ElectionTimeout.LowerValue;

        public bool Standby => false;

        public bool IsLeaderLeaseEnabled => false;
    }

    /// <summary>
    /// DotNext logs what the log or the transport throws, and goes on. After a broken invariant the node must not.
    /// </summary>
    private sealed class FailureLogger(Action<Exception> failed) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

        public void Log<TState>(
            LogLevel level, EventId id, TState state, Exception? exception, Func<TState, Exception?, string> format)
        {
            // What a state throws that is being replaced is no failure.
            if (exception is not (null or OperationCanceledException or ObjectDisposedException or NotLeaderException))
            {
                failed(exception);
            }
        }
    }
}
