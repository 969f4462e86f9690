using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Replay;

/// <summary>The group and the daemons' holders: no generation starts while a departed member has a holder.</summary>
internal sealed class ReplayGroup(LockSpaceOptions options, ReplayMutation mutation, ReplayFault fault, ReplayChecker checker)
{
    private readonly List<GroupMember> _departed = [];
    private readonly HashSet<(MemberId Member, ReplayUser User)> _holders = [];
    private Generation _generation;
    private ulong _index;
    private bool _isStopped;

    public MonotonicTime Now { get; set; } = new(1_000_000_000);

    public int SliceSize => options.SliceSize;

    public ReplayFault Fault => fault;

    public ReplayChecker Checker => checker;

    /// <summary>Includes those whose daemon has not noticed their end yet.</summary>
    public List<ReplayLockd> Members { get; } = [];

    public ReplayLockd? RunningOn(int node) => Members.Find(each => each.IsRunning && each.Self.Node.Value == node + 1);

    public void Join(int node)
    {
        HashSet<int> taken = [.. Members.Select(each => each.Self).Concat(_departed).Select(each => each.Slot)];
        int slot = Enumerable.Range(0, taken.Count + 1).First(free => !taken.Contains(free));
        GroupMember self = new(new MemberId(++_index), slot, new NodeId((uint)node + 1), $"n{node}", new Incarnation(1), "");
        LockSpaceCore core = new(options with { Self = self.Id });
        core.Mutate(mutation);
        core.SetLease(Now + TimeSpan.FromDays(1), Now);
        Members.Add(new ReplayLockd(this, self, core));
        Stop([]);
    }

    public void Depart(ReplayLockd ended)
    {
        Members.Remove(ended);
        _departed.Add(ended.Self);
        Stop([ended.Self.Id]);
    }

    public void Register(MemberId member, ReplayUser user)
    {
        if (!user.IsOver)
        {
            _holders.Add((member, user));
        }
    }

    public void Release(MemberId member, ReplayUser user)
    {
        _holders.Remove((member, user));
        TryStart();
    }

    private void Stop(MemberId[] departed)
    {
        Generation ended = _generation;
        _isStopped = true;
        Members.ForEach(each => each.Changes.Enqueue(core => core.Stop(ended, departed, Now)));
        TryStart();
    }

    private void TryStart()
    {
        if (!_isStopped || Members.Count == 0 || _holders.Any(holder => _departed.Exists(each => each.Id == holder.Member)))
        {
            return;
        }

        Generation started = _generation = _generation.Next;
        GroupMember[] members = [.. Members.Select(each => each.Self)];
        GroupMember[] departed = [.. _departed];
        _isStopped = false;
        _departed.Clear();
        Members.ForEach(each => each.Changes.Enqueue(core => core.Start(started, members, departed, Now)));
    }
}
