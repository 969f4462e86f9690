using System.Collections.Concurrent;
using System.ComponentModel;
using Cluster.Api.Cli.Output;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>Carries out one action of a service at a time. An action, and what it starts, outlives the supervisor.</summary>
/// <param name="programs">What to run.</param>
/// <param name="folder">For each service's record and output. Only its owner may read it.</param>
/// <param name="log">Gets the output of starts, stops and failed checks.</param>
internal sealed class ResourceRunner(ResourcePrograms programs, string folder, TextWriter log)
{
    public const string ReasonPrefix = "ocf-exit-reason:";

    private const int MaxLoggedLines = 20;
    private const string Unkillable = "an earlier action has timed out, and its processes can't be killed";

    /// <summary>
    /// Holds the program back until its process is recorded, and gives it a file for its output: a pipe would kill it, or the
    /// daemon that it starts, when the supervisor exits. The shell reads only this text; arguments and variables pass untouched.
    /// </summary>
    private const string Gate = "read -r _ && exec \"$@\" </dev/null >>\"$0\" 2>&1";

    private static readonly string[] s_unloaded =
        ["LoadState=not-found", "LoadState=masked", "LoadState=bad-setting", "LoadState=error"];

    private static readonly FileLimit s_output = new("an action's output", 4 << 20);
    private static readonly TimeSpan s_moment = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_resetTimeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<string, Dictionary<string, string>> _lastSecrets = new();
    private readonly ConcurrentDictionary<string, bool> _degraded = new();
    private readonly PendingUnits _pending = new();
    private readonly RestartingUnits _restarting = new();
    private readonly KernelCheck _kernel = new(programs, log);
    private readonly MountGuard _mounts = new(programs, folder);

    static ResourceRunner() => Libc.RestoreSigpipeForChildren();

    /// <summary>A program's output without its secrets.</summary>
    public static string[] LinesOf(string text, Dictionary<string, string> secrets)
    {
        foreach (string secret in secrets.Values.OrderByDescending(value => value.Length))
        {
            text = text.Replace(secret, "***", StringComparison.Ordinal);
        }

        return [.. text.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(Words.Safe)];
    }

