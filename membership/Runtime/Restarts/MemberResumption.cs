using System.Collections.Concurrent;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;

namespace Cluster.Runtime.Restarts;

/// <summary>
/// Gives a restarted daemon the sessions of the former one, so that a client finds its memberships as after any broken
/// connection, and one whose process has ended is taken out of its groups.
/// </summary>
internal sealed class MemberResumption(IMemberHost host, MemberSessions sessions)
{
    // Members whose join was committed, but never answered by the former daemon.
    private readonly ConcurrentDictionary<MemberId, bool> _unanswered = new();
    private readonly TaskCompletionSource _done = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when groups may be joined again.</summary>
    public Task Done => _done.Task;

    /// <summary>A client has repeated its join, and its session has the member from now on.</summary>
    public void Adopt(MemberId member) => _unanswered.TryRemove(member, out _);

    /// <summary>Restores the sessions before it first waits, so it is to be called before any client is served.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        if (host.Lease.Current is not { IsResuming: true, Incarnation: var incarnation })
        {
            _done.SetResult();
            return;
        }

        IReadOnlyList<KeptMember> kept = host.Memberships.Members;
        Restore(kept, incarnation);
        await host.Lease.WaitUntilResumedAsync(stop).ConfigureAwait(false);
        List<Task> watches = [];
        if (host.Lease.Current.Incarnation == incarnation)
        {
            host.Memberships.Announce(incarnation, isAnnounced: false);

            // The list is complete: the state refuses a former daemon's join that comes after the resumption.
            foreach (UnprovenMember member in await host.UnprovenMembersAsync(incarnation, stop).ConfigureAwait(false))
            {
                if (member.IsKernelHeld)
                {
                    // Also one that the file lacks: its silence must count, or the group would wait for it for ever.
                    host.Report(new LocalMemberReport(member.Group, member.Member, "", Reports: true, [], []));
                }
                else if (kept.All(known => known.Member != member.Member.Value))
                {
                    _unanswered[member.Member] = true;
                    watches.Add(WatchAsync(member, incarnation, stop));
                }
            }
        }

        _done.SetResult();
        await Task.WhenAll(watches).ConfigureAwait(false);
    }

    private void Restore(IReadOnlyList<KeptMember> kept, Incarnation incarnation)
    {
        foreach (var client in kept.GroupBy(each => (each.Client, each.ProcessId, each.ProcessStart)))
        {
            var process = new ProcessIdentity(client.Key.ProcessId, client.Key.ProcessStart);
            List<MemberSession.Stay> stays = [];
            foreach (KeptMember member in client)
            {
                JoinGroup join = JoinGroup.Parser.ParseFrom(member.Join);
                var stay = MemberSession.Stay.Of(join, new MemberId(member.Member), incarnation);
                if (member.HasLeft)
                {
                    sessions.TakeOutLater(stay);
                    host.DeclareExit(stay.Member, process);
                }
                else
                {
                    stays.Add(stay);
                    host.Report(new LocalMemberReport(stay.Group, stay.Member, join.KeyFingerprint, join.Reports, [], [])
                    {
                        Kind = join.Kind,
                    });
                }
            }

            sessions.Restore(client.Key.Client, process, stays);
        }
    }

    private async Task WatchAsync(UnprovenMember member, Incarnation incarnation, CancellationToken stop)
    {
        while (_unanswered.ContainsKey(member.Member) && !member.Process.HasEnded())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), stop).ConfigureAwait(false);
        }

        if (_unanswered.TryRemove(member.Member, out _))
        {
            var stay = MemberSession.Stay.Of(new JoinGroup { Group = member.Group }, member.Member, incarnation);
            await sessions.TakeOutAsync(stay).ConfigureAwait(false);
        }
    }
}
