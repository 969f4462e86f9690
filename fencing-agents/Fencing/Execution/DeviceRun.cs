using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>One action at one device whose gate was entered: its tries, its deadline, and an agent that obeys neither.</summary>
internal static class DeviceRun
{
    // How long after its deadline an agent may take to end by itself before it is cancelled.
    private static readonly TimeSpan s_grace = TimeSpan.FromMilliseconds(250);

    /// <summary>How long an action waits for the end of a probe that it interrupts.</summary>
    public static readonly TimeSpan ProbeGrace = TimeSpan.FromMilliseconds(200);

    // With less than this left another try would only be cut off.
    private static readonly TimeSpan s_leastTry = TimeSpan.FromMilliseconds(20);

    /// <summary>Runs the action and leaves gate and device when the agent has ended, however late.</summary>
    public static async Task<FenceResult> ExecuteAsync(ConfiguredDevice device, FenceRequest request, CancellationToken cancellation)
    {
        // From here on the running action owns the gate: it stays shut while the agent is still at work, even if the caller left.
        var running = Task.Run(
            async () =>
            {
                try
                {
                    return await TriesAsync(device, request, cancellation).ConfigureAwait(false);
                }
                finally
                {
                    device.Gate.Leave();
                    device.Done();
                }
            },
            CancellationToken.None);
        try
        {
            return await running.WaitAsync(request.Deadline + (2 * s_grace), cancellation).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return Interrupted(
                device,
                request,
                FenceFailure.TimedOut,
                $"The agent '{device.Device.Agent}' ran past its deadline and ignored the cancellation; the outcome is unknown.");
        }
    }

    private static FenceResult Interrupted(ConfiguredDevice device, FenceRequest request, FenceFailure failure, string detail) =>
        FenceResult.Failed(failure, detail) with
        {
            IsOffUnfinished = request.Action == FenceAction.Off && device.Description is { OffMustFinish: true },
        };

    private static async Task<FenceResult> TriesAsync(ConfiguredDevice device, FenceRequest request, CancellationToken cancellation)
    {
        // An "on" that failed may yet let the target in. That must be told, so that no cut begins before it (S3): the outcome of another try would hide it.
        var tries = request.Action == FenceAction.On ? 1 : device.Device.Tries;
        var started = Stopwatch.GetTimestamp();

        // An off that is cut short at its share could not be tried again, so such an agent gets all the time at once.
        var undivided = request.Action == FenceAction.Off && device.Description is { OffMustFinish: true } or { OffTime: not null };
        for (var left = tries; ; left--)
        {
            // Each try gets its share of what is left, so that the first one can't use it all up.
            var remaining = request.Deadline - Stopwatch.GetElapsedTime(started);
            var result = await GuardedAsync(device, request with { Deadline = left > 1 && !undivided ? remaining / left : remaining }, cancellation).ConfigureAwait(false);
            if (result.Succeeded || result.IsOffUnfinished || left <= 1 || !MayHelp(result.Failure) || request.Deadline - Stopwatch.GetElapsedTime(started) < s_leastTry)
            {
                return left < tries ? result with { Detail = $"{result.Detail} (try {tries - left + 1} of {tries})" } : result;
            }
        }
    }

    // Repeating a wrong password locks accounts; a missing right, a wrong configuration or a wrong machine stays what it is; a person is asked once.
    private static bool MayHelp(FenceFailure failure) =>
        AttemptOutcome.IsInDoubt(failure) || failure is FenceFailure.Unreachable or FenceFailure.Device or FenceFailure.StillOn or FenceFailure.None;

    private static async Task<FenceResult> GuardedAsync(ConfiguredDevice device, FenceRequest request, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(request.Deadline + s_grace);
        try
        {
            var rule = device.Description is { Kind: FenceAgentKind.Power } about ? about.AlreadyOff : AlreadyOff.Trust;
            return await ResumeGuard.ExecuteAsync(device, request, rule, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            return Interrupted(device, request, FenceFailure.TimedOut, "The agent was cancelled past its deadline; the outcome is unknown.");
        }
        catch (FenceConfigurationException error)
        {
            return FenceResult.Failed(FenceFailure.Configuration, error.Message);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            // A plug-in may come from anybody: its fault must become a failed attempt, not the end of the service. The message
            // is left out because nobody vouches for what a stranger's exception quotes.
            return Interrupted(
                device,
                request,
                FenceFailure.PlugInFault,
                $"The agent '{device.Device.Agent}' failed with an unexpected {error.GetType().Name}. Report it to its author.");
        }
    }
}