    /// <summary>Every failure, also of the supervisor's own files, is a result.</summary>
    public async Task<ResourceResult> RunAsync(ResourceOrder order)
    {
        var record = new ActionRecord(Path.Combine(folder, $"{order.Service}.action"));

        // For checks, and for a stop beside a killed action. They can start nothing, so once killed they hold nothing up.
        var harmless = new ActionRecord(Path.Combine(folder, $"{order.Service}.harmless"));
        bool isStop = order.Action == ResourceAction.Stop;
        try
        {
            await harmless.SettleAsync(TimeSpan.Zero).ConfigureAwait(false);
            harmless.End();
            bool isSettled = await record.SettleAsync(isStop ? s_moment : null).ConfigureAwait(false);
            if (!isSettled && !isStop)
            {
                return new(ResourceOutcome.TimedOut, Unkillable);
            }

            string[] command = programs.CommandOf(order);
            if (!File.Exists(command[0]))
            {
                bool isAway = isSettled && order.Action != ResourceAction.Start
                    && await _kernel.IsOnReleasedDiskAsync(order, command[0]).ConfigureAwait(false);
                return isAway
                    ? new ResourceResult(isStop ? ResourceOutcome.Success : ResourceOutcome.NotRunning)
                    : new ResourceResult(ResourceOutcome.Unusable, $"{command[0]} is not installed", WasCalled: false);
            }

            MonotonicTime deadline = BootTime.Now + ResourcePrograms.TimeoutOf(order);
            bool isHarmless = !isSettled || order.Action is ResourceAction.Probe or ResourceAction.Check;
            if (isStop)
            {
                KernelCheck.PrepareStop(order.Resource);
            }
            else if (order is { Action: ResourceAction.Start, Resource.Unit: { } unit })
            {
                // Earlier failures may have used up the unit's start limit. The service has its own limits.
                await programs.OutputOfAsync(command[0], ["reset-failed", "--", unit], s_resetTimeout).ConfigureAwait(false);
            }

            Dictionary<string, string> secrets = SecretsOf(order, out bool areLost);
            ResourceResult result = await _mounts
                .RunAsync(order, _kernel, () => CallAsync(order, command, secrets, isHarmless ? harmless : record))
                .ConfigureAwait(false);
            if (!isSettled && result.Outcome is ResourceOutcome.Success or ResourceOutcome.Unusable)
            {
                // A start may take effect after this stop, so only a stop that begins after its end counts.
                return await record.SettleAsync(s_moment).ConfigureAwait(false)
                    ? await RunAsync(order).ConfigureAwait(false)
                    : new ResourceResult(ResourceOutcome.Failed, Unkillable);
            }

            if (isStop && result.Outcome == ResourceOutcome.Success)
            {
                await _kernel.ClearAsync(order, deadline - BootTime.Now).ConfigureAwait(false);
            }

            // A failed probe may be excused by the absence of an earlier resource, and on a standby it may show no copy.
            bool seemsStopped = result.Outcome is ResourceOutcome.NotRunning or ResourceOutcome.Unusable
                || (result.Outcome == ResourceOutcome.Failed && order.Earlier.Count > 0)
                || ((order.IsLook || order.IsStandby || order.IsAdded) && result.Outcome != ResourceOutcome.Success);
            return order.Action == ResourceAction.Probe && seemsStopped && result.Leftover is null
                ? result with
                {
                    Leftover = await _kernel.FindAsync(order).ConfigureAwait(false),
                    IsMissing = result.IsMissing || (order.IsStandby && (areLost || _kernel.LacksDisk(order))),
                }
                : result;
        }
        catch (FenceConfigurationException error)
        {
            return new(ResourceOutcome.Unusable, error.Message, WasCalled: false);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or Win32Exception)
        {
            return new(ResourceOutcome.Failed, error.Message, WasCalled: false);
        }
    }

    /// <summary>
    /// A pending unit passes its check, so that it holds up no move, and is taken over, so that a long start is not killed. Any
    /// other probe must wait for the outcome.
    /// </summary>
    private async Task<ResourceResult> CallAsync(
        ResourceOrder order, string[] command, Dictionary<string, string> secrets, ActionRecord record)
    {
        while (true)
        {
            ResourceResult? result = await CallOnceAsync(order, command, secrets, record).ConfigureAwait(false);
            if (result is not null || order.Action == ResourceAction.Check || order.IsTakeover)
            {
                return result ?? new ResourceResult(ResourceOutcome.Success) { IsUnsteady = true };
            }

            await Task.Delay(s_moment).ConfigureAwait(false);
        }
    }

