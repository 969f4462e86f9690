using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's watch over kernel-held members whose controllers keep crashing (L2). Each adoption stops the kernels of all
/// nodes, clears the member's health and begins a generation, so neither <see cref="BlameWatch"/> nor <see cref="AckWatch"/>
/// would reach its deadline. A series of controllers of which none has worked therefore shares one deadline.
/// </summary>
internal sealed class CrashLoopWatch(MemberPenalties penalties)
{
    // So that an operator's few restarts are no loop, however short the deadline is.
    private const int MinControllers = 5;

    // A controller that has died looks well until its reports are missed.
    private static readonly TimeSpan s_proof = 2 * MemberWatch.HungAfter;

    private SortedDictionary<MemberId, Series> _series = [];
    private SortedDictionary<MemberId, Series> _next = [];

    public void Reset() => _series.Clear();

    /// <summary>Takes the time since the last call.</summary>
    public void Tick(ClusterState state, TimeSpan elapsed, MonotonicTime now)
    {
        foreach (GroupRecord group in state.Groups)
        {
            if (group is { IsKernelHeld: true, IsService: false })
            {
                Follow(state, group, elapsed, now);
            }
        }

        (_series, _next) = (_next, _series);
        _next.Clear();
    }

    private void Follow(ClusterState state, GroupRecord group, TimeSpan elapsed, MonotonicTime now)
    {
        bool isStopped = group.Phase == GroupPhase.Stopped;
        bool standsStill = isStopped || state.HasSuspect(group) || state.RestartingIn(group) is not null;
        (int looping, GroupMemberRecord? last) = (0, null);
        foreach (GroupMemberRecord member in group.MemberMap.Values)
        {
            Series series = _next[member.Member.Id] = _series.GetValueOrDefault(member.Member.Id) ?? new Series(member);
            bool works = !member.IsHung && (isStopped || member.Acknowledged == group.Generation);
            series.Follow(member, standsStill ? TimeSpan.Zero : elapsed, works ? elapsed : TimeSpan.Zero);
            if (series.Controllers >= MinControllers)
            {
                (looping, last) = (looping + 1, member);
            }
        }

        // What crashes the controllers of several nodes would not end with one machine (L8). That time counts against none.
        if (looping > 1)
        {
            foreach (GroupMemberRecord member in group.MemberMap.Values)
            {
                _next[member.Member.Id].ForgetTime();
            }
        }

        if (looping == 1 && !standsStill && _next[last!.Member.Id] is var loop
            && loop.Span > penalties.DeadlineOf(group) && loop.Turn.TryTake(penalties, now))
        {
            string reason = $"the controller of lock space {group.KernelLockSpace} keeps restarting: "
                + $"{loop.Controllers} times in {(long)loop.Span.TotalSeconds} s";
            penalties.Fence(FenceCause.LateMember, group, last.Member, reason, now);
        }
    }

    /// <summary>The new controllers of one member since one last worked.</summary>
    private sealed class Series(GroupMemberRecord first)
    {
        private (int Id, ulong Start) _process = (first.ProcessId, first.ProcessStart);
        private TimeSpan _worked;
        private TimeSpan _age;

        public int Controllers { get; private set; }

        /// <summary>From the first of them to the latest, which has a deadline of its own.</summary>
        public TimeSpan Span { get; private set; }

        public PenaltyTurn Turn { get; private set; } = new();

        public void ForgetTime() => (_age, Span) = (TimeSpan.Zero, TimeSpan.Zero);

        /// <summary>The generations that other members cause only interrupt a controller's proof that it works.</summary>
        public void Follow(GroupMemberRecord member, TimeSpan elapsed, TimeSpan worked)
        {
            _age = Controllers > 0 ? _age + elapsed : TimeSpan.Zero;
            if (_process != (member.ProcessId, member.ProcessStart))
            {
                (_process, _worked, Span) = ((member.ProcessId, member.ProcessStart), -worked, _age);
                Controllers++;
            }

            _worked = member.IsHung ? TimeSpan.Zero : _worked + worked;
            if (Controllers > 0 && _worked >= s_proof)
            {
                (Controllers, Turn) = (0, new PenaltyTurn());
            }
        }
    }
}
