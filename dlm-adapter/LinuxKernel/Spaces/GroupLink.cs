using Cluster.Client;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>
/// Carries out one lock space's requests to its group, and posts their results and the group's changes as inputs. The core has
/// one join, adoption or leave under way at a time.
/// </summary>
internal sealed class GroupLink(string name, IMembershipClient client, Action<Input> post, ILogger logger, CancellationToken stop)
{
    private static readonly TimeSpan s_acknowledgeTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_acknowledgePause = TimeSpan.FromMilliseconds(200);

    private readonly Lock _gate = new();
    private volatile IGroupMembership? _membership;
    private ulong _newestGeneration;

    /// <summary>Joins or adopts, and follows the group until the membership ends.</summary>
    /// <returns>False if it was refused.</returns>
    public async Task<bool> FollowAsync(Task<GroupJoinOptions> options, bool adopts)
    {
        IGroupMembership membership;
        try
        {
            await ReleaseAsync().ConfigureAwait(false);
            GroupJoinOptions given = await options.ConfigureAwait(false);
            membership = await client.JoinGroupAsync(given with { Adopts = adopts }, stop).ConfigureAwait(false);
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            post(new Input.Refused(name, e.Message));
            return false;
        }

        _membership = membership;
        post(new Input.Joined(name, membership.Id));
        await foreach (GroupChange change in membership.Changes.ReadAllAsync(stop).ConfigureAwait(false))
        {
            // The rest of a membership that was left must not pass for changes of the next.
            lock (_gate)
            {
                if (_membership == membership)
                {
                    post(new Input.Changed(name, change));
                }
            }
        }

        return true;
    }

    /// <summary>The group waits for it, so it is repeated until it succeeds or is out of date.</summary>
    public async Task AcknowledgeAsync(Generation generation)
    {
        Volatile.Write(ref _newestGeneration, generation.Value);
        while (_membership is { } membership && Volatile.Read(ref _newestGeneration) == generation.Value)
        {
            using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
            deadline.CancelAfter(s_acknowledgeTimeout);
            try
            {
                await membership.AcknowledgeAsync(generation, deadline.Token).ConfigureAwait(false);
                return;
            }
            catch (Exception e) when (e is MembershipException or OperationCanceledException)
            {
                Log.AcknowledgeFailed(logger, name, generation.Value, e.Message);
            }

            await Task.Delay(s_acknowledgePause, stop).ConfigureAwait(false);
        }
    }

    /// <returns>False if it was refused.</returns>
    public async Task<bool> LeaveAsync(Task after, uint leaveValue)
    {
        bool hasLeft = true;
        await after.ConfigureAwait(false);
        try
        {
            await _membership!.LeaveAsync(leaveValue, stop).ConfigureAwait(false);
        }
        catch (MembershipException e)
        {
            Log.LeaveFailed(logger, name, e.Message);
            hasLeft = false;
        }

        await ReleaseAsync().ConfigureAwait(false);
        post(new Input.Left(name));
        return hasLeft;
    }

    public void Report(MemberReport report) => _membership?.Report(report);

    // Disposing a membership that the kernel holds never leaves the group.
    private async Task ReleaseAsync()
    {
        Volatile.Write(ref _newestGeneration, 0);
        if (_membership is { } membership)
        {
            lock (_gate)
            {
                _membership = null;
            }

            await membership.DisposeAsync().ConfigureAwait(false);
        }
    }
}
