using Cluster.Benchmarks.Scale.Virtual;

namespace Cluster.Benchmarks.Scale;

/// <summary>Members in one process.</summary>
/// <param name="Members">How many.</param>
/// <param name="Profile">The timing profile.</param>
/// <param name="ListSeconds">From the first command that lists a node until all take part in the log.</param>
/// <param name="StormSeconds">From the start of all daemons at once until all are up.</param>
/// <param name="StormEverywhereSeconds">Until all know it and hold their leases.</param>
/// <param name="StormDelivery">Meanwhile: from the first member that saw an event to each other.</param>
/// <param name="SteadyDelivery">The same at ten events a second.</param>
/// <param name="LeaderLoad">Share of one CPU that the busiest member used meanwhile.</param>
/// <param name="OthersLoad">The same of each other member, on average.</param>
/// <param name="LongestLeaderInputMs">The longest that one input held any member up meanwhile.</param>
/// <param name="MessagesPerSecond">Messages sent meanwhile, all members together.</param>
/// <param name="MemberDeath">From the death of a member to the event at each survivor.</param>
/// <param name="LeaderDeath">The same of the leader.</param>
/// <param name="FalseDowns">Living members that were declared down in the whole run.</param>
/// <param name="HeapMb">Managed memory of all members.</param>
/// <param name="RealSeconds">How long the run took.</param>
internal sealed record MemoryReport(
    uint Members,
    string Profile,
    double ListSeconds,
    double StormSeconds,
    double StormEverywhereSeconds,
    Spread StormDelivery,
    Spread SteadyDelivery,
    double LeaderLoad,
    double OthersLoad,
    double LongestLeaderInputMs,
    double MessagesPerSecond,
    Spread MemberDeath,
    Spread LeaderDeath,
    int FalseDowns,
    double HeapMb,
    double RealSeconds)
{
    /// <summary>Idling, adding a device and the failures, in the order in which they ran.</summary>
    public required IReadOnlyList<MemoryStep> Steps { get; init; }

    /// <summary>The same run with a tenth of the members; null if that would be too few.</summary>
    public MemoryReport? Tenth { get; init; }
}

/// <summary>What one step cost all members together.</summary>
/// <param name="Name">The step.</param>
/// <param name="DoneSeconds">Virtual time until the device was ready, or until all locks were granted again.</param>
/// <param name="Seconds">Virtual time over which the costs were counted.</param>
/// <param name="Sent">Messages, bytes and requests.</param>
/// <param name="LogEntries">Committed entries.</param>
/// <param name="CpuSeconds">CPU time of all members.</param>
/// <param name="BusiestCpuSeconds">CPU time of the busiest member.</param>
/// <param name="LongestInputMs">The longest time that one input took on any member.</param>
internal sealed record MemoryStep(
    string Name,
    double DoneSeconds,
    double Seconds,
    Traffic Sent,
    long LogEntries,
    double CpuSeconds,
    double BusiestCpuSeconds,
    double LongestInputMs);
