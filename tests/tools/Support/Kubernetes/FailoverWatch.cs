using System.Text.Json.Nodes;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>
/// Times what becomes of a worker and the <see cref="StatefulWriter"/> on it. It reads only Kubernetes, the power switch and the
/// shared storage, so it does not depend on what the daemons report.
/// </summary>
public sealed class FailoverWatch(
    JsonNode pod,
    SharedLog log,
    Func<IReadOnlyList<string>> readOrders,
    Func<Task<JsonNode?>> readPod,
    Func<Task<JsonNode>> readNode,
    Action<string> report)
{
    private readonly Dictionary<FailoverStep, TimeSpan> _steps = [];
    private readonly int _ordersBefore = readOrders().Count;

    public FailoverWatch(KubeGuests guests, StatefulWriter writer, JsonNode pod, Action<string> report)
        : this(
            pod,
            writer.Log,
            () => guests[pod.Worker()].Power.Done,
            writer.PodAsync,
            () => guests.NodeAsync(guests[pod.Worker()]),
            report)
    {
    }

    public DateTime Began { get; } = DateTime.UtcNow;

    public string Worker => pod.Worker();

    /// <summary>When each step was first seen, counted from <see cref="Began"/>.</summary>
    public IReadOnlyDictionary<FailoverStep, TimeSpan> Steps => _steps;

    /// <summary>The rules that were seen to be broken.</summary>
    public SortedSet<string> Faults { get; } = new(StringComparer.Ordinal);

    /// <summary>Watches until the pod writes elsewhere and the taint is gone again. False if the limit came first.</summary>
    public async Task<bool> RunAsync(TimeSpan limit, CancellationToken cancellation)
    {
        for (DateTime end = DateTime.UtcNow + limit; DateTime.UtcNow < end;)
        {
            await LookAsync();
            if (Has(FailoverStep.Writing) && Has(FailoverStep.Untainted))
            {
                return true;
            }

            await Task.Delay(Has(FailoverStep.Scheduled) ? 250 : 50, cancellation);
        }

        return false;
    }

    /// <summary>When a fence operation got its evidence, by the guests' clocks.</summary>
    public TimeSpan EvidenceOf(JsonNode operation) =>
        (DateTime)operation.Each("release").First(step => step.Text("step") == "owed")["at"]! - Began;

    /// <summary>Whether the worker was switched <c>on</c> or <c>off</c> since the watch began.</summary>
    public bool WasSwitched(string state) => readOrders().Skip(_ordersBefore).Contains(state);

    /// <summary>Reads everything once.</summary>
    public async Task LookAsync()
    {
        // Each effect is read before its cause, so that the time between two readings can't look like a fault.
        bool isOn = WasSwitched("on");
        JsonNode? now = await readPod();
        JsonNode node = await readNode();
        bool isOff = WasSwitched("off");
        bool isDeleted = now?.Uid() != pod.Uid();
        (string name, string next) = (Worker, now?.Worker() ?? "");

        Note(FailoverStep.NotReady, !node.IsReady() && !isOff, $"Kubernetes marks {name} as NotReady");
        Note(FailoverStep.Terminating, !isDeleted && now!.IsTerminating() && !isOff, "the pod is Terminating");
        Note(FailoverStep.PoweredOff, isOff, $"{name} is powered off");
        Note(FailoverStep.Tainted, node.IsOutOfService(), $"{name} is tainted as out of service");
        Note(FailoverStep.Deleted, isDeleted, "its pod is deleted");
        Note(FailoverStep.Scheduled, isDeleted && next != "", $"the new pod is scheduled on {next}");
        Note(FailoverStep.PoweredOn, isOn, $"{name} is powered on");
        Note(FailoverStep.Writing, log.LastWorker != name, "the new pod writes");
        Note(FailoverStep.Untainted, Has(FailoverStep.Tainted) && !node.IsOutOfService(), $"{name} is back, without the taint");

        Forbid(!isOff && (isDeleted || node.IsOutOfService()), "the workload was released while its machine had power");
        Forbid(isOn && !isDeleted, "the machine was powered on before its pod was deleted");
        Forbid(log.HasOverlap, "two pods wrote at once");
    }

    private bool Has(FailoverStep step) => _steps.ContainsKey(step);

    private void Note(FailoverStep step, bool isSeen, string text)
    {
        if (isSeen && _steps.TryAdd(step, DateTime.UtcNow - Began))
        {
            report(FormattableString.Invariant($"{_steps[step].TotalSeconds,7:0.00} s  {text}"));
        }
    }

    private void Forbid(bool isSeen, string fault)
    {
        if (isSeen)
        {
            Faults.Add(fault);
        }
    }
}
