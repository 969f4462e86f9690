using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Carries out a <see cref="HolderReport"/>, which names no lock space.</summary>
internal sealed class HolderReleases(IMembershipClient membership, OpenSessions sessions, Successions successions, ILogger logger)
{
    /// <summary>Null when the process need not report again; else why it must.</summary>
    /// <param name="client">The sender, as the kernel names it: no process can release another.</param>
    /// <param name="request">What it reports.</param>
    /// <param name="own">The space in which this lockd is the named member; null if a former lockd was.</param>
    /// <param name="stop">Signalled when this lockd stops.</param>
    public async Task<string?> HandleAsync(ClientProcess client, ReleaseHolder request, ServedSpace? own, CancellationToken stop)
    {
        HolderReport report = new(SpaceRecord.ToRecorded(client.Holder), new MemberId(request.Member))
        {
            Sessions = request.Sessions.ToHashSet(),
            Key = request.Key,
            IsLast = request.IsLast,
            IsOnOwnMember = own is not null,
        };
        using CancellationTokenSource deadline = CancellationTokenSource.CreateLinkedTokenSource(stop);
        deadline.CancelAfter(HolderCalls.DaemonTimeout);
        try
        {
            return await CloseSessionsAsync(client, report, own, deadline.Token).ConfigureAwait(false)
                ?? await ConcludeAsync(client, report, deadline.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
        {
            return e is MembershipException ? e.Message : "the release was not confirmed in time";
        }
    }

    private async Task<string?> ConcludeAsync(ClientProcess client, HolderReport report, CancellationToken stop)
    {
        ReportVerdict verdict = successions.Judge(report);
        if (verdict == ReportVerdict.Release)
        {
            await membership.ReleaseHolderAsync(report.Member, client.Holder, stop).ConfigureAwait(false);
            Log.FormerHolderReleased(logger, client.Identity.Id, report.Member.Value);
        }

        return verdict == ReportVerdict.Repeat ? "other sessions of this process may still use locks of that member" : null;
    }

    private async Task<string?> CloseSessionsAsync(
        ClientProcess client, HolderReport report, ServedSpace? own, CancellationToken stop)
    {
        successions.Report(report);
        Session[] named = Array.FindAll(sessions.All(), session => session.Client == client
            ? report.Names(session.Name, session.Key) || (session.NameInDoubt is { } former && report.Names(former, session.Key))
            : report is { Member.Value: 0, Key: 0 } && session.IsInDoubt
                && session.Heir == client.Identity && session.Process.HasEnded());
        foreach (Session session in named)
        {
            session.ClientReleased.TrySetResult();
        }

        await Task.WhenAll(named.Select(session => session.Closed.Task)).WaitAsync(stop).ConfigureAwait(false);
        return (own?.Holders ?? named.FirstOrDefault()?.Holders) is { } holders
            ? await holders.WhenSettled(named.FirstOrDefault()?.Holder ?? client.Holder).WaitAsync(stop).ConfigureAwait(false)
            : null;
    }
}
