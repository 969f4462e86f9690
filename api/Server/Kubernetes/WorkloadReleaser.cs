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

    public Task RunAsync(CancellationToken cancellation) => context.RepeatAsync(RoundAsync, cancellation);

    private async Task RoundAsync(CancellationToken cancellation)
    {
        Task applied = context.Runtime.NextApplied;
        (ReleaseDuty duty, bool isAnyOwed) = await ReadAsync(cancellation).ConfigureAwait(false);
        if (!isAnyOwed)
        {
            _delays.Clear();
            await applied.WaitAsync(cancellation).ConfigureAwait(false);
        }
        else if (!duty.IsMine)
        {
            // The duty can pass to this node without a log entry.
            await Task.Delay(s_dutyPoll, cancellation).ConfigureAwait(false);
        }
        else if (Array.Exists(
            await Task.WhenAll(duty.Owed.Select(owed => TryAsync(owed, cancellation))).ConfigureAwait(false), isDone => !isDone))
        {
            await Task.Delay(s_retry, cancellation).ConfigureAwait(false);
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

            // Read again within the deadline, which thereby bounds the age of what the attempt acts on.
            (ReleaseDuty duty, _) = await ReadAsync(cancellation).ConfigureAwait(false);
            if (duty.Owed.FirstOrDefault(each => each.Operation == owed.Operation) is not { } current)
            {
                return true;
            }

            ReleaseAttempt attempt = new(api, current, context.Contact, (step, detail) => reports.Add(ReportAsync(step, detail)));
            end = await attempt.RunAsync(name).ConfigureAwait(false);
        }
        catch (HttpFailure error)
        {
            context.Contact.Failed();
            end = (ReleaseStepKind.Delayed, error.Message);
        }

        await Task.WhenAll(reports).ConfigureAwait(false);
        if (end.Step != ReleaseStepKind.Delayed)
        {
            return await ReportAsync(end.Step, end.Detail).ConfigureAwait(false);
        }

        if (_delays.GetValueOrDefault(owed.Operation.Value) != end.Detail
            && await ReportAsync(end.Step, end.Detail).ConfigureAwait(false))
        {
            _delays[owed.Operation.Value] = end.Detail;
        }

        return false;

        Task<bool> ReportAsync(ReleaseStepKind step, string detail) =>
            context.ReportAsync(owed.Operation.Value, owed.NodeName, step, detail, cancellation);
    }
}
