using Cluster.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Answers a process which reports that it has stopped using the locks of sessions that it has lost.</summary>
internal sealed class HolderReleases(IMembershipClient membership, OpenSessions sessions, ILogger logger)
{
    /// <summary>Null when the process need not report again; else why it must.</summary>
    /// <param name="client">The sender, as the kernel names it: no process can release another.</param>
    /// <param name="request">What it reports.</param>
    /// <param name="own">The space in which this lockd is the named member; null if a former lockd was.</param>
    /// <param name="stop">Signalled when this lockd stops.</param>
    public async Task<string?> HandleAsync(ClientProcess client, ReleaseHolder request, ServedSpace? own, CancellationToken stop)
    {
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(HolderTickets.DaemonTimeout);
        try
        {
            return own is null
                ? await ReleaseFromFormerMemberAsync(client, request, deadline.Token).ConfigureAwait(false)
                : await CloseSessionsAsync(client, request, own, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
        {
            return e is MembershipException ? e.Message : "the release was not confirmed in time";
        }
    }

    private async Task<string?> ReleaseFromFormerMemberAsync(ClientProcess client, ReleaseHolder request, CancellationToken stop)
    {
        // The former lockd's count of sessions ended with it, so only the process knows whether this was its last.
        if (!request.IsLast)
        {
            return "other sessions of this process may still use locks of that member";
        }

        await membership.ReleaseHolderAsync(new MemberId(request.Member), client.Holder, stop).ConfigureAwait(false);
        Log.FormerHolderReleased(logger, client.Identity.Id, request.Member);
        return null;
    }

    private async Task<string?> CloseSessionsAsync(
        ClientProcess client, ReleaseHolder request, ServedSpace own, CancellationToken stop)
    {
        HashSet<ulong> numbers = [.. request.Sessions];
        Session[] named =
            [.. sessions.In(own.Host).Where(session => session.Client == client && numbers.Contains(session.Number))];
        foreach (Session session in named)
        {
            session.ClientReleased.TrySetResult();
        }

        await Task.WhenAll(named.Select(session => session.Closed.Task)).WaitAsync(stop).ConfigureAwait(false);
        return await own.Holders.WhenSettled(client.Holder).WaitAsync(stop).ConfigureAwait(false);
    }
}
