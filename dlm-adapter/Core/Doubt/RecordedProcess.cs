using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>A holder, as it is named to the daemon.</summary>
/// <param name="Id">Its process id.</param>
/// <param name="StartTicks">Its start time.</param>
/// <param name="HeirStartTicks">The start time of the parent that answers for its descendants; 0: none.</param>
/// <param name="Origin">In a registration for sessions in doubt: the member by which the process knows them.</param>
internal readonly record struct RecordedProcess(int Id, ulong StartTicks, ulong HeirStartTicks = 0, MemberId Origin = default)
{
    /// <summary>Whether both are one process, whichever heir and origin they name.</summary>
    public bool IsSame(RecordedProcess other) => Id == other.Id && StartTicks == other.StartTicks;
}
