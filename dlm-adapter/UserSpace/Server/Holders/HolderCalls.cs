using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Locks.Hosting;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Sends the calls about one lock space's holders to the daemon, which carries them out in the order of sending.
/// </summary>
internal sealed class HolderCalls(string space, IMembershipClient membership, ILogger logger)
{
    /// <summary>How long the daemon may take to answer.</summary>
    public static readonly TimeSpan DaemonTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan EndDelay = TimeSpan.FromMilliseconds(200);

    // Marks a guard for the daemon (HolderProcess.Linger).
    private static readonly TimeSpan GuardLinger = TimeSpan.FromDays(49);

    /// <summary>Sends a call before it returns. The result is null, or why the call has failed.</summary>
    /// <param name="call">The call.</param>
    /// <param name="group">The newest member. Of an earlier one, holders can only be released.</param>
    /// <param name="ended">Signalled when that member has ended.</param>
    public async Task<string?> SendAsync(SuccessionEffect.Call call, IGroupMembership? group, CancellationToken ended)
    {
        HolderProcess holder = ToHolder(call.Name);
        if (call.Kind == HolderCall.Release)
        {
            return await AskAsync(
                call, "release", token => membership.ReleaseHolderAsync(call.Name.Member, holder, token), CancellationToken.None)
                .ConfigureAwait(false);
        }

        if (group?.Id != call.Name.Member || (call.Kind == HolderCall.EndEviction && ended.IsCancellationRequested))
        {
            return $"member {call.Name.Member.Value} has ended";
        }

        Task<string?> asked = call.Kind switch
        {
            HolderCall.Evict => AskAsync(call, "evict", token => group.EvictHolderAsync(holder, token), CancellationToken.None),
            HolderCall.NameMark => AskAsync(
                call, null, token => ((IIdleMarking)group).MarkIdleAsync(holder, ((MappedMark)call.Mark!).Mark, token), ended),
            _ => AskAsync(call, "register", token => group.AddHolderAsync(holder, token), ended),
        };
        string? problem = await asked.ConfigureAwait(false);
        if (problem is not null && call.Kind == HolderCall.Register)
        {
            // The usual cause is the end of the member, which arrives by another path. Clients should see that instead.
            await Task.Delay(EndDelay, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return problem;
    }

    private static HolderProcess ToHolder(Registration name) => new(name.Process.Id, name.Process.StartTicks)
    {
        Linger = name.IsGuard ? GuardLinger : ClientProcess.LingerOf(name.Process.Id),
        HeirStartTicks = name.Process.HeirStartTicks,
        Origin = name.Process.Origin,
    };

    // Without a verb a failure is not logged: an older daemon refuses every mark.
    private async Task<string?> AskAsync(
        SuccessionEffect.Call call, string? verb, Func<CancellationToken, Task> ask, CancellationToken cancellation)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(DaemonTimeout);
        try
        {
            await ask(deadline.Token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e)
        {
            string problem = e is OperationCanceledException ? "clusterd did not answer; check that it runs" : e.Message;
            if (verb is not null && !call.IsRepeat && !cancellation.IsCancellationRequested)
            {
                Log.HolderCallFailed(logger, verb, call.Name.Process.Id, space, problem);
            }

            return problem;
        }
    }
}
