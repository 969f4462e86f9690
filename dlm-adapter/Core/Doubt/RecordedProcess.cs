namespace Cluster.Locks.Hosting;

/// <summary>A holder, as it is named to the daemon.</summary>
/// <param name="Id">Its process id.</param>
/// <param name="StartTicks">Its start time.</param>
/// <param name="HeirStartTicks">The start time of the parent that answers for its descendants; 0: none.</param>
internal readonly record struct RecordedProcess(int Id, ulong StartTicks, ulong HeirStartTicks = 0)
{
    /// <summary>The daemon has one registration for a process, whichever heir it names.</summary>
    public bool IsSame(RecordedProcess other) => Id == other.Id && StartTicks == other.StartTicks;
}
