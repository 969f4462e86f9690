using Cluster.Benchmarks.Scale.Rigs;

namespace Cluster.Benchmarks.Scale;

/// <summary>Daemons as processes.</summary>
internal sealed class ProcessesReport
{
    public int Processes { get; init; }

    /// <summary>Memory of each at the end, shared pages by share.</summary>
    public double MbEach { get; set; }

    /// <summary>From the start of the first BMC until all daemons are up.</summary>
    public double FormSeconds { get; set; }

    /// <summary>For how long they ran with their devices.</summary>
    public double RunSeconds { get; set; }

    /// <summary>Nodes that were ready to be fenced after the devices were added.</summary>
    public int Ready { get; set; }

    /// <summary>From the failure of the leader to the event at each survivor.</summary>
    public Spread? Death { get; set; }

    /// <summary>The same for the nodes that failed together.</summary>
    public Spread? OthersDeath { get; set; }

    /// <summary>Nodes that the benchmark has failed.</summary>
    public int Dead { get; set; }

    /// <summary>Those of them that are recorded as fenced, and whose BMC has ended their processes.</summary>
    public int Fenced { get; set; }

    /// <summary>Verdicts against nodes that had not failed.</summary>
    public int FalseDowns { get; set; }

    /// <summary>Suspicions of such nodes, which cost them neither power nor locks.</summary>
    public int FalseSuspicions { get; set; }

    /// <summary>Nodes that had not failed, and were powered off or are not up at the end.</summary>
    public int HealthyLost { get; set; }

    /// <summary>Runs of <c>clusterctl status</c>, from the start of the process to its exit.</summary>
    public Spread? Status { get; set; }

    /// <summary>Those that printed no status.</summary>
    public int StatusFailures { get; set; }

    public List<PhaseCost> Phases { get; } = [];
}
