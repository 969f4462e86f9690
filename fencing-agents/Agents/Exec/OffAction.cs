namespace Cluster.Fencing.Exec;

/// <summary>
/// Switches off: the agent's <c>off</c> for each supply, then its <c>status</c> until all are off. Evidence needs both. A status
/// never overrules a failed order: some agents read "off" long before their order is complete, or check more in it.
/// </summary>
internal sealed class OffAction(AgentRun run)
{
    private readonly Backoff _backoff = new();
    private int _repeats = run.Retries;

    // Whether an order may have acted and then failed.
    private bool _inDoubt;
    private bool _hasActed;

    public async Task<FenceResult> RunAsync()
    {
        if (run.Remaining <= AgentTiming.Delay(run.Profile)
            && AgentTiming.Complaint(run.Profile, run.PlugsOrDevice().Count, run.Remaining) is { } complaint)
        {
            return FenceResult.Failed(FenceFailure.Configuration, complaint);
        }

        var reservation = new ReservationCheck(run);
        if (await reservation.BeforeOffAsync().ConfigureAwait(false) is { } unreserved)
        {
            return unreserved;
        }

        var half = (run.Remaining - AgentTiming.Delay(run.Profile)) / 2;
        var ordered = await OrderAsync().ConfigureAwait(false);
        var lastRead = PowerState.Unknown;
        while (true)
        {
            if (ordered.WasKilled)
            {
                return Failed(ordered, lastRead);
            }

            var seen = await run.StatusAsync().ConfigureAwait(false);
            var accepted = ordered.ExitCode == 0;
            if (accepted && seen.Power == PowerState.Off)
            {
                return await reservation.AfterOffAsync(ordered).ConfigureAwait(false) is { } noCut
                    ? noCut with { IsOffUnfinished = _inDoubt }
                    : Reached(ordered);
            }

            lastRead = seen.Succeeded ? seen.Power : lastRead;
            var timeIsUp = run.Remaining <= _backoff.Pause;
            if (!accepted && (timeIsUp || !MayRepeat(ordered, seen)))
            {
                return Failed(ordered, lastRead);
            }

            if (timeIsUp)
            {
                var unread =
                    seen with { Detail = $"{seen.Detail} Before that it accepted the order to switch {run.Target} off." };
                return (lastRead == PowerState.Unknown ? unread : StillOn()) with { IsOffUnfinished = _inDoubt };
            }

            await run.PauseAsync(_backoff.Next()).ConfigureAwait(false);
            if (!accepted || (_repeats > 0 && run.Remaining < half && seen.Succeeded))
            {
                _repeats--;
                ordered = await OrderAsync().ConfigureAwait(false);

                // A repetition that the deadline cut off tells less than the order that was accepted and changed nothing.
                if (accepted && ordered.TimedOut)
                {
                    return StillOn() with { IsOffUnfinished = true };
                }
            }
        }
    }

    private async Task<AgentAnswer> OrderAsync()
    {
        var answer = AgentAnswer.Worst(await run.OrderAsync("off").ConfigureAwait(false));
        _inDoubt |= AnswerReader.IsUnfinished(answer);
        _hasActed |= answer.ExitCode == 0 && !AnswerReader.SaysAlreadyOff(answer);
        return answer;
    }

    // After an order that may have acted, another one would accept "already off". It is given only while every supply reads on.
    private bool MayRepeat(AgentAnswer ordered, FenceResult seen) =>
        _repeats > 0
        && AnswerReader.MayPass(ordered)
        && AnswerReader.Failure(ordered) != FenceFailure.StillOn
        && (!_inDoubt || seen is { Power: PowerState.On, HasSupplyOff: false });

    private FenceResult Reached(AgentAnswer ordered)
    {
        if (_inDoubt && AnswerReader.SaysAlreadyOff(ordered))
        {
            var detail = $"{run.Agent} failed to switch {run.Target} off and then found it already off, which proves nothing. "
                + "Check the node, and confirm by hand that it is stopped.";
            return FenceResult.Failed(FenceFailure.Device, detail) with { IsOffUnfinished = true };
        }

        if (run.Profile.Kind == FenceAgentKind.Power && ResumeGuard.MayResume(run.Profile.AlreadyOff) && !_hasActed)
        {
            // The machine may have been suspended since it read on, for example during the agent's delay.
            return ResumeGuard.Refusal(run.Target);
        }

        var order = $"{run.Agent} was ordered to switch {run.Target} off and then reported it";
        return run.Profile.Kind == FenceAgentKind.Fabric
            ? FenceResult.FabricCut($"{order} cut off.")
            : FenceResult.ObservedOff($"{order} off.");
    }

    private FenceResult Failed(AgentAnswer ordered, PowerState lastRead)
    {
        var failed = run.Failed("off", ordered);
        return failed with
        {
            Power = lastRead == PowerState.On ? PowerState.On : PowerState.Unknown,
            IsOffUnfinished = _inDoubt,
            Detail = failed.Detail
                + (ordered.TimedOut ? " If the device needs more time, raise its --off-timeout." : "")
                + (lastRead == PowerState.Off ? " Its status reads off, which does not count after a failed order." : ""),
        };
    }

    private FenceResult StillOn() => FenceResult.Failed(
        FenceFailure.StillOn,
        $"{run.Agent} accepted the order to switch {run.Target} off, but still reported it on when time ran out. "
        + "Switch it off by hand and check the device.",
        PowerState.On);
}
