using Cluster.Api.Contract;
using Cluster.Locks.Inspection;

namespace Cluster.Api.Server.Locks;

/// <summary>The node and process behind locks. A master knows only a lock's member, so the members are asked.</summary>
internal sealed class LockProcessNames
{
    private readonly Dictionary<ulong, string> _nodes;
    private readonly Dictionary<string, LockProcess> _processes = [];

    private LockProcessNames(GroupDocument group) => _nodes = group.Members.ToDictionary(each => each.Member, each => each.Node);

    /// <summary>Asks all members at the same time. The locks of one that does not respond stay without a process.</summary>
    /// <param name="group">The lock space's group.</param>
    /// <param name="resources">Whose locks are meant.</param>
    /// <param name="silent">Members that have just failed to respond; they are not waited for again.</param>
    /// <param name="ask">Puts a question to a member; null if it does not respond.</param>
    public static async Task<LockProcessNames> ReadAsync(
        GroupDocument group,
        IEnumerable<ResourceReport> resources,
        IEnumerable<GroupMemberDocument> silent,
        Func<GroupMemberDocument, LockQuestion, Task<LockProcessReport?>> ask)
    {
        ILookup<ulong, string> ids = resources.SelectMany(each => each.Locks).ToLookup(each => each.Member, each => each.Id);
        LockProcessNames names = new(group);
        await Task.WhenAll(group.Members.Except(silent).Select(async member =>
        {
            foreach (string[] part in ids[member.Member].Chunk(LockQuestion.MaxLocks))
            {
                LockQuestion question = new() { Topic = LockTopic.Processes, Locks = part };
                if (await ask(member, question).ConfigureAwait(false) is not { } report)
                {
                    return;
                }

                names.Add(report);
            }
        })).ConfigureAwait(false);
        return names;
    }

    public ResourceReport AddTo(ResourceReport resource) => resource with
    {
        Locks =
        [
            .. resource.Locks.Select(each => each with
            {
                Node = _nodes.GetValueOrDefault(each.Member),
                Process = _processes.GetValueOrDefault(each.Id),
            }),
        ],
    };

    private void Add(LockProcessReport report)
    {
        lock (_processes)
        {
            foreach ((string id, LockProcess process) in report.Processes)
            {
                _processes[id] = process;
            }
        }
    }
}
