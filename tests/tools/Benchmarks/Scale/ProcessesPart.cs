using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Benchmarks.Scale.Rigs;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Scale;

/// <summary>
/// Daemons as real processes with a BMC each, through the death of the leader and then of a tenth of the nodes at once. A wait
/// that times out shows in the figures, and the run goes on.
/// </summary>
internal sealed class ProcessesPart(DaemonRig rig, Action<string> print)
{
    private const double ShareOfMemory = 0.7;
    private const int BudgetMb = 128;
    private static readonly TimeSpan s_statusPause = TimeSpan.FromSeconds(2);

    private readonly ProcessesReport _report = new() { Processes = rig.Living.Count };
    private readonly Dictionary<string, long> _failedAt = [];
    private readonly List<double> _statusMs = [];

    public static async Task<ProcessesReport> RunAsync(ScaleOptions options, string folder, Action<string> print)
    {
        int fits = Math.Clamp((int)(NodeMemory.AvailableMegabytes() * ShareOfMemory / BudgetMb), 3, ScaleRig.MaxSize);
        int count = Math.Min(options.Processes, fits);
        print($"starting {count} daemons ({(ProgramPaths.AreNative ? "NativeAOT" : "development builds")}) in {folder}");
        await using DaemonRig rig = new(count, Path.Combine(folder, "many"), hasBmcs: true);
        return await new ProcessesPart(rig, print).RunAsync(TimeSpan.FromSeconds(options.Seconds));
    }

    private async Task<ProcessesReport> RunAsync(TimeSpan length)
    {
        var clock = Stopwatch.StartNew();
        await rig.StartAsync();
        _report.FormSeconds = clock.Elapsed.TotalSeconds;
        print($"{_report.Processes} are up after {_report.FormSeconds:0.0} s");
        await MeasureAsync("adding the devices", AddDevicesAsync);
        print($"  {_report.Ready} of {_report.Processes} are ready to be fenced");

        clock.Restart();
        Task Until(double share) => Task.Delay(TimeSpan.FromTicks(Math.Max(0, ((length * share) - clock.Elapsed).Ticks)));
        await TimeStatusDuringAsync(Until(0.1));
        await MeasureAsync("idle", () => Task.Delay(length * 0.1));
        _report.Death = await FailAsync("the leader dies", [(int)(await rig.AskAsync()).Nodes.First(node => node.Leader).Id]);
        await TimeStatusDuringAsync(Until(0.4));

        // Fewer than five would lose their quorum.
        if ((_report.Processes + 5) / 10 is > 0 and int others)
        {
            _report.OthersDeath = await FailAsync($"{others} more die", [.. (await rig.FollowersAsync()).Take(others)]);
        }

        await TimeStatusDuringAsync(Until(0.9));
        await MeasureAsync("idle afterwards", () => Task.Delay(length * 0.1));
        _report.RunSeconds = clock.Elapsed.TotalSeconds;
        _report.MbEach = _report.Phases[^1].Total.ProportionalMb / Math.Max(1, _report.Phases[^1].Nodes);
        _report.Status = Spread.Of(_statusMs);
        await CountVerdictsAsync();
        print($"{_report.RunSeconds:0} s with devices; status in all: {Describe(_report.Status)}");
        return _report;
    }

    private async Task MeasureAsync(string phase, Func<Task> run) =>
        _report.Phases.Add(await PhaseCost.MeasureAsync(rig, phase, run, print));

    private async Task AddDevicesAsync()
    {
        foreach (int node in rig.Living)
        {
            await rig.AddDeviceAsync(node);
        }

        await ScaleRig.WaitAsync(async () => (_report.Ready = await rig.CountReadyAsync()) == _report.Processes, everyMs: 1000);
    }

    /// <summary>The phase lasts until every survivor has reported the victims, and they are fenced.</summary>
    private async Task<Spread> FailAsync(string phase, int[] victims)
    {
        Spread death = Spread.Of([]);
        await MeasureAsync(phase, () => TimeStatusDuringAsync(FailAndFenceAsync()));
        print($"  down events: {Describe(death)}; {victims.Length * rig.Living.Count} were due");
        await CountVerdictsAsync();
        return death;

        async Task FailAndFenceAsync()
        {
            Array.ForEach(victims, victim => _failedAt[rig[victim].Name] = Stopwatch.GetTimestamp());
            death = await rig.FailAsync(victims);
            await ScaleRig.WaitAsync(
                async () => (await rig.AskAsync()).Nodes.Where(node => victims.Contains((int)node.Id))
                    .All(node => node.State == NodeState.Fenced),
                everyMs: 250);
        }
    }

    /// <summary>Runs <c>clusterctl status</c> on each living node in turn.</summary>
    private async Task TimeStatusDuringAsync(Task phase)
    {
        int first = _statusMs.Count;
        do
        {
            NodeDefinition node = rig[rig.Living[_statusMs.Count % rig.Living.Count]];
            long began = Stopwatch.GetTimestamp();
            if (await StatusFailureAsync(node) is { } failure)
            {
                _report.StatusFailures++;
                print($"status failed on {node.Name}: {failure}");
            }

            _statusMs.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            await phase.WaitAsync(s_statusPause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        while (!phase.IsCompleted);

        await phase;
        print($"status: {Describe(Spread.Of(_statusMs[first..]))}");
    }

    private static async Task<string?> StatusFailureAsync(NodeDefinition node)
    {
        try
        {
            // The exit code also depends on the cluster's health.
            ProcessResult result = await ProcessRunner.RunAsync(
                ProgramPaths.Clusterctl, ["--endpoint", $"unix:{node.ApiSocket}", "status"], TimeSpan.FromSeconds(30));
            return result.Output.Length > 0 ? null : result.Error.Trim();
        }
        catch (TimeoutException e)
        {
            return e.Message;
        }
    }

    private async Task CountVerdictsAsync()
    {
        (_report.FalseDowns, _report.FalseSuspicions) = (0, 0);
        foreach ((CloudEvent heard, long at) in rig.Events)
        {
            bool WasHealthy(string node) => at < _failedAt.GetValueOrDefault(node, long.MaxValue);
            _report.FalseSuspicions += heard.Data is NodeSuspectedData suspected && WasHealthy(suspected.Node) ? 1 : 0;
            if (heard.Data is NodeDownData down && WasHealthy(down.Node))
            {
                _report.FalseDowns++;
                print($"  {down.Node} was falsely declared down at {heard.Time:T}: {down.Reason}");
            }
        }

        ILookup<bool, NodeDocument> failed = (await rig.AskAsync()).Nodes.ToLookup(node => _failedAt.ContainsKey(node.Name));
        PowerSwitch PowerOf(NodeDocument node) => rig[(int)node.Id].Power;
        _report.Dead = _failedAt.Count;
        _report.Fenced = failed[true].Count(node => node.State == NodeState.Fenced && !PowerOf(node).IsOn);
        _report.HealthyLost = failed[false].Count(node => node.State != NodeState.Up || PowerOf(node).Done.Contains("off"));
        print($"  so far: {_report.Fenced} of {_report.Dead} dead nodes fenced, {_report.FalseDowns} false downs, "
            + $"{_report.FalseSuspicions} false suspicions, {_report.HealthyLost} healthy nodes lost");
    }

    private static string Describe(Spread times) => $"{times.Count} times, p50 {times.P50Ms:0} ms, worst {times.WorstMs:0} ms";
}
