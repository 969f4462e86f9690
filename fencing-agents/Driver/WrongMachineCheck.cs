using System.Diagnostics;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Before devices act: whether each is its target's. What the last probe found counts, but one that found another machine is repeated, because somebody may have put it right since;
/// and a path that was not probed yet is, where machines can be told apart at all, before anything is switched off. Addresses may have been exchanged since that probe: what is
/// known goes along with the attempt, and agents whose devices say what they belong to look once more, in the session in which they act.
/// </summary>
internal sealed class WrongMachineCheck(PathProber paths, Func<string, string, KnownPath?> reportedWrong)
{
    private static readonly TimeSpan s_longest = TimeSpan.FromSeconds(2);

    /// <summary>Looks at every device of an attempt.</summary>
    /// <returns>The attempt with the time that is left; and why it must not begin, or null.</returns>
    public async Task<(FenceAttempt Left, FenceResult? Wrong)> RunAsync(FenceAttempt attempt, IReadOnlyList<string> devices, CancellationToken cancellation)
    {
        long started = Stopwatch.GetTimestamp();
        FenceResult?[] lists = await Task.WhenAll(
            devices.Select(device => paths.RequireListAsync(device, attempt.Target, attempt.Deadline / 2, cancellation)))
            .ConfigureAwait(false);
        if (Array.Find(lists, failure => failure is not null) is { } unlisted)
        {
            return (attempt, unlisted);
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        TimeSpan quarter = attempt.Deadline / 4;
        limit.CancelAfter(quarter < s_longest ? quarter : s_longest);
        PathFinding?[] findings = await Task.WhenAll(devices.Select(device => LookAsync(attempt, device, limit.Token))).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        if (Array.Find(findings, finding => finding?.Probe.Failure == FenceFailure.WrongTarget) is { } wrong)
        {
            return (attempt, FenceResult.Failed(FenceFailure.WrongTarget, $"{wrong.Path.Device}: {wrong.Probe.Detail} No command was sent to it, nor to the other devices of level {attempt.Level}."));
        }

        TimeSpan left = attempt.Deadline - Stopwatch.GetElapsedTime(started);
        Dictionary<string, KnownMachine> machines = devices.Distinct(StringComparer.Ordinal).ToDictionary(device => device, device => paths.MachineOf(device, attempt.Target), StringComparer.Ordinal);
        return (attempt with { Deadline = left > TimeSpan.Zero ? left : TimeSpan.FromTicks(1), Machines = machines }, null);
    }

    private async Task<PathFinding?> LookAsync(FenceAttempt attempt, string device, CancellationToken limit)
    {
        PathFinding? known = paths.FindingOf(device, attempt.Target);
        if (known is not ({ IsSound: true, Probe.Identity: ProbeVerdict.Good } or { Probe.Failure: FenceFailure.WrongTarget })
            && reportedWrong(device, attempt.Target) is { } report)
        {
            FenceProbe probe = ProbeRun.Failed(FenceFailure.WrongTarget, report.Detail);
            known = new PathFinding(new(device, report.DeviceVersion, attempt.Target), probe, IsSound: false, default, default);
        }

        if (known is null ? attempt.Action != FenceAction.Off || !paths.KnowsMachines : known.Probe.Failure != FenceFailure.WrongTarget)
        {
            return known;
        }

        try
        {
            return await paths.ProbeAsync(device, attempt.Target, waits: false, limit).ConfigureAwait(false) ?? known;
        }
        catch (OperationCanceledException)
        {
            // Nothing new was learned in time; the devices get what is left.
            return known;
        }
    }
}
