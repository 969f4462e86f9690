using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>A message between two members of the search, without the channel's numbers.</summary>
internal sealed record SearchMessage(int From, int To, Generation Generation, LockMessageBody Body)
{
    public override string ToString() => Body switch
    {
        LockMessageBody.TreeBlock or LockMessageBody.TreeEnd or LockMessageBody.Holding or LockMessageBody.Mastered
            or LockMessageBody.Unsettled or LockMessageBody.Introduction => $"{Body.GetType().Name} from m{From}",
        LockMessageBody.Request request => $"Request {request.Number} for {request.Mode} from m{From}",
        LockMessageBody.Completed completed => $"{completed.Status} {completed.Number} from m{From}",
        _ => $"{Body} from m{From}",
    };
}
