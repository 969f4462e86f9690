using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;
using Cluster.ConsensusNode.Load;

namespace Cluster.Benchmarks.Locks;

/// <summary>All that was measured in one run; the JSON file is this. README.md beside the project describes it.</summary>
internal sealed class LocksReport
{
    /// <summary>Raised when a field changes its meaning or goes.</summary>
    public int Schema => 1;

    public required MachineReport Machine { get; init; }

    /// <summary>How it was measured, in words.</summary>
    public List<string> Method { get; } = [];

    public LocalReport? Local { get; set; }

    public CachedReport? Cached { get; set; }

    public RemoteReport? Remote { get; set; }

    public MemoryLinkReport? Memory { get; set; }

    public IReadOnlyList<TableRow>? Table { get; set; }

    public IReadOnlyList<RangesRow>? Ranges { get; set; }

    public IReadOnlyList<RecoveryRow>? Recovery { get; set; }

    public IReadOnlyList<ServiceRow>? Services { get; set; }

    public IReadOnlyList<Servers.ServerRow>? Lockd { get; set; }

    public IReadOnlyList<CommandRow>? Command { get; set; }

    public DeathsReport? Deaths { get; set; }

    public List<Service.Figure> Figures { get; } = [];

    public List<Verdict> Verdicts { get; } = [];
}

/// <summary>Locks on the local master.</summary>
/// <param name="TryLock">One <c>TryLock</c> and <c>Unlock</c>.</param>
/// <param name="TryConvert">One <c>TryConvert</c>.</param>
/// <param name="PairsPerSecond">The first on one thread.</param>
/// <param name="PairsPerSecondOnTwo">On two threads, each with a resource of its own.</param>
/// <param name="MachineScaling">How many times as much two threads do here that share nothing.</param>
/// <param name="LockAsync">One <c>LockAsync</c> and <c>UnlockAsync</c>.</param>
/// <param name="ConvertAsync">One <c>ConvertAsync</c>.</param>
/// <param name="Dictionary">For comparison: adding to a concurrent dictionary and removing.</param>
internal sealed record LocalReport(
    OperationCost TryLock,
    OperationCost TryConvert,
    double PairsPerSecond,
    double PairsPerSecondOnTwo,
    double MachineScaling,
    OperationCost LockAsync,
    OperationCost ConvertAsync,
    OperationCost Dictionary);

/// <summary>Locks that another member masters.</summary>
/// <param name="RoundTrip">A message of a request's size and an answer, between two threads over a loopback socket.</param>
/// <param name="Lock">From the request to the grant, one at a time.</param>
/// <param name="Outstanding">How many were under way at once for the next figure.</param>
/// <param name="PairsPerSecond">Locks taken and given up.</param>
/// <param name="CpuUsPerPair">Processor time of both members and the callers for one of those.</param>
/// <param name="BytesPerPair">Managed bytes that both members and the callers allocate for one.</param>
internal sealed record RemoteReport(
    LatencySummary RoundTrip, LatencySummary Lock, int Outstanding, double PairsPerSecond, double CpuUsPerPair, double BytesPerPair);

/// <summary>One operation while 10,000 locks are taken.</summary>
/// <param name="Operation">Which.</param>
/// <param name="LinuxUs">What Linux' lock manager took in 2001.</param>
/// <param name="Us">The mean here.</param>
internal sealed record TableRow(string Operation, double LinuxUs, double Us);

/// <summary>One member's death.</summary>
/// <param name="Locks">How many locks had to find a new master.</param>
/// <param name="Ms">From the proof that the member is stopped until who waited for its locks had them.</param>
/// <param name="CollectionMs">Of that, garbage collections, which stop all members of this process.</param>
internal sealed record RecoveryRow(int Locks, double Ms, double CollectionMs);

/// <summary>Locks taken and given up by clients with a lock each.</summary>
/// <param name="Service">Whose locks.</param>
/// <param name="Clients">How many clients.</param>
/// <param name="PairsPerSecond">Locks taken and given up, all clients together.</param>
/// <param name="Latency">Of both.</param>
internal sealed record ServiceRow(string Service, int Clients, double PairsPerSecond, LatencySummary Latency);

/// <summary>Members in one process that die one after the other.</summary>
/// <param name="Members">How many there are at any time.</param>
/// <param name="Resources">How many resources, each locked by somebody.</param>
/// <param name="Deaths">How many died.</param>
/// <param name="Grants">Grants that were checked.</param>
/// <param name="Violations">Grants beside a holder that excludes them, or with a token that is not greater than all before.</param>
/// <param name="Lost">Locks that are held and that no master knows, or the other way round, in the end.</param>
/// <param name="TableBytes">Memory of an uncontended lock at its master, with resource and name.</param>
/// <param name="TotalBytes">The same with all that its holder and the directory keep.</param>
/// <param name="ProcessorMsPerDeath">Processor time of all members for one death, users' work included.</param>
internal sealed record DeathsReport(
    int Members, int Resources, int Deaths, long Grants, long Violations, long Lost, double TableBytes, double TotalBytes, double ProcessorMsPerDeath);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(LocksReport))]
internal sealed partial class LocksJson : JsonSerializerContext;
