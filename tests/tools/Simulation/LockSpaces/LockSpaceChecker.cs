using Cluster.Locks;
using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Checkers;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;
using RecordedValue = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Simulation.LockSpaces;

/// <summary>
/// The promises of one lock space of real cores. No member grants, or reports a grant, without a lease (S2). The
/// <see cref="LockLedger"/> checks S6 and S8. In it, a departed member keeps its locks until the group starts without it, which
/// is when <see cref="FenceBeforeRecoverChecker"/> demands that it has stopped: so nothing is given away earlier (S3).
/// </summary>
internal sealed class LockSpaceChecker(World world, string group) : Checker(world)
{
    private readonly SortedDictionary<MemberId, LockMember> _members = [];
    private readonly Dictionary<(MemberId From, MemberId To), ulong> _lastSent = [];
    private readonly List<MemberId> _departing = [];
    private readonly HashSet<MemberId> _departed = [];
    private readonly HashSet<ulong> _downIncarnations = [];

    public override string Rule => "S2";

    public string Group => group;

    public LockLedger Ledger { get; } = new();

    public LockStateChecker State => field ??= new LockStateChecker(World, this);

    /// <summary>The cluster has recovered, and the users make their last requests.</summary>
    public bool IsFinishing { get; private set; }

    public IEnumerable<LockMember> Members => _members.Values;

    public int Grants => Ledger.Granted;

    public int BlockingNotices { get; private set; }

    /// <summary>Locks of surviving members whose master departed.</summary>
    public int RemasteredLocks { get; private set; }

    /// <summary>The messages by which a master gave an unused resource back to another member's directory.</summary>
    public int Expiries { get; private set; }

    public void Joined(LockMember member) => _members.Add(member.Core.Self, member);

    public LockMember? Find(MemberId id) => _members.GetValueOrDefault(id);

    /// <summary>False once the group has started without the member. One that is only cut off may still run.</summary>
    public bool Includes(LockMember member) => !_departed.Contains(member.Core.Self);

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (clusterEvent.NodeDown is { } down)
        {
            _downIncarnations.Add(down.Incarnation);
        }
        else if (first && clusterEvent.GroupStop is { } stop && stop.Group == group)
        {
            _departing.AddRange(stop.Departed.Select(id => new MemberId(id)));
        }
        else if (first && clusterEvent.GroupStart is { } start && start.Group == group)
        {
            List<MemberId> purged = _departing.FindAll(id => !start.Unfenced.Any(kept => kept.Member.Member == id.Value));
            purged.ForEach(Ledger.Departed);
            RemasteredLocks += purged.SelectMany(id => Find(id)?.MasteredAtEnd ?? [])
                .Count(held => Find(held.Owner)?.Holds(held) == true);
            _departed.UnionWith(purged);
            _departing.RemoveAll(purged.Contains);
        }
    }

    public void Sending(LockMember member, MemberId to, LockMessage message)
    {
        // A retransmission needs no lease.
        if (message.Sequence <= _lastSent.GetValueOrDefault((member.Core.Self, to)))
        {
            return;
        }

        _lastSent[(member.Core.Self, to)] = message.Sequence;
        Expiries += message.Body is LockMessageBody.Forget ? 1 : 0;
        if (message.Body is LockMessageBody.Completed { Status: LockStatus.Granted })
        {
            RequireLease(member);
        }
    }

    public void Completed(LockMember member, UserLock entry, LockCompletion completion)
    {
        if (completion.Status == LockStatus.Granted)
        {
            RequireLease(member);
        }

        if (Includes(member))
        {
            Record(member.Process.Machine, entry, completion);
        }
    }

    /// <summary>A user learns how its request or conversion has ended.</summary>
    public void Record(Machine machine, UserLock entry, LockCompletion completion)
    {
        World.Trace.Mix(completion.Token.Value);
        World.Trace.Line(
            machine.Number, $"{group}/{entry.Resource} {entry.Id}: {completion.Status} {completion.Mode} {completion.Token}");
        Ledger.Completed(completion, new RecordedValue("", IsValid: true));
    }

    public void Noticed(LockMember member, BlockingNotice notice)
    {
        if (Includes(member))
        {
            BlockingNotices++;
            Ledger.Noticed(notice);
        }
    }

    /// <summary>L2: has the users finish. Returns what still waits, or null when all were served and no lock is left.</summary>
    public string? Finish()
    {
        IsFinishing = true;
        string[] waiting =
        [
            .. Members.Where(Includes)
                .Where(each => !each.Workload.IsDone
                    || each.Core.Counters is not { LocalLocks: 0, MasteredLocks: 0, Deferred: 0 })
                .Select(each => $"{each.Process.Endpoint} is {each.Core.State} with [{each.Workload}]"),
        ];
        return waiting.Length == 0 ? null : $"lock requests are not granted: {string.Join("; ", waiting)}";
    }

    public void RequireLease(LockMember member)
    {
        if (!member.HoldsLease || !Includes(member))
        {
            Fail($"{member.Process.Endpoint} grants a lock {(Includes(member) ? "without a lease" : "after it has departed")}");
        }

        if (_downIncarnations.Contains(member.Process.Incarnation.Value))
        {
            Fail($"{member.Process.Endpoint} grants a lock although {member.Process.Incarnation} of its node is down");
        }
    }
}
