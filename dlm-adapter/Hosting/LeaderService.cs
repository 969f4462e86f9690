using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks;

/// <summary>
/// A hosted service whose work runs in one process of the cluster at a time. The next leader is elected only when this one's
/// <see cref="LeadAsync"/> has returned, its process has ended, or its node is fenced. After each term, and after a failure, it
/// campaigns again. It fails only if the lock space itself has ended, which <see cref="ClusterLocks"/> never does.
/// </summary>
/// <param name="locks">The lock space.</param>
/// <param name="election">The name of the <see cref="Election"/>, the same in all processes.</param>
/// <param name="logger">Where terms and failures are logged.</param>
public abstract partial class LeaderService(ILockSpace locks, string election, ILogger logger) : BackgroundService
{
    private readonly Election _election = new(locks, election);

    /// <summary>What <see cref="Election.GetLeaderAsync"/> shows while this process leads; by default its host.</summary>
    protected virtual string Value => Environment.MachineName;

    /// <summary>The wait before the next campaign. One second by default.</summary>
    protected virtual TimeSpan Pause => TimeSpan.FromSeconds(1);

    /// <summary>Does the leader's work. Returning or throwing ends the term.</summary>
    /// <param name="token">The term's fencing token.</param>
    /// <param name="ending">Signalled when the leadership is lost, the node is drained, or the host stops.</param>
    protected abstract Task LeadAsync(FencingToken token, CancellationToken ending);

    /// <inheritdoc/>
    protected sealed override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        string? lastFailure = null;
        while (!stoppingToken.IsCancellationRequested)
        {
            if (locks.LostReason is { } reason)
            {
                throw new LockLostException($"can't campaign for '{election}', because the lock space has ended: {reason}");
            }

            using var withdrawn = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, locks.LeaveRequested);
            try
            {
                withdrawn.Token.ThrowIfCancellationRequested();
                Leadership term = await _election.CampaignAsync(Value, withdrawn.Token).ConfigureAwait(false);
                await using (term.ConfigureAwait(false))
                {
                    lastFailure = null;
                    await ServeAsync(term, stoppingToken).ConfigureAwait(false);
                }
            }
            catch (OperationCanceledException) when (withdrawn.IsCancellationRequested)
            {
                // The host stops, or the node is drained.
            }
            catch (Exception e) when (locks.LostReason is null && e is not (ArgumentException or ObjectDisposedException))
            {
                if (e.Message != lastFailure)
                {
                    LogCampaignFailed(election, lastFailure = e.Message);
                }
            }

            await Task.Delay(Pause, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ServeAsync(Leadership term, CancellationToken stopping)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(stopping, term.Lost, locks.LeaveRequested);
        if (ending.IsCancellationRequested)
        {
            return;
        }

        LogLeading(election, term.Token.Value);
        try
        {
            await LeadAsync(term.Token, ending.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (ending.IsCancellationRequested)
        {
            // The work has stopped as it was asked to.
        }
        catch (Exception e)
        {
            LogWorkFailed(e, election);
        }

        LogResigning(election, term.Lost.IsCancellationRequested);
    }

    [LoggerMessage(EventId = 4611, Level = LogLevel.Information, Message = "Leading {Election} with token {Token}")]
    private partial void LogLeading(string election, ulong token);

    [LoggerMessage(EventId = 4612, Level = LogLevel.Information, Message = "Resigning from {Election} (lost: {IsLost})")]
    private partial void LogResigning(string election, bool isLost);

    [LoggerMessage(EventId = 4613, Level = LogLevel.Warning, Message = "Can't campaign for {Election}, and retries: {Reason}")]
    private partial void LogCampaignFailed(string election, string reason);

    [LoggerMessage(EventId = 4614, Level = LogLevel.Error, Message = "The work of the leader of {Election} has failed")]
    private partial void LogWorkFailed(Exception exception, string election);
}
