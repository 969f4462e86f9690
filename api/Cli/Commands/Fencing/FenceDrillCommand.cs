using System.CommandLine;
using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Fencing;

/// <summary><c>clusterctl fence NODE --drill</c>: starts a fencing drill and follows it to its end.</summary>
internal sealed class FenceDrillCommand(CliConsole console)
{
    private const int DefaultBootSeconds = 900;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(200);

    /// <summary>How much longer than the boot timeout the daemon may be away: it can be on the node that reboots.</summary>
    private static readonly TimeSpan s_silenceMargin = TimeSpan.FromMinutes(2);

    public Option<bool> Drill { get; } = new("--drill")
    {
        Description = "Prove a fencing level: drain the node, reboot it through that level, and check that only it went down. "
            + "Exits with 1 if the drill fails.",
    };

    public Option<int?> Level { get; } = new("--level")
    {
        Description = "With --drill: the level to prove. Default: the node's first.",
        HelpName = "N",
    };

    public DurationOption DrainTimeout { get; } = new("--drain-timeout")
    {
        Description = "With --drill: how long lock managers may take to leave the node. Default: 120.",
        IsWhole = true,
    };

    public DurationOption BootTimeout { get; } = new("--boot-timeout")
    {
        Description = "With --drill: how long the node may take to rejoin. Default: 900.",
        IsWhole = true,
    };

    /// <summary>Whether a drill is asked for.</summary>
    /// <param name="result">The command line.</param>
    /// <param name="others">The options of <c>fence</c> that make no sense in a drill.</param>
    /// <exception cref="CliException">Options of a drill and of plain fencing are mixed.</exception>
    public bool IsAsked(ParseResult result, params Option[] others)
    {
        bool isDrill = result.GetValue(Drill);
        Option[] wrong = isDrill ? others : [Level, DrainTimeout, BootTimeout];
        return Array.Find(wrong, option => result.GetResult(option) is { Implicit: false }) is not { } given ? isDrill
            : throw new CliException(
                ExitCode.Usage,
                isDrill ? $"Option '{given.Name}' can't be used with --drill. Omit it; --dry-run tries a drill."
                    : $"Option '{given.Name}' needs --drill. Add that, or leave the option out.");
    }

    public FenceDrillRequest Request(ParseResult result) => new()
    {
        Level = result.GetValue(Level),
        DrainTimeoutSeconds = (int?)result.GetValue(DrainTimeout),
        BootTimeoutSeconds = (int?)result.GetValue(BootTimeout),
    };

    public async Task<int> RunAsync(
        ApiClient api, string path, FenceDrillRequest request, string key, bool json, CancellationToken cancellation)
    {
        (FenceDrillDocument drill, string text) = await api.PostAsync(
            $"{path}/fence-drill",
            request,
            ApiJson.Default.FenceDrillRequest,
            ApiJson.Default.FenceDrillDocument,
            key,
            cancellation).ConfigureAwait(false);
        console.Error.WriteLine($"Drill {drill.Id} of {drill.Node}, level {drill.Level}:");
        TimeSpan boot = TimeSpan.FromSeconds(request.BootTimeoutSeconds ?? DefaultBootSeconds);
        Stopwatch idle = Stopwatch.StartNew();
        for (int shown = 0; ;)
        {
            for (; shown < drill.Steps.Count; shown++)
            {
                console.Error.WriteLine($"  {Words.Safe(drill.Steps[shown].Text)}");
                idle.Restart();
            }

            if (drill.State != FenceDrillState.Running)
            {
                console.Out.WriteLine(json ? text : Verdict(drill));
                return drill.State == FenceDrillState.Passed ? ExitCode.Ok : ExitCode.Refused;
            }

            if (idle.Elapsed > boot)
            {
                await ThrowIfStuckAsync(api, drill, cancellation).ConfigureAwait(false);
                idle.Restart();
            }

            (drill, text) = await ReadAsync(api, drill, boot + s_silenceMargin, cancellation).ConfigureAwait(false);
        }
    }

    /// <summary>Even the timeout of a drill needs a commit.</summary>
    private static async Task ThrowIfStuckAsync(ApiClient api, FenceDrillDocument drill, CancellationToken cancellation)
    {
        (ClusterDocument cluster, _) =
            await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        if (cluster.Attention.FirstOrDefault(item => item.Cause is AttentionCauses.NoQuorum or AttentionCauses.CommitsStopped)
            is { } cause)
        {
            throw new CliException(
                ExitCode.Refused,
                $"Drill {drill.Id} waits, because {cause.Problem}. If {drill.Node} is off, switch it on; see clusterctl status.");
        }
    }

    private static string Verdict(FenceDrillDocument drill) => drill.State == FenceDrillState.Passed
        ? $"{drill.Node}: level {drill.Level} is proven (evidence: {Words.Of(drill.Evidence)})"
        : $"{drill.Node}: the drill failed while {Words.Of(drill.Phase)}\n"
            + $"  cause: {Words.Safe(drill.Cause ?? "")}\n  remedy: {Words.Safe(drill.Remedy ?? "")}\n"
            + $"  If the drain stopped lockd and {drill.Node} has not rebooted, start it there again.";

    /// <summary>Rides out a daemon that reboots, and one that has not yet replayed its log up to the drill.</summary>
    private async Task<(FenceDrillDocument, string)> ReadAsync(
        ApiClient api, FenceDrillDocument drill, TimeSpan maxSilence, CancellationToken cancellation)
    {
        long deadline = Environment.TickCount64 + (long)maxSilence.TotalMilliseconds;
        string elsewhere = $"The drill continues; follow it on any other node: clusterctl readiness {drill.Node}";
        for (bool isFirst = true; Environment.TickCount64 < deadline; isFirst = false)
        {
            await Task.Delay(s_poll, cancellation).ConfigureAwait(false);
            try
            {
                return await api.GetAsync(drill.Url, ApiJson.Default.FenceDrillDocument, cancellation).ConfigureAwait(false);
            }
            catch (CliException error) when (error.Code is ExitCode.Unreachable or ExitCode.Refused)
            {
                if (isFirst)
                {
                    string why = error.Code == ExitCode.Unreachable ? $"{api.Endpoint.Text} does not answer." : error.Message;
                    console.Error.WriteLine($"  {Words.Safe(why)} Trying again. {elsewhere}");
                }
            }
        }

        throw new CliException(ExitCode.Unreachable, $"{api.Endpoint.Text} no longer reports on drill {drill.Id}. {elsewhere}");
    }
}
