namespace Cluster.DotNext;

/// <summary>
/// The leader's half of <see cref="Bootstrap"/>: notices a peer with an empty log, and admits it once it has no vote.
/// </summary>
internal sealed class PeerDisk(Replica replica, Tenure tenure, PeerFeed peer)
{
    private ulong _question;
    private MonotonicTime _firstAsked;
    private MonotonicTime _lastAsked;
    private ulong? _newcomer;

    /// <summary>It has asked to be admitted, and has answered no heartbeat since.</summary>
    public bool IsEmpty { get; private set; }

    /// <summary>It keeps asking; a single question may be a late one from before the cluster began.</summary>
    public bool IsLost => IsEmpty && _lastAsked - _firstAsked >= replica.Options.ElectionTimeoutMin;

    /// <summary>It is no newcomer, so it would vote.</summary>
    public bool IsSettled => _newcomer == 0;

    /// <summary>The peer's number, once it may have what it asked for; otherwise 0.</summary>
    public ulong Reply
    {
        get
        {
            LocalLog log = replica.Log;
            LogIndex configured = log.Configurations.NewestIndex;
            if (!IsEmpty)
            {
                return log.Configuration.IsMember(peer.Id) && peer.Match >= configured ? _newcomer ?? 0 : 0;
            }

            // A deposed leader may know an old configuration, so a majority must have confirmed this one since the question.
            bool hasNoVote = log.Configuration.IsLearner(peer.Id)
                && configured <= log.Commit && tenure.ConfirmedAt() > _firstAsked;
            return hasNoVote ? _question : 0;
        }
    }

    public void Asked(in RaftMessage request)
    {
        if (request.Granted)
        {
            // An initial member that is ready has lost nothing.
            return;
        }

        if (_question != request.Context)
        {
            (_question, _firstAsked, _newcomer, IsEmpty) = (request.Context, replica.Now, null, true);
            peer.Restart();
        }

        _lastAsked = replica.Now;
    }

    public void Answered(ulong newcomer) => (IsEmpty, _newcomer) = (false, newcomer);
}
