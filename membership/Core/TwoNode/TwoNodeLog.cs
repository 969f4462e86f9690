using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// What two-node mode needs of an engine beyond <see cref="DutyLog"/>. The mode is refused on an engine without
/// <see cref="EngineCapabilities.TwoNode"/>. See <see cref="IReplicatedLog"/> for each member's contract.
/// </summary>
internal sealed class TwoNodeLog(IReplicatedLog log)
{
    public void NoteStandoff(Standoff standoff, MonotonicTime now) => log.NoteStandoff(standoff, now);

    public bool TryGoAlone(NodeId stopped, MonotonicTime now, out string refusal) => log.TryGoAlone(stopped, now, out refusal);

    public bool TryTransfer(NodeId to, MonotonicTime now, out string refusal) => log.TryTransfer(to, now, out refusal);
}
