namespace Cluster.DotNext;

/// <summary>Which message of a peer goes where. The kinds are the built-in engine's, so the links carry them unchanged.</summary>
internal static class MessageRouter
{
    // DotNext counts in signed numbers.
    private const ulong MaxNumber = long.MaxValue - int.MaxValue;

    // Beyond this they are dropped, as the network might have done.
    private const int MaxWaitingRequests = 4096;

    public static void Route(Replica replica, in RaftMessage message)
    {
        if (!IsForThisNode(replica, message) || !replica.Bootstrap.Admits(message))
        {
            return;
        }

        replica.Rollback.Hear(message);
        switch (message.Kind)
        {
            case RaftMessageKind.PreVoteRequest or RaftMessageKind.VoteRequest when !replica.Elections.MayVoteFor(message):
            case RaftMessageKind.PreVoteRequest when message.Term <= replica.Log.Term:
                // Kept from DotNext, which would take the candidate's term, or encourage a rival in a term that has begun.
                replica.Elections.Answer(message, isGranted: false);
                break;
            case RaftMessageKind.VoteRequest when message.Term == replica.Log.Term && !replica.Log.VotedFor.IsNone:
                // The vote is cast. DotNext would write it again for each repeated request.
                replica.Elections.Answer(message, isGranted: replica.Log.VotedFor == message.From);
                break;
            case RaftMessageKind.PreVoteRequest or RaftMessageKind.VoteRequest or RaftMessageKind.Heartbeat:
            case RaftMessageKind.AppendRequest when Follower.IsWellFormed(message):
                if (replica.Requests.Count < MaxWaitingRequests)
                {
                    replica.Enqueue(message);
                }

                break;
            case RaftMessageKind.PreVoteResponse or RaftMessageKind.VoteResponse:
                replica.Elections.Receive(message);
                break;
            case RaftMessageKind.SnapshotChunk:
                replica.Follower.Snapshots.Receive(message);
                break;
            case RaftMessageKind.ReadRequest or RaftMessageKind.ReadResponse:
                replica.Reads.Receive(message);
                break;
            case RaftMessageKind.Proposal:
                replica.Tenure?.TryPropose(message.Data, out _);
                break;
            case RaftMessageKind.AppendResponse or RaftMessageKind.HeartbeatResponse:
            case RaftMessageKind.SnapshotResponse or RaftMessageKind.FoundingRequest:
                replica.Tenure?.Receive(message);
                break;
        }
    }

    private static bool IsForThisNode(Replica replica, in RaftMessage message) =>
        message.To == replica.Self
        && message.From != replica.Self
        && !message.From.IsNone
        && Math.Max(message.Term.Value, message.LogTerm.Value) <= MaxNumber
        && Math.Max(Math.Max(message.Index.Value, message.Match.Value), message.Commit.Value) <= MaxNumber
        && (message.Snapshot?.Index.Value ?? 0) <= MaxNumber;
}
