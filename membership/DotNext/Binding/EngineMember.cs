using System.Net;
using DotNext.IO;
using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Cluster.DotNext;

/// <summary>A voter as DotNext calls it. The calls become messages on this project's peer links.</summary>
internal sealed class EngineMember : IRaftClusterMember, IDisposable
{
    private readonly Replica _replica;
    private IRaftClusterMember.ReplicationState _state;

    public EngineMember(Replica replica, NodeId node)
    {
        _replica = replica;
        Node = node;
        IsRemote = node != replica.Self;

        // Only a name: the links know the addresses.
        EndPoint = new IPEndPoint(node.Value, 0);
        Id = ClusterMemberId.FromEndPoint(EndPoint);
    }

    event Action<ClusterMemberStatusChangedEventArgs> IClusterMember.MemberStatusChanged
    {
        add { }
        remove { }
    }

    public NodeId Node { get; }

    public ClusterMemberId Id { get; }

    public EndPoint EndPoint { get; }

    public bool IsRemote { get; }

    // RaftCluster reads neither of these two; the owner gets both from the engine's status.
    bool IClusterMember.IsLeader => throw new NotSupportedException();

    ClusterMemberStatus IClusterMember.Status => ClusterMemberStatus.Unknown;

    ref IRaftClusterMember.ReplicationState IRaftClusterMember.State => ref _state;

    public async Task<Result<PreVoteResult>> PreVoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token)
    {
        Task<bool> answer;
        using (_replica.Gate.Enter())
        {
            answer = _replica.Elections.AskForPreVote(Node, new LogIndex((ulong)lastLogIndex), new Term((ulong)lastLogTerm));
        }

        bool isGranted = await answer.WaitAsync(token).ConfigureAwait(false);
        return new() { Term = term, Value = isGranted ? PreVoteResult.Accepted : PreVoteResult.RejectedByFollower };
    }

    public Task<Result<bool>> VoteAsync(long term, long lastLogIndex, long lastLogTerm, CancellationToken token)
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        bool isGranted = _replica.Elections.HasVoteOf(Node, new Term((ulong)term));
        return Task.FromResult(new Result<bool> { Term = term, Value = isGranted });
    }

    async Task<Result<ReplicationStatus>> IRaftClusterMember.AppendEntriesAsync<TEntry, TList>(
        long term, TList entries, long prevLogIndex, long prevLogTerm, long commitIndex, CancellationToken token)
    {
        var offered = (TrailEntries)(object)entries;
        Task<RoundAnswer> answer;
        LogIndex sent;
        using (_replica.Gate.Enter())
        {
            PeerFeed peer = FeedIn(term);
            answer = peer.Offer(new LogIndex((ulong)prevLogIndex), offered.Range, offered.IsWhole);
            sent = peer.Sent;
        }

        // Ends with the round's deadline or the tenure.
        HeartbeatResult result = ResultOf(await answer.ConfigureAwait(false));
        return new() { Term = term, Value = new() { Result = result, LastIndex = (long)sent.Value } };
    }

    public Task<Result<HeartbeatResult>> InstallSnapshotAsync(
        long term,
        IRaftLogEntry snapshot,
        long snapshotIndex,
        IDataTransferObject configuration,
        long configurationVersion,
        CancellationToken token)
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        return Task.FromResult(new Result<HeartbeatResult> { Term = term, Value = ResultOf(FeedIn(term).OfferSnapshot()) });
    }

    public ValueTask CancelPendingRequestsAsync()
    {
        using Gate.Scope scope = _replica.Gate.Enter();
        _replica.Tenure?.Find(Node)?.Release();
        return ValueTask.CompletedTask;
    }

    // For DotNext's follower reads, remote resignation and metadata, which are not used.
    Task<long?> IRaftClusterMember.SynchronizeAsync(long commitIndex, CancellationToken token) =>
        throw new NotSupportedException();

    Task<bool> IClusterMember.ResignAsync(CancellationToken token) => throw new NotSupportedException();

    ValueTask<IReadOnlyDictionary<string, string>> IClusterMember.GetMetadataAsync(bool refresh, CancellationToken token) =>
        throw new NotSupportedException();

    public void Dispose()
    {
    }

    private PeerFeed FeedIn(long term) =>
        (_replica.Tenure is { } tenure && tenure.Term.Value == (ulong)term ? tenure.Find(Node) : null)
        ?? throw new MemberUnavailableException(this, "this node is no longer the leader");

    private HeartbeatResult ResultOf(RoundAnswer answer) => answer switch
    {
        RoundAnswer.Durable => HeartbeatResult.ReplicatedWithLeaderTerm,
        RoundAnswer.Alive => HeartbeatResult.Replicated,
        RoundAnswer.Behind => HeartbeatResult.Rejected,
        _ => throw new MemberUnavailableException(this, "it does not answer"),
    };
}
