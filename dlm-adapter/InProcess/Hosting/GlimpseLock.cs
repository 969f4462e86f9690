using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Mastering;
using Cluster.Threading;

namespace Cluster.Locks.Hosting;

/// <summary>
/// The lock under which one glimpse is made. In NL and expedited, it neither waits for a holder nor sends one a notice; finding
/// the master, also after a failure, is the same work as for any lock.
/// </summary>
internal sealed class GlimpseLock : HostedLock
{
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>See <see cref="ILockSpace.GlimpseAsync"/>.</summary>
    public static async Task<LockGlimpse> GlimpseAsync(
        LockSpaceHost host, ResourceName resource, TimeSpan timeout, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        MonotonicTime deadline = host.Now + timeout;
        GlimpseLock own = new();
        InquiryResult result = new(0, InquiryEnd.TimedOut);
        try
        {
            host.Request(own, resource, LockMode.NL, LockFlags.Expedite, default);
            await own._answered.Task.Within(Lanes.Callers, timeout, cancellation).On(Lanes.Callers);
            result = await host.Inquiries.InquireAsync(own, InquiryTopic.Writers, deadline - host.Now)
                .Within(Lanes.Callers, null, cancellation).On(Lanes.Callers);
        }
        catch (TimeoutException)
        {
            // Reported below, like a master that granted the lock and then fell silent.
        }
        finally
        {
            host.Release(own);
        }

        return result.Report is { } report ? ToGlimpse(host, report) : throw Failure(host, resource, timeout, result.End);
    }

    protected internal override void OnGranted(LockGrant held) => _answered.TrySetResult();

    protected internal override void OnFailed(LockFailure failure, string text, LockGrant? held) => _answered.TrySetResult();

    protected internal override void OnBlocking(LockMode mode)
    {
        // NL blocks no request.
    }

    protected internal override void OnLost(string reason) => _answered.TrySetResult();

    private static LockGlimpse ToGlimpse(LockSpaceHost host, MasterReport report) => new(
        report.Value.Memory,
        report.IsValueValid,
        [
            .. report.Writers.Select(writer => new GlimpsedWriter(
                (GlimpseOutcome)(writer.Answer.Outcome - WriterOutcome.Answered),
                host.Inquiries.NodeOf(writer.Id.Owner),
                writer.Token,
                writer.Range ?? LockRange.Whole,
                writer.Answer.Value.Memory,
                writer.Answer.IsValueValid)),
        ],
        report.HasMoreWriters);

    private static Exception Failure(LockSpaceHost host, ResourceName resource, TimeSpan timeout, InquiryEnd end)
    {
        if (host.Loss.IsLost)
        {
            return host.Loss.ToException(host.Name);
        }

        string waits = host.GetStatus().WaitsFor is { Length: > 0 } cause ? $"; the lock space waits for {cause}" : "";
        return end == InquiryEnd.MasterTooOld
            ? new NotSupportedException(
                $"cannot glimpse '{resource}': its master does not answer glimpses; "
                + $"upgrade {host.Inquiries.DescribeLacking(Abilities.Glimpses)}")
            : new LockTimeoutException($"cannot glimpse '{resource}': its master did not answer within {timeout}{waits}");
    }
}
