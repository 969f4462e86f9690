namespace Cluster.Fencing.Exec;

/// <summary>
/// Switches on: the agent's <c>on</c> for each supply, then its <c>status</c> until all are on. An order that failed in a
/// way that may pass is repeated, and so is one that was accepted and has no effect when half of the time is gone.
/// An order to unfence is neither repeated nor excused by the status: see <see cref="FenceAction.On"/>.
/// </summary>
internal sealed class OnAction(AgentRun run)
{
    private readonly Backoff _backoff = new();
    private int _repeats = run.Retries;

    private bool Unfences => run.Profile.Kind == FenceAgentKind.Fabric;

    public async Task<FenceResult> RunAsync()
    {
        if (!run.Metadata.Offers("on"))
        {
            return FenceResult.Failed(FenceFailure.Configuration, $"{run.Agent} has no action 'on'. Use another agent.");
        }

        await new ReservationCheck(run).BeforeOnAsync().ConfigureAwait(false);
        var half = run.Remaining / 2;
        var ordered = await OrderAsync().ConfigureAwait(false);
        if (Unfences && ordered.ExitCode != 0)
        {
            return run.Failed("on", ordered);
        }

        var lastRead = PowerState.Unknown;
        while (true)
        {
            var (power, failed) = await LookAsync().ConfigureAwait(false);
            var accepted = ordered.ExitCode == 0;
            if (power == PowerState.On)
            {
                var order = accepted
                    ? $"{run.Agent} was ordered to switch {run.Target} on and" : $"{run.Explain("on", ordered)} Yet it";
                return FenceResult.Done(PowerState.On, $"{order} then reported it on.");
            }

            lastRead = power == PowerState.Unknown ? lastRead : power;
            var timeIsUp = run.Remaining <= _backoff.Pause;

            // An order that failed is not waited for. One that was accepted may need its time, whatever the agent thinks.
            if (!accepted && (timeIsUp || _repeats == 0 || !AnswerReader.MayPass(ordered)))
            {
                return run.Failed("on", ordered) with { Power = lastRead };
            }

            if (timeIsUp)
            {
                return failed is null || lastRead != PowerState.Unknown ? Unchanged(lastRead)
                    : failed with { Detail = $"{failed.Detail} Before that it accepted the order to switch {run.Target} on." };
            }

            await run.PauseAsync(_backoff.Next()).ConfigureAwait(false);
            if (!Unfences && _repeats > 0 && (!accepted || (run.Remaining < half && power != PowerState.Unknown)))
            {
                _repeats--;
                var again = await OrderAsync().ConfigureAwait(false);

                // A repetition that the deadline cut off tells less than the order that was accepted and changed nothing.
                ordered = accepted && again.TimedOut ? ordered : again;
            }
        }
    }

    private async Task<AgentAnswer> OrderAsync() => AgentAnswer.Worst(await run.OrderAsync("on").ConfigureAwait(false));

    // Being on takes all supplies here, though one of them is enough for the target to run.
    private async Task<(PowerState Power, FenceResult? Failed)> LookAsync()
    {
        foreach (var plug in run.PlugsOrDevice())
        {
            if (await run.PowerAsync(plug).ConfigureAwait(false) is { Power: not PowerState.On } other)
            {
                return other;
            }
        }

        return (PowerState.On, null);
    }

    private FenceResult Unchanged(PowerState power) => FenceResult.Failed(
        FenceFailure.TimedOut,
        $"{run.Agent} accepted the order to switch {run.Target} on, but still reported it "
        + $"{power.ToString().ToLowerInvariant()} when time ran out. Switch it on by hand and check the device.",
        power);
}
