using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// First readings of "on" that wait for this member's next path report; see <see cref="ReadingStart.IsBatched"/>.
/// </summary>
internal sealed class BatchedNotes(NodeId self, ClusterState state)
{
    private readonly List<DeviceNote> _notes = [];
    private LogIndex _checkedAt;

    public IReadOnlyList<DeviceNote> All => _notes;

    public bool TryAdd(DeviceNote note)
    {
        bool waits = note is { Standing: DeviceStanding.StandingSeenOn, HasLease: true }
            && _notes.Count < DeviceRules.MaxNotesInAReport
            && MayWait(note);
        if (waits)
        {
            _notes.Add(note);
        }

        return waits;
    }

    /// <summary>Moves the notes about a node to those that are sent at once.</summary>
    public void Release(List<DeviceNote> due, uint target)
    {
        due.AddRange(_notes.Where(note => note.Target == target));
        _notes.RemoveAll(note => note.Target == target);
    }

    /// <summary>
    /// Forgets the notes that have nothing to add any more. If one of the others can't wait, all go: its node may be the first of
    /// many that fail.
    /// </summary>
    public void ReleaseUrgent(List<DeviceNote> due)
    {
        if (_notes.Count == 0 || _checkedAt == state.AppliedIndex)
        {
            return;
        }

        _checkedAt = state.AppliedIndex;
        _notes.RemoveAll(IsNeedless);
        if (!_notes.TrueForAll(MayWait))
        {
            due.AddRange(_notes);
            _notes.Clear();
        }
    }

    private bool IsNeedless(DeviceNote note) =>
        state.FindNode(new NodeId(note.Target)) is not { } node
        || (!note.IsOfFile && state.Topology.FindDevice(note.Device)?.Version != note.Version)
        || (TrustRules.Find(node, DeviceKey.Of(note)) is var trust
            && (TrustRules.IsOutdated(note, node, trust) || ReferenceEquals(TrustRules.After(trust, note), trust)));

    /// <summary>If the path is reported already, no further report is to be expected.</summary>
    private bool MayWait(DeviceNote note) =>
        ProbePlan.Applies(state)
        && state.FindNode(new NodeId(note.Target)) is { IsHeard: true } node
        && state.OpenOperation(node.Id, node.Incarnation) is null
        && !(note.IsOfFile ? state.FilePathsTo(node.Id) : state.PathsTo(node.Id))
            .Any(path => path.Reporter == self && path.Device == note.Device);
}
