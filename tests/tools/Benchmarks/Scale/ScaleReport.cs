using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;
using Cluster.Benchmarks.Scale.FanOut;

namespace Cluster.Benchmarks.Scale;

/// <summary>All that was measured in one run; the JSON file is this. README.md beside the project describes it.</summary>
internal sealed class ScaleReport
{
    /// <summary>Raised when a field changes its meaning or goes.</summary>
    public int Schema => 2;

    public required MachineReport Machine { get; init; }

    /// <summary>How it was measured, in words.</summary>
    public List<string> Method { get; } = [];

    public MemoryReport? Memory { get; set; }

    public FanOutReport? FanOut { get; set; }

    public ProcessesReport? Processes { get; set; }

    public List<RivalReport> Rivals { get; } = [];

    /// <summary>The runs of real processes that ended with an error.</summary>
    public List<string> Errors { get; } = [];

    public IdleReport? Idle { get; set; }

    public List<Verdict> Verdicts { get; } = [];
}

/// <summary>Subscribers of one daemon's event stream.</summary>
/// <param name="Subscribers">How many.</param>
/// <param name="Processes">In how many processes.</param>
/// <param name="Events">Events that were told.</param>
/// <param name="EventsPerSecond">At what rate.</param>
/// <param name="Delivery">From the event at the first subscriber of all to each.</param>
/// <param name="Missed">Events that did not reach somebody.</param>
/// <param name="InDaemon">How long the daemon itself took to hand them out.</param>
/// <param name="DaemonUsPerDelivery">Processor time of the daemon for one event to one subscriber, in microseconds.</param>
/// <param name="ReadersUsPerDelivery">The same of the subscribers.</param>
/// <param name="DaemonMb">Memory of the daemon meanwhile.</param>
/// <param name="FalseDowns">Nodes that were declared down meanwhile.</param>
internal sealed record FanOutReport(
    int Subscribers,
    int Processes,
    int Events,
    double EventsPerSecond,
    Spread Delivery,
    long Missed,
    FanOutPasses InDaemon,
    double DaemonUsPerDelivery,
    double ReadersUsPerDelivery,
    double DaemonMb,
    int FalseDowns);

/// <summary>Daemons that have nothing to do but watch each other.</summary>
/// <param name="Profile">The timing profile.</param>
/// <param name="Seconds">For how long they were watched.</param>
/// <param name="Nodes">Each daemon.</param>
internal sealed record IdleReport(string Profile, double Seconds, IReadOnlyList<IdleNodeReport> Nodes);

/// <summary>One idle daemon.</summary>
/// <param name="Name">Its node.</param>
/// <param name="Leader">Whether it leads.</param>
/// <param name="Percent">Of one core.</param>
/// <param name="ResidentMb">Its resident set.</param>
/// <param name="ProportionalMb">The same with shared pages by share.</param>
/// <param name="Threads">Where the time goes, by the threads' names.</param>
internal sealed record IdleNodeReport(
    string Name, bool Leader, double Percent, double ResidentMb, double ProportionalMb, IReadOnlyList<IdleThreadReport> Threads);

/// <summary>Threads of one name in an idle daemon.</summary>
/// <param name="Name">Their name.</param>
/// <param name="Percent">Of one core.</param>
/// <param name="WakesPerSecond">How often they were woken.</param>
internal sealed record IdleThreadReport(string Name, double Percent, double WakesPerSecond);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ScaleReport))]
internal sealed partial class ScaleJson : JsonSerializerContext;