    /// <returns>Null for a pending unit.</returns>
    private async Task<ResourceResult?> CallOnceAsync(
        ResourceOrder order, string[] command, Dictionary<string, string> secrets, ActionRecord record)
    {
        // A daemon may go on appending to the file of its start, so each action empties that. The other actions, whose output
        // is read for its meaning, have a file of their own.
        string ofStarts = Path.Combine(folder, $"{order.Service}.start");
        string output = order.Action == ResourceAction.Start ? ofStarts : Path.Combine(folder, $"{order.Service}.output");
        await File.WriteAllTextAsync(ofStarts, "").ConfigureAwait(false);
        await File.WriteAllTextAsync(output, "").ConfigureAwait(false);
        TimeSpan timeout = ResourcePrograms.TimeoutOf(order);
        using ChildProcess child =
            ChildProcess.StartIsolated("/bin/sh", ["-c", Gate, output, .. command], programs.VariablesOf(order, secrets));
        try
        {
            record.Begin(child.Id, BootTime.Now + timeout);
        }
        catch
        {
            child.Kill();
            throw;
        }

        await child.FeedAsync("\n"u8.ToArray(), CancellationToken.None).ConfigureAwait(false);
        bool hasExited = await ExitsInRunningTimeAsync(child, timeout).ConfigureAwait(false);
        if (hasExited)
        {
            record.End();
        }
        else
        {
            record.Kill(child.Id);
            child.Kill();
        }

        string[] lines = LinesOf(TextOf(output), secrets);
        if (_restarting.Take(order, lines, BootTime.Now) is { } loop)
        {
            return new ResourceResult(ResourceOutcome.Failed, loop);
        }

        if (_pending.IsPending(order, lines, BootTime.Now))
        {
            return null;
        }

        string name = $"{order.Service}.{order.Resource.Name}";
        bool isDegraded = hasExited && order.Resource.Agent is not null && child.ExitCode == ResourcePrograms.Degraded;
        if (isDegraded && !_degraded.GetValueOrDefault(name))
        {
            await log.WriteLineAsync($"{name}: runs, but is degraded. {lines.LastOrDefault()}".TrimEnd()).ConfigureAwait(false);
        }

        _degraded[name] = isDegraded;
        ResourceOutcome outcome = hasExited ? ResourcePrograms.OutcomeOf(order, child.ExitCode, lines) : ResourceOutcome.TimedOut;
        if (order.Action is ResourceAction.Start or ResourceAction.Stop
            || outcome is not (ResourceOutcome.Success or ResourceOutcome.NotRunning))
        {
            foreach (string line in lines.TakeLast(MaxLoggedLines))
            {
                await log.WriteLineAsync($"{name}: {line}").ConfigureAwait(false);
            }
        }

        string? reason = Array.FindLast(lines, line => line.StartsWith(ReasonPrefix, StringComparison.Ordinal));
        string otherwise = !hasExited || child.ExitCode == 0 || outcome == ResourceOutcome.NotRunning ? ""
            : $"exit code {child.ExitCode}{(lines.Length == 0 ? "" : $", {lines[^1]}")}";
        return new ResourceResult(outcome, reason?[ReasonPrefix.Length..] ?? otherwise)
        {
            IsDegraded = isDegraded,
            IsUnsteady = _restarting.HasJustRestarted(order),
            IsMissing = order.Resource.Unit is not null && lines.Intersect(s_unloaded).Any(),
        };
    }

    private static async Task<bool> ExitsInRunningTimeAsync(ChildProcess child, TimeSpan timeout)
    {
        using var over = new CancellationTokenSource();
        Task<bool> exits = child.ExitsWithinAsync(Timeout.InfiniteTimeSpan, over.Token);
        await Task.WhenAny(exits, RunningTime.DelayAsync(timeout, TimeProvider.System, over.Token)).ConfigureAwait(false);
        await over.CancelAsync().ConfigureAwait(false);
        return await exits.ConfigureAwait(false);
    }

    /// <summary>
    /// A secret's file that was lost after the start must not fail the stop, and so get the node fenced. No agent is called
    /// without its secrets: pgsql would then report a running database as stopped.
    /// </summary>
    private Dictionary<string, string> SecretsOf(ResourceOrder order, out bool areLost)
    {
        areLost = false;
        string key = $"{order.Service}.{order.Resource.Name}";
        try
        {
            return _lastSecrets[key] = programs.SecretsOf(order.Resource);
        }
        catch (FenceConfigurationException) when (order.Action != ResourceAction.Start && _lastSecrets.ContainsKey(key))
        {
            areLost = true;
            return _lastSecrets[key];
        }
    }

    private static string TextOf(string path)
    {
        try
        {
            return BoundedFile.ReadText(path, s_output);
        }
        catch (IOException)
        {
            // Output that is too long, or no text, does not make an action fail.
            return "";
        }
    }
}
