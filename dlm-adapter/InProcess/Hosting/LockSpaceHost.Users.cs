using System.Globalization;
using Cluster.Client;
using Cluster.Locks.Inspection;

namespace Cluster.Locks.Hosting;

/// <content>The processes that use this member. A master knows only a lock's member, so each member names its own.</content>
internal sealed partial class LockSpaceHost
{
    /// <summary>The group membership, for registering the processes that hold locks through it.</summary>
    public IGroupMembership GroupMembership => _group;

    /// <summary>This member's locks, waiting requests and orphans. Read without the gate, so it may lag.</summary>
    public int LockCount => _locks.Count + _unrecorded.Count;

    /// <summary>Answers an order to end sessions, or its dry run; null: this member has no sessions.</summary>
    public Func<LockQuestion, EndedSessionsReport>? EndSessions { get; set; }

    private LockProcessReport ReportProcesses(IReadOnlyList<string> ids)
    {
        string prefix = $"{Id}/";
        Dictionary<string, HostedLock> found = [];
        lock (_gate)
        {
            foreach (string id in ids.Take(LockQuestion.MaxLocks).Where(id => id.StartsWith(prefix, StringComparison.Ordinal)))
            {
                if (ulong.TryParse(id.AsSpan(prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out ulong number)
                    && _locks.TryGetValue(new LockId(Id, number), out HostedLock? known))
                {
                    found[id] = known;
                }
            }
        }

        return new LockProcessReport { Processes = found.ToDictionary(each => each.Key, each => each.Value.DescribeProcess()) };
    }
}
