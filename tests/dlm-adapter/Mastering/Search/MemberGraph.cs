using System.Reflection;
using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Locks.Mastering.Wire;
using Cluster.Tests.Search;

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>
/// The states of single members, and what each input does in them. A core is deterministic, and a lock space has far more states
/// than its members. So the real code runs once for each pair of a member's state and an input, on a new core that is first given
/// the inputs which led to that state. The search of the lock space then only looks the results up.
/// </summary>
internal sealed class MemberGraph(ResourceName resource, Func<LockSpaceOptions, LockSpaceOptions> adjust)
{
    // What never changes a core's effects in this search. MemberGraphTests compares the graph with cores that run on.
    private static readonly HashSet<Type> IgnoredParts =
    [
        typeof(LockSpaceOptions), typeof(LockTableOptions), typeof(ReliableChannel), typeof(Heartbeats), typeof(PeerWatch),
        typeof(TreeUsage), typeof(HeldLockCheck), typeof(DeadlockSearch), typeof(WorkSlice), typeof(LockSpaceEffects),
        typeof(NameIndex), typeof(PlaceIndex), typeof(LockIndex), typeof(ResourceIndex),
    ];

    private static readonly HashSet<string> IgnoredFields =
    [
        "<NextTick>k__BackingField", "<CompletedAt>k__BackingField", "<Grants>k__BackingField", "<TreesGiven>k__BackingField",
        "<TreesTaken>k__BackingField", "_phaseSince", "_waitPool", "_copied", "_inTurn", "_freeRoots", "_freeLocks",
        "_freeQueues",
    ];

    private readonly Fingerprint _fingerprint = new(IsIgnored, ContentsOf);
    private readonly Dictionary<UInt128, int> _numbers = [];
    private readonly List<MemberNode> _nodes = [null!];
    private readonly Dictionary<string, int> _messageNumbers = [];
    private readonly List<SearchMessage> _messages = [];

    public ResourceName Resource => resource;

    public int Count => _nodes.Count - 1;

    /// <summary>States are numbered from 1.</summary>
    public MemberNode this[int node] => _nodes[node];

    public SearchMessage MessageAt(int number) => _messages[number];

    /// <summary>The state of a member before its first input.</summary>
    public int First(int member) => NumberOf(NewMember(member), member, previous: 0, default);

    public RealMember NewMember(int member) => new(member, resource, adjust);

    public Outcome Take(int node, MemberInput input)
    {
        MemberNode known = _nodes[node];
        foreach ((MemberInput taken, Outcome result) in known.Outcomes)
        {
            if (taken == input)
            {
                return result;
            }
        }

        Outcome outcome = Run(Rebuild(node), node, input);
        known.Outcomes = [.. known.Outcomes, (input, outcome)];
        return outcome;
    }

    /// <summary>Gives an input to a real member that is in the state <paramref name="node"/>.</summary>
    public Outcome Run(RealMember real, int node, MemberInput input)
    {
        (List<SearchMessage> sent, List<LockCompletion> grants) = Give(real, input);
        return new Outcome(NumberOf(real, _nodes[node].Member, node, input), [.. sent.Select(NumberOf)], [.. grants]);
    }

    /// <summary>For the audit. The member must be idle.</summary>
    public MemberState StateOf(int node) => _nodes[node].Audited ??= new MemberState(Rebuild(node).Core);

    private static bool IsIgnored(FieldInfo field) =>
        IgnoredParts.Contains(field.FieldType) || IgnoredFields.Contains(field.Name);

    private static object ContentsOf(object part) => part switch
    {
        PackedTable<TableRoot> roots => EntriesOf(roots),
        PackedTable<PackedHold> holds => EntriesOf(holds),
        PackedTable<MasterDirectory.Entry> entries => EntriesOf(entries),
        NameSet names => names.All.ToArray(),
        _ => part,
    };

    private static T[] EntriesOf<T>(PackedTable<T> table)
        where T : struct, IPackedEntry =>
        [.. Enumerable.Range(0, table.Count).Select(place => table[place])];

    private (List<SearchMessage> Sent, List<LockCompletion> Grants) Give(RealMember real, MemberInput input) =>
        real.Take(input, input.Kind == InputKind.Receive ? _messages[input.Argument] : null);

    private RealMember Rebuild(int number)
    {
        MemberNode node = _nodes[number];
        if (node.Previous == 0)
        {
            return NewMember(node.Member);
        }

        RealMember real = Rebuild(node.Previous);
        Give(real, node.LastInput);
        return real;
    }

    private int NumberOf(RealMember real, int member, int previous, MemberInput input)
    {
        UInt128 fingerprint = _fingerprint.Of(real);
        if (!_numbers.TryGetValue(fingerprint, out int number))
        {
            _numbers.Add(fingerprint, number = _nodes.Count);
            _nodes.Add(new MemberNode(real, resource) { Member = member, Previous = previous, LastInput = input });
        }

        return number;
    }

    // Each message passes the codec once.
    private int NumberOf(SearchMessage message)
    {
        byte[] bytes = LockMessageCodec.Encode(new LockMessage(message.Generation, 1, 0, message.Body));
        string key = $"{message.From} {message.To} {Convert.ToHexString(bytes)}";
        if (!_messageNumbers.TryGetValue(key, out int number))
        {
            _messageNumbers.Add(key, number = _messages.Count);
            _messages.Add(message with { Body = LockMessageCodec.Decode(bytes).Body! });
        }

        return number;
    }

    /// <param name="Node">The member's next state.</param>
    /// <param name="Sent">The numbers of the messages that it sends.</param>
    /// <param name="Grants">What its users are granted.</param>
    internal sealed record Outcome(int Node, int[] Sent, LockCompletion[] Grants);
}
