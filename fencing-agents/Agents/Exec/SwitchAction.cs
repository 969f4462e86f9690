namespace Cluster.Fencing.Exec;

/// <summary>
/// Off or on: the agent's action for each supply of the target, then its status until that is so for all of them. An order that
/// failed in a way that may pass is repeated, and so is one that was accepted and has no effect when half of the time is gone.
/// An order to let a target in is neither repeated nor excused by the status: see <see cref="FenceAction.On"/>.
/// </summary>
internal sealed class SwitchAction(AgentRun run, PowerState wanted)
{
    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(1);

    // What the action may not use up, so that there is time left to look.
    private static readonly TimeSpan LongestReserve = TimeSpan.FromSeconds(5);

    private readonly string _action = wanted == PowerState.Off ? "off" : "on";
    private int _repeats = run.Retries;

    private bool LetsIn => wanted == PowerState.On && run.Metadata.IsFabric;

    public async Task<FenceResult> RunAsync()
    {
        if (!run.Metadata.Offers(_action))
        {
            return FenceResult.Failed(FenceFailure.Configuration, $"{run.Agent} has no action '{_action}'. Use another agent.");
        }

        if (wanted == PowerState.Off && run.RefusedForMissingAsOff() is { } refused)
        {
            return refused;
        }

        var half = run.Remaining / 2;
        var ordered = await OrderAsync().ConfigureAwait(false);
        if (LetsIn && ordered.ExitCode != 0)
        {
            return run.Failed(_action, ordered);
        }

        var lastRead = PowerState.Unknown;
        for (var pause = FirstPause; ; pause = pause * 2 < LongestPause ? pause * 2 : LongestPause)
        {
            var (reached, power, failed) = await LookAsync().ConfigureAwait(false);
            if (reached)
            {
                return Reached(ordered);
            }

            lastRead = power == PowerState.Unknown ? lastRead : power;
            var accepted = ordered.ExitCode == 0;
            var timeIsUp = run.Remaining <= pause;

            // An order that failed is not waited for. One that was accepted may need its time, whatever the agent thinks.
            if (!accepted && (timeIsUp || _repeats == 0 || !MayPass(ordered)))
            {
                return run.Failed(_action, ordered) with { Power = lastRead };
            }

            if (timeIsUp)
            {
                return failed is null || lastRead != PowerState.Unknown ? Unchanged(lastRead) : failed;
            }

            await run.PauseAsync(pause).ConfigureAwait(false);
            if (!LetsIn && _repeats > 0 && (!accepted || (run.Remaining < half && power != PowerState.Unknown)))
            {
                _repeats--;
                var again = await OrderAsync().ConfigureAwait(false);

                // A repetition that the deadline cut off tells less than the order that was accepted and changed nothing.
                ordered = accepted && again.TimedOut ? ordered : again;
            }
        }
    }

    /// <summary>Orders every supply, also after one failed; the answer is the first failure, or the last success.</summary>
    private async Task<AgentAnswer> OrderAsync()
    {
        var quarter = run.Remaining / 4;
        var reserve = quarter < LongestReserve ? quarter : LongestReserve;
        AgentAnswer? together = null;
        var toGo = Math.Max(1, run.Plugs.Count);
        foreach (var plug in run.PlugsOrDevice())
        {
            var share = (run.Remaining - reserve) / toGo--;
            var answer = await run.CallAsync(_action, plug, share).ConfigureAwait(false);
            together = together is null or { ExitCode: 0 } ? answer : together;
        }

        return together!;
    }

    // Being on takes all supplies here, though one of them is enough for the target to run.
    private async Task<(bool Reached, PowerState Power, FenceResult? Failed)> LookAsync()
    {
        if (wanted == PowerState.Off)
        {
            var (together, failed) = await run.PowerAsync().ConfigureAwait(false);
            return (together == PowerState.Off, together, failed);
        }

        foreach (var plug in run.PlugsOrDevice())
        {
            var (power, failed) = await run.PowerAsync(plug).ConfigureAwait(false);
            if (power != PowerState.On)
            {
                return (false, power, failed);
            }
        }

        return (true, PowerState.On, null);
    }

    // Wrong credentials tried again and again lock accounts, and what is not configured does not configure itself.
    private static bool MayPass(AgentAnswer answer) => AnswerReader.Failure(answer)
        is not (FenceFailure.Authentication or FenceFailure.Privilege or FenceFailure.Configuration);

    private FenceResult Reached(AgentAnswer ordered)
    {
        var order = ordered.ExitCode == 0
            ? $"{run.Agent} was ordered to switch {run.Target} {_action}"
            : $"{run.Explain(_action, ordered)} Yet it";
        if (wanted == PowerState.On)
        {
            return FenceResult.Done(PowerState.On, $"{order} and then reported it on.");
        }

        return run.Metadata.IsFabric
            ? FenceResult.FabricCut($"{order} and then reported it cut off.")
            : FenceResult.ObservedOff($"{order} and then reported it off.");
    }

    private FenceResult Unchanged(PowerState power) => FenceResult.Failed(
        wanted == PowerState.Off ? FenceFailure.StillOn : FenceFailure.TimedOut,
        $"{run.Agent} accepted the order to switch {run.Target} {_action}, but still reported it "
        + $"{power.ToString().ToLowerInvariant()} when time ran out. Switch it {_action} by hand and check the device.",
        power);
}
