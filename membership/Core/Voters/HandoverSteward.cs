using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// The leader's care that whoever leads reaches everybody. A member that is cut off from the leader alone lives, as others say who reach it, so it is not declared down; but
/// it gets no lease either, for as long as the cut lasts. If some voter reaches every member, that one is to lead.
/// </summary>
/// <remarks>
/// <para>Nothing of safety rests on this: leadership is handed over as an operator would (<see cref="IReplicatedLog.TryTransfer"/>), which keeps S2 by itself.</para>
/// <para>
/// It does not go to and fro. Only a leader that has led for a while does it, so all leaders together do it at most once in that time; only while the cut lasts; and only to a
/// voter that has just been seen to reach every member, the cut-off ones and this leader included. Where no voter does, everything stays as it is.
/// </para>
/// </remarks>
internal sealed class HandoverSteward(
    NodeId self, SettingsInForce settings, ClusterState state, DutyLog log, Contacts contacts, LeaseGrantor grantor) : IDuty
{
    /// <summary>How long one leads before it hands over for this reason, and before it tries again.</summary>
    internal static readonly TimeSpan Pause = TimeSpan.FromSeconds(10);

    /// <summary>How long it leads first if lock managers wait: their cut is resolved only by a leader that hears both.</summary>
    private static readonly TimeSpan s_pauseWhileLocksWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan s_maxStep = TimeSpan.FromSeconds(1);

    private readonly SortedDictionary<(NodeId Prober, NodeId Target), MonotonicTime> _reached = [];
    private readonly List<NodeRecord> _cutOff = [];
    private MonotonicTime _lookAgainAt = MonotonicTime.DistantPast;
    private MonotonicTime _notBefore = MonotonicTime.DistantPast;
    private MonotonicTime? _cutSince;
    private NodeId _candidate;
    private MonotonicTime _triedSince;
    private MonotonicTime _probeAgainAt;
    private ulong _probe;

    /// <summary>The unit of its waits. A long lease must not use up the time within which a cut is resolved.</summary>
    private TimeSpan Step => settings.Timing.LeaseBound < s_maxStep ? settings.Timing.LeaseBound : s_maxStep;

    /// <summary>A new tenure begins: what was seen in an earlier one does not count.</summary>
    void IDuty.TenureBegan()
    {
        Forget();
        _notBefore = log.Status.LeaderSince + s_pauseWhileLocksWait;
    }

    /// <summary>A member says that it reached another.</summary>
    public void Receive(ProbeAnswer answer, MonotonicTime now)
    {
        if (log.Configuration.IsVoter(answer.From) && state.FindNode(answer.Target) is { } target && target.Incarnation == answer.Incarnation)
        {
            _reached[(answer.From, answer.Target)] = now;
        }
    }

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _lookAgainAt || !grantor.IsGranting(now))
        {
            return;
        }

        _lookAgainAt = now + settings.Timing.HeartbeatInterval;
        FindCutOff(now, host.Incarnation);
        if (_cutOff.Count == 0)
        {
            Forget();
            return;
        }

        _cutSince ??= now;
        if (now < _notBefore || now < _cutSince + (2 * Step) || log.Configuration.IsJoint || state.OpenOperations.Count > 0)
        {
            return;
        }

        if (now < log.Status.LeaderSince + Pause && !AreLocksWaiting())
        {
            return;
        }

        if (_candidate.IsNone || !IsCandidate(_candidate, now))
        {
            Choose(now, NodeId.None);
        }

        if (!_candidate.IsNone)
        {
            Try(now, host.Effects.Messages);
        }
    }

    private void Forget()
    {
        _reached.Clear();
        _cutSince = null;
        _candidate = NodeId.None;
    }

    /// <summary>The members that this leader has not heard for longer than a lease, and that others reach.</summary>
    private void FindCutOff(MonotonicTime now, Incarnation ownLife)
    {
        _cutOff.Clear();
        foreach (NodeRecord node in state.Nodes)
        {
            if (node.State != NodeLifeState.Up || node.Incarnation == ownLife)
            {
                continue;
            }

            Contacts.Contact contact = contacts.Of(node.Id);
            if (!IsRecent(contact.LastHeard, now) && IsRecent(contact.ReachedByOthers, now) && contact.Condemned != node.Incarnation)
            {
                _cutOff.Add(node);
            }
        }
    }

    private bool AreLocksWaiting() => state.FeatureLevel >= FeatureLevels.Tolerance
        && state.Groups.SelectMany(CutSides.Complaints).Any(link => _cutOff.Exists(node => node.Id == link.To.Member.Node));

    private bool IsRecent(MonotonicTime at, MonotonicTime now) => now - at <= settings.Timing.LeaseBound;

    /// <summary>A voter that is well, that this leader hears, and that reaches all who are cut off.</summary>
    private bool IsCandidate(NodeId voter, MonotonicTime now) =>
        voter != self
        && state.FindNode(voter) is { TakesWork: true, IsHeard: true, IsMaintained: false }
        && now - contacts.Of(voter).LastHeard <= settings.Timing.Lease / 2
        && _cutOff.TrueForAll(node => node.Id != voter && Reaches(voter, node.Id, now));

    private bool Reaches(NodeId voter, NodeId target, MonotonicTime now) =>
        _reached.TryGetValue((voter, target), out MonotonicTime at) && IsRecent(at, now);

    /// <summary>The next candidate in the order of numbers after one that was tried; again the first after the last.</summary>
    private void Choose(MonotonicTime now, NodeId after)
    {
        NodeId first = NodeId.None;
        NodeId next = NodeId.None;
        foreach (NodeId voter in log.Configuration.Voters)
        {
            if (IsCandidate(voter, now))
            {
                first = first.IsNone ? voter : first;
                next = next.IsNone && voter > after ? voter : next;
            }
        }

        _candidate = next.IsNone ? first : next;
        _triedSince = now;
        _probeAgainAt = now;
    }

    /// <summary>Has one candidate at a time probe every member: with many members all voters at once would be too much.</summary>
    private void Try(MonotonicTime now, List<PeerMessage> messages)
    {
        if (now >= _probeAgainAt)
        {
            _probeAgainAt = now + (settings.Timing.Lease / 3);
            _probe++;
            foreach (NodeRecord node in Others())
            {
                messages.Add(new ProbeRequest(self, _candidate, node.Id, _probe));
            }
        }

        if (now < _triedSince + Step)
        {
            return;
        }

        if (!Others().All(node => Reaches(_candidate, node.Id, now)))
        {
            Choose(now, _candidate);
            return;
        }

        _notBefore = now + Pause;
        log.PassLeadership(_candidate, now);
        _candidate = NodeId.None;
    }

    /// <summary>The members other than this leader, the candidate, and suspect ones that no member reaches.</summary>
    private IEnumerable<NodeRecord> Others() =>
        state.Nodes.Where(node => node.State == NodeLifeState.Up && node.Id != self && node.Id != _candidate
            && (!node.IsSuspect || _cutOff.Contains(node)));
}
