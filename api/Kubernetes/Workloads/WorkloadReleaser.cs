using System.Collections.Concurrent;
using Cluster.Fencing.Http;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>Tries the releases that are owed as soon as they are committed, and again until they are recorded as done.</summary>
internal sealed class WorkloadReleaser(WorkloadContext context)
{
    private static readonly TimeSpan s_retry = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_dutyPoll = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentDictionary<ulong, string> _delays = new();
    private readonly ConcurrentDictionary<ulong, string> _failures = new();
    private readonly Dictionary<OperationId, Task> _tries = [];

    public async Task RunAsync(CancellationToken cancellation)
    {
        await context.RepeatAsync(RoundAsync, cancellation).ConfigureAwait(false);
        await Task.WhenAll(_tries.Values).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RoundAsync(CancellationToken cancellation)
    {
        foreach ((OperationId operation, Task ended) in _tries.Where(each => each.Value.IsCompleted).ToArray())
        {
            _tries.Remove(operation);
            await ended.ConfigureAwait(false);
        }

        Task applied = context.Runtime.NextApplied;
        (ReleaseDuty duty, bool isAnyOwed) = await ReadAsync(cancellation).ConfigureAwait(false);
        foreach (OwedRelease owed in duty.Owed.Where(each => !_tries.ContainsKey(each.Operation)))
        {
            _tries[owed.Operation] = TryAndPauseAsync(owed, cancellation);
        }

        if (!isAnyOwed)
        {
            _delays.Clear();
            _failures.Clear();
        }

        // A try can end, and the duty can pass to this node, without a log entry.
        await applied.WaitAsync(isAnyOwed ? s_dutyPoll : Timeout.InfiniteTimeSpan, cancellation)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task TryAndPauseAsync(OwedRelease owed, CancellationToken cancellation)
    {
        if (!await TryAsync(owed, cancellation).ConfigureAwait(false))
        {
            await Task.Delay(owed.IsTainted ? 4 * s_retry : s_retry, cancellation).ConfigureAwait(false);
        }
    }

    private Task<(ReleaseDuty Duty, bool IsAnyOwed)> ReadAsync(CancellationToken cancellation) => context.Runtime.ReadAsync(
        (node, now) => (node.ReleaseDutyAt(now), node.State.Releases.Any(each => each.Release!.IsOwed)), cancellation);

    private async Task<bool> TryAsync(OwedRelease owed, CancellationToken cancellation)
    {
        List<Task> reports = [];
        (ReleaseStepKind Step, string Detail) end;
        try
        {
            KubeApi api = context.Begin(cancellation);
            string name = await context.FindNodeAsync(api, owed.NodeName).ConfigureAwait(false);
            string? earlierBoot = context.Boots.Of(owed.NodeName);
            ReleaseAttempt attempt =
                new(api, ReadOwedAsync, context.Contact, (step, detail) => reports.Add(ReportAsync(step, detail)));
            end = await attempt.RunAsync(name, earlierBoot).ConfigureAwait(false);
            if (end.Step == ReleaseStepKind.Delayed && !owed.IsTainted
                && _failures.TryGetValue(owed.Operation.Value, out string? failure))
            {
                // Each failure begins the kubelet's time to report again, and that wait must not hide its cause.
                end.Detail += $". Before that: {failure}";
            }

            (ReleaseDuty duty, _) = await ReadAsync(cancellation).ConfigureAwait(false);
            if (!duty.IsMine && end.Step == ReleaseStepKind.Refused)
            {
                // A refusal is final, and the node on duty may have seen the boot that this one has missed.
                end.Step = ReleaseStepKind.Delayed;
            }
        }
        catch (HttpFailure error)
        {
            context.Contact.Failed();
            _failures[owed.Operation.Value] = error.Message;
            end = (ReleaseStepKind.Delayed, error.Message);
        }

        await Task.WhenAll(reports).ConfigureAwait(false);
        if (end.Step != ReleaseStepKind.Delayed)
        {
            return await ReportAsync(end.Step, end.Detail).ConfigureAwait(false);
        }

        // One node reports delays, and none once another has finished the release.
        (ReleaseDuty after, _) = await ReadAsync(cancellation).ConfigureAwait(false);
        if (after.IsMine
            && after.Owed.Any(each => each.Operation == owed.Operation)
            && _delays.GetValueOrDefault(owed.Operation.Value) != end.Detail
            && await ReportAsync(end.Step, end.Detail).ConfigureAwait(false))
        {
            _delays[owed.Operation.Value] = end.Detail;
        }

        return false;

        async Task<OwedRelease?> ReadOwedAsync() => (await ReadAsync(cancellation).ConfigureAwait(false))
            .Duty.Owed.FirstOrDefault(each => each.Operation == owed.Operation);

        Task<bool> ReportAsync(ReleaseStepKind step, string detail) =>
            context.ReportAsync(owed.Operation.Value, owed.NodeName, step, detail, cancellation);
    }
}
