using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Answers a process which reports that it has stopped using the locks of sessions that it has lost.</summary>
internal sealed class HolderReleases(IMembershipClient membership, OpenSessions sessions, GrantKeeper grants, ILogger logger)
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
            string? problem = await CloseSessionsAsync(client, request, own, deadline.Token).ConfigureAwait(false);
            return problem is null && own is null && request is not { Member: 0, Key: not 0 }
                ? await ReleaseFromFormerMemberAsync(client, request, deadline.Token).ConfigureAwait(false)
                : problem;
        }
        catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
        {
            return e is MembershipException ? e.Message : "the release was not confirmed in time";
        }
    }

    private async Task<string?> ReleaseFromFormerMemberAsync(ClientProcess client, ReleaseHolder request, CancellationToken stop)
    {
        // Without a record of the former lockd's sessions, only the process knows whether this was its last.
        if (!request.IsLast)
        {
            return request is { Member: not 0, Sessions.Count: > 0 } && grants.Knows(new MemberId(request.Member))
                ? null
                : "other sessions of this process may still use locks of that member";
        }

        if (grants.ProtectsUncounted(new MemberId(request.Member), client.Holder))
        {
            return null; // The keeper releases it when those sessions are restored or have ended.
        }

        await membership.ReleaseHolderAsync(new MemberId(request.Member), client.Holder, stop).ConfigureAwait(false);
        Log.FormerHolderReleased(logger, client.Identity.Id, request.Member);
        return null;
    }

    private async Task<string?> CloseSessionsAsync(
        ClientProcess client, ReleaseHolder request, ServedSpace? own, CancellationToken stop)
    {
        HashSet<ulong> numbers = [.. request.Sessions];
        grants.EndUnplaced(each => SpaceRecord.IdentityOf(each.Process) == client.Identity && IsNamed(each.Name, each.Key));
        Session[] named = Array.FindAll(sessions.All(), session => session.Client == client
            ? IsNamed(session.Name, session.Key) || (session.NameInDoubt is { } former && IsNamed(former, session.Key))
            : request is { Member: 0, Key: 0 } && session.IsInDoubt
                && session.Heir == client.Identity && session.Process.HasEnded());
        foreach (Session session in named)
        {
            session.ClientReleased.TrySetResult();
        }

        await Task.WhenAll(named.Select(session => session.Closed.Task)).WaitAsync(stop).ConfigureAwait(false);
        return (own?.Holders ?? named.FirstOrDefault()?.Holders) is { } holders
            ? await holders.WhenSettled(named.FirstOrDefault()?.Holder ?? client.Holder).WaitAsync(stop).ConfigureAwait(false)
            : null;

        bool IsNamed(SessionName name, ulong key) => (key != 0 && key == request.Key)
            || (name.Member.Value == request.Member
                && (numbers.Contains(name.Number) || (request.IsLast && own is null && key == 0)));
    }
}
