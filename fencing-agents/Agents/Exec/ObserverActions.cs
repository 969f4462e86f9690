using System.Globalization;

namespace Cluster.Fencing.Exec;

/// <summary>
/// The actions of agents that switch nothing and only observe. The <c>off</c> of fence_kdump waits for a message from the
/// target's crash kernel, and that of a veto agent tests whether its level may go on.
/// </summary>
internal static class ObserverActions
{
    // Enough to show that the targets answer, and short enough for a probe.
    private static readonly KeyValuePair<string, string>[] ShortPing =
        [new("delay", "0"), new("ping_count", "2"), new("ping_good_count", "1"), new("ping_interval", "1")];

    /// <summary>
    /// Carries out an action. <c>on</c> does nothing: a crash kernel reboots by itself when the dump is written.
    /// </summary>
    public static Task<FenceResult> RunAsync(AgentRun run, FenceAction action) => action switch
    {
        FenceAction.Off when run.Profile.Kind == FenceAgentKind.Veto => VetoAsync(run, []),
        FenceAction.Off => WaitForCrashKernelAsync(run),
        _ => Task.FromResult(Idle(run)),
    };

    /// <summary>
    /// Tests what can be tested at once. The <c>monitor</c> of fence_kdump is not used: it looks at this
    /// machine's kernel, not the target's.
    /// </summary>
    public static Task<FenceResult> ProbeAsync(AgentRun run) =>
        run.Profile is { Kind: FenceAgentKind.Veto, IsKnown: true } && run.Metadata.Find("ping_count") is not null
            ? VetoAsync(run, ShortPing)
            : Task.FromResult(Idle(run));

    private static FenceResult Idle(AgentRun run) =>
        FenceResult.Done(PowerState.Unknown, $"{run.Agent} neither reads nor switches the power of {run.Target}.");

    private static async Task<FenceResult> VetoAsync(AgentRun run, KeyValuePair<string, string>[] overrides)
    {
        var answer = await run.CallAsync("off", run.PlugsOrDevice()[0], run.Remaining, overrides).ConfigureAwait(false);
        return answer.ExitCode == 0
            ? FenceResult.Done(PowerState.Unknown, $"{run.Agent} agrees that this node may fence {run.Target}.")
            : FenceResult.Failed(FenceFailure.Device, $"{run.Agent} vetoes fencing from this node. {run.Explain("off", answer)}");
    }

    private static async Task<FenceResult> WaitForCrashKernelAsync(AgentRun run)
    {
        // The agent is to give up by itself before it would be killed. A message from any of the target's addresses counts.
        var configured = run.Profile.Settings.Seconds("timeout", AgentTiming.CrashKernelWait);
        var seconds = Math.Max(1, Math.Min(configured, Math.Floor(run.Remaining.TotalSeconds - 0.25)))
            .ToString("0", CultureInfo.InvariantCulture);
        var addresses = string.Join(',', run.Plugs);
        var answer = await run.CallAsync("off", addresses, run.Remaining, [new("timeout", seconds)]).ConfigureAwait(false);
        if (answer.ExitCode == 0)
        {
            return FenceResult.SelfFenced($"{run.Agent} received a message from the crash kernel of {run.Target}.");
        }

        return FenceResult.Failed(
            FenceFailure.Device,
            $"{run.Agent} received no message from a crash kernel at {addresses} within {seconds} s. "
            + $"{run.Explain("off", answer)}");
    }
}
