using Cluster.Api.Cli.Output;
using Cluster.Client;
using Cluster.Consensus;
using LateMember = Cluster.Membership.Protocol.LateMember;
using ServiceNames = Cluster.Membership.ServiceNames;

namespace Cluster.Api.Supervision;

/// <summary>
/// This supervisor's membership in the supervisors' group. It shows the node's consent and whether the supervisor works, and
/// brings it the daemons' questions. It holds nothing, so a supervisor that hangs is only expelled.
/// </summary>
internal sealed class Presence(IMembershipClient cluster, Func<string, string> answer, TextWriter log)
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);
    private static readonly MemberReport s_well = new([], []);

    private volatile IGroupMembership? _group;
    private volatile bool _mayJoin;
    private volatile bool _mayStay;
    private MonotonicTime _reportAt = MonotonicTime.DistantPast;

    /// <summary>Called by the supervisor's loop, so that the health reports end when that loop hangs.</summary>
    public void Follow(bool mayJoin, bool mayStay, MonotonicTime now)
    {
        _mayStay = mayStay;
        _mayJoin = mayJoin;
        if (now >= _reportAt && _group is { } group)
        {
            _reportAt = now + s_second;
            group.Report(s_well);
        }
    }

    public async Task RunAsync(CancellationToken stop)
    {
        string? lastProblem = null;
        while (true)
        {
            try
            {
                await (_mayJoin ? TakePartAsync(stop) : Task.Delay(s_pause, stop)).ConfigureAwait(false);
            }
            catch (MembershipException error)
            {
                if (error.Message != lastProblem)
                {
                    lastProblem = error.Message;
                    log.WriteLine(Words.Safe($"This node takes no services: {lastProblem}"));
                }

                await Task.Delay(s_second, stop).ConfigureAwait(false);
            }
        }
    }

    private async Task TakePartAsync(CancellationToken stop)
    {
        var options = new GroupJoinOptions(ServiceNames.SupervisorGroup, "supervisor")
        {
            Kind = ServiceNames.SupervisorKind,
            RequiresKind = true,
            ReportsHealth = true,
            LateMember = LateMember.Expel,
            Inspect = answer,
        };
        await using IGroupMembership group = await cluster.JoinGroupAsync(options, stop).ConfigureAwait(false);
        log.WriteLine("This node takes services");
        _group = group;
        try
        {
            Task<bool> changed = group.Changes.WaitToReadAsync(stop).AsTask();
            while (_mayStay)
            {
                if (await Task.WhenAny(changed, Task.Delay(s_second, stop)).ConfigureAwait(false) != changed)
                {
                    stop.ThrowIfCancellationRequested();
                    continue;
                }

                if (!await changed.ConfigureAwait(false) || !await TakeChangesAsync(group, stop).ConfigureAwait(false))
                {
                    return;
                }

                changed = group.Changes.WaitToReadAsync(stop).AsTask();
            }
        }
        finally
        {
            _group = null;
        }
    }

    /// <returns>False once the membership has ended.</returns>
    private static async Task<bool> TakeChangesAsync(IGroupMembership group, CancellationToken stop)
    {
        while (group.Changes.TryRead(out GroupChange? change))
        {
            if (change is GroupChange.Ended)
            {
                return false;
            }

            if (change is GroupChange.Started started)
            {
                await group.AcknowledgeAsync(started.Generation, stop).ConfigureAwait(false);
            }
        }

        return true;
    }
}
