using System.Collections.Concurrent;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;

namespace Cluster.Runtime.Processes;

/// <summary>
/// Ends the processes of hung members. It counts its own rounds and reads no clock, so a pause of the machine counts as one
/// second (L5). Nor does time without a lease count: no successor could join, and a lock server's clients would lose their locks.
/// </summary>
internal sealed class HangWatch(
    NodeRuntime runtime,
    ProcessEnder ender,
    Func<MemberId, CancellationToken, Task<bool>> answers,
    Func<MemberId, ProcessIdentity?> processOf) : IDisposable
{
    /// <summary>Until then the node's loop is not woken to ask about a member.</summary>
    private const int QuietRounds = 3;

    /// <summary>A client in no group counts as hung as soon as a member would.</summary>
    private const int ClientQuietRounds = 5;

    private readonly ConcurrentDictionary<MemberSession, Lapse> _clients = new();
    private readonly ConcurrentDictionary<MemberId, Lapse> _members = new();
    private readonly PeriodicTimer _timer = new(Timeout.InfiniteTimeSpan);
    private readonly Lock _gate = new();
    private bool _mayBegin = true;

    private bool HasLease => BootTime.Now < runtime.LeaseDeadline && !runtime.Lease.Current.IsResuming;

    /// <summary>Starts the rounds, once. A node that has never had a client is not woken for them.</summary>
    public void Begin()
    {
        lock (_gate)
        {
            if (_mayBegin)
            {
                _mayBegin = false;
                _timer.Period = TimeSpan.FromSeconds(1);
            }
        }
    }

    /// <summary>Starts the count again that applies while the client is in no group.</summary>
    public void Heard(MemberSession session)
    {
        Begin();
        _clients[session] = new Lapse("");
    }

    /// <summary>Starts the member's count again.</summary>
    public void Heard(LocalMemberReport report)
    {
        Begin();
        if (report.Reports)
        {
            _members[report.Member] = new Lapse(report.Group);
        }
        else
        {
            _members.TryRemove(report.Member, out _);
        }
    }

    /// <summary>Runs until it is disposed, or the node has stopped.</summary>
    public async Task RunAsync()
    {
        while (await _timer.WaitForNextTickAsync().ConfigureAwait(false))
        {
            ender.Tick();
            JudgeClients();
            foreach ((MemberId member, Lapse lapse) in _members)
            {
                if (++lapse.Rounds > QuietRounds && HasLease)
                {
                    await JudgeAsync(member, lapse).ConfigureAwait(false);
                }
            }
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _mayBegin = false;
            _timer.Dispose();
        }
    }

    private void End(MemberId member, ProcessIdentity process, bool asksFirst)
    {
        if (!ender.End(member, process, "was hung", asksFirst) && !asksFirst)
        {
            ender.Mark(member, process);
        }
    }

    private void JudgeClients()
    {
        foreach ((MemberSession session, Lapse lapse) in _clients)
        {
            if (!session.IsAttached)
            {
                _clients.TryRemove(session, out _);
            }
            else if (HasLease && session.Stays().Count == 0 && ++lapse.Rounds > ClientQuietRounds
                && !ProcessFacts.IsBusy(session.Process) && ++lapse.IdleSeconds >= HungMember.OwnProgramSeconds)
            {
                End(MemberId.None, session.Process, asksFirst: false);
            }
        }
    }

    private async Task JudgeAsync(MemberId member, Lapse lapse)
    {
        if (await runtime.ReadAsync<HungMember?>(Find, CancellationToken.None).ConfigureAwait(false) is not { } hung)
        {
            return;
        }

        ProcessIdentity process = processOf(member) ?? hung.Process;
        lapse.Seconds++;
        bool hasFullPool = hung.IsApplication && lapse.Pool.IsFull(
            ProcessFacts.WakeUpsOf(process, FullPoolCheck.ReaderThread), end => answers(member, end));
        lapse.IdleSeconds += hasFullPool || ProcessFacts.IsBusy(process) ? 0 : 1;
        if (hung.IsDue(lapse.Seconds, lapse.IdleSeconds) && _members.TryGetValue(member, out Lapse? latest) && latest == lapse)
        {
            End(member, process, hung.IsAskedFirst);
        }

        HungMember? Find(ClusterNode node, MonotonicTime now)
        {
            if (node.State.FindGroup(lapse.Group) is { } group
                && (group.Members.Any(each => each.Member.Id == member) || group.Departed.Any(each => each.Member.Id == member)))
            {
                return HungMember.Find(group, member, node.Incarnation, node.Settings.Groups);
            }

            _members.TryRemove(member, out _);
            return null;
        }
    }

    /// <summary>The time since a member's last report.</summary>
    private sealed class Lapse(string group)
    {
        public string Group => group;

        public FullPoolCheck Pool { get; } = new();

        public int Rounds { get; set; }

        public int Seconds { get; set; }

        public int IdleSeconds { get; set; }
    }
}
