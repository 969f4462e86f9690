using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Cluster.Locks;

/// <summary>Healthy while the lock space grants, degraded while it waits, failed in a drain or without an answer.</summary>
internal sealed class ClusterLocksHealthCheck(ILockSpace space) : IHealthCheck
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(s_timeout);
        HealthStatus failed = context.Registration.FailureStatus;
        string name = $"lock space '{space.Name}'";
        try
        {
            return await space.GetStatusAsync(deadline.Token).ConfigureAwait(false) switch
            {
                { State: Contract.LockSpaceState.Ended } => new(failed, $"{name} has ended: {space.LostReason}"),
                _ when space.LeaveRequested.IsCancellationRequested => new(failed, $"{name} is closing: this node is drained"),
                { LeaseHeld: false } => HealthCheckResult.Degraded($"{name} grants nothing: this node holds no lease"),
                { State: Contract.LockSpaceState.Granting } => HealthCheckResult.Healthy($"{name} grants"),
                var status => HealthCheckResult.Degraded($"{name} waits for {status.WaitsFor}"),
            };
        }
        catch (Exception e) when (e is LockdConnectException or LockLostException)
        {
            return new HealthCheckResult(failed, e.Message);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return new HealthCheckResult(failed, $"{name} did not answer within {s_timeout.TotalSeconds} s; is lockd running?");
        }
    }
}
