using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Interim;

/// <summary>A model of the group's replicated state, with the rules that <c>InterimGenerationTests</c> checks.</summary>
internal sealed class InterimGroup
{
    private readonly List<InterimNode> _members = [];
    private readonly List<UnfencedMember> _departed = [];
    private readonly HashSet<NodeId> _down = [];
    private readonly HashSet<NodeId> _withHolders = [];
    private readonly HashSet<MemberId> _acknowledged = [];
    private readonly HashSet<MemberId> _started = [];
    private readonly Dictionary<MemberId, string> _summaries = [];
    private Generation _generation;
    private ulong _index;
    private bool _isStopped;

    public MonotonicTime Now { get; set; } = new(1_000_000_000);

    public List<InterimNode> Nodes { get; } = [];

    public List<string> Violations { get; } = [];

    /// <summary>The cases of interest that have happened.</summary>
    public HashSet<string> Seen { get; } = [];

    public Dictionary<string, FencingToken> Tokens { get; } = [];

    /// <summary>The members run in pods, so the group does not wait for the successor of one that has left holders.</summary>
    public bool HasPods { get; set; }

    /// <summary>The members keep lock summaries. Needs <see cref="HasPods"/>.</summary>
    public bool HasSummaries { get; set; }

    private UnfencedMember[] Unfenced => [.. _departed.Where(gone => _down.Contains(gone.Member.Node) || IsAbsent(gone))];

    public bool IsDown(InterimNode node) => _down.Contains(node.Id);

    public GroupMember NewMember(NodeId node) => new(new MemberId(++_index), (int)_index, node, $"n{node.Value}", new(1), "");

    public void Join(InterimNode node)
    {
        _members.Add(node);
        _withHolders.Remove(node.Id);
        if (!_isStopped)
        {
            Stop([]);
        }

        TryStart();
    }

    public void Depart(InterimNode node, bool isDown)
    {
        _ = isDown ? _down.Add(node.Id) : node.Locks.Count > 0 && _withHolders.Add(node.Id);
        _withHolders.ExceptWith(_down);
        bool wasMember = _members.Remove(node);
        if (wasMember)
        {
            string summary = _summaries.GetValueOrDefault(node.Self.Id, "");
            summary = summary.Length > 0 || isDown ? summary : node.LastSummary;
            _departed.Add(new UnfencedMember(node.Self, _generation) { Summary = summary });
        }

        Stop(wasMember ? [node.Self.Id] : []);
        TryStart();
    }

    public bool TrySummarize(InterimNode node, string summary)
    {
        _summaries[node.Self.Id] = summary;
        return _members.Contains(node);
    }

    public void Fence(InterimNode node)
    {
        _down.Remove(node.Id);
        TryStart();
    }

    public void Acknowledge(MemberId member, Generation generation)
    {
        if (!_isStopped && generation == _generation && _acknowledged.Add(member)
            && _acknowledged.Count == _members.Count && _departed.Count > 0)
        {
            Seen.Add($"interim beside {_departed.DistinctBy(gone => gone.LastGeneration).Count()} generations");
            Stop([]);
            TryStart();
        }
    }

    private bool IsAbsent(UnfencedMember gone) => HasPods && _withHolders.Contains(gone.Member.Node);

    private void Stop(MemberId[] departed)
    {
        Generation ended = _generation;
        MemberId[] unfenced = [.. Unfenced.Where(gone => gone.LastGeneration == ended).Select(gone => gone.Member.Id)];
        _isStopped = true;
        _members.ForEach(each => each.Changes.Enqueue(core =>
        {
            core.Stop(ended, departed, Now);
            core.NoteUnfenced(unfenced);
        }));
    }

    private void TryStart()
    {
        UnfencedMember[] unfenced = Unfenced;
        bool isDue = unfenced.Length == 0
            || _members.Exists(each => !_acknowledged.Contains(each.Self.Id))
            || unfenced.Any(gone => (IsAbsent(gone) || gone.Summary.Length > 0) && gone.LastGeneration == _generation)
            || (_departed.Count > unfenced.Length && unfenced.Any(gone => HasPods || gone.LastGeneration < _generation));
        if (!_isStopped || _members.Count == 0 || (_withHolders.Count > 0 && !HasPods) || !isDue)
        {
            return;
        }

        Generation started = _generation = _generation.Next;
        GroupMember[] members = [.. _members.Select(each => each.Self)];
        GroupMember[] departed = [.. _departed.Except(unfenced).Select(gone => gone.Member)];
        _isStopped = false;
        _acknowledged.Clear();
        _departed.RemoveAll(gone => !unfenced.Contains(gone));
        _started.UnionWith(members.Select(each => each.Id));
        UnfencedMember[] named = Array.ConvertAll(
            unfenced, gone => _started.Contains(gone.Member.Id) ? gone : gone with { LastGeneration = Generation.Zero });
        _members.ForEach(each => each.Changes.Enqueue(core => core.Start(started, members, departed, named, Now)));
    }
}
