using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Finds the end of the cuts that begin at this node. The daemon probes, since an expelled lock manager may have exited; and it
/// probes the lock managers' ports, since a firewall may block those alone.
/// </summary>
internal sealed class CutProber(NodeId self, ClusterState state) : IDuty
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(0.9);

    private readonly SortedSet<ulong> _requests = [];
    private readonly CutWitness _witness = new(self, state);
    private MonotonicTime _probeAt = MonotonicTime.DistantPast;

    private IEnumerable<MemberCut> Own => state.Cuts.Where(cut => cut.From == self.Value);

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _probeAt || _requests.Count > 0 || !host.IsCurrent(now))
        {
            return;
        }

        _probeAt = now + s_interval;
        foreach (MemberCut cut in Own)
        {
            if (ProbeOf(cut) is { } probe)
            {
                host.Effects.CutProbes.Add(probe);
            }
            else
            {
                End(cut, host.Submit);
            }
        }

        if (_witness.HasWork)
        {
            foreach (CutReport report in _witness.Probe(host.Effects.CutProbes))
            {
                _requests.Add(host.Submit(new Command { RequiredLevel = FeatureLevels.TestedPaths, CutReport = report }));
            }
        }
    }

    public void Passed(CutProbe probe, Func<Command, ulong> submit)
    {
        _witness.Passed(probe);
        foreach (MemberCut cut in Own.Where(each => each.To == probe.Node.Value && ProbeOf(each)?.Endpoint == probe.Endpoint))
        {
            End(cut, submit);
        }
    }

    void IDuty.Paused(TimeSpan gap, MonotonicTime now) => _witness.Forgive();

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now) => _requests.Remove(request);

    /// <summary>
    /// An endpoint that no member has any more may never answer, as when a wrong address or port has been corrected. The probe
    /// then goes to the node's next member of the same group. Null if the cut no longer matters.
    /// </summary>
    private CutProbe? ProbeOf(MemberCut cut)
    {
        NodeRecord node = state.FindNode(new NodeId(cut.To))!;
        GroupRecord[] lost = [.. cut.Groups.Select(state.FindGroup).OfType<GroupRecord>()];
        GroupMember? target = MembersIn(state.Groups).FirstOrDefault(member => member.Endpoint == cut.Endpoint)
            ?? MembersIn(lost).FirstOrDefault();

        // Only a member with a key is known to speak TCP.
        return target is not null ? new CutProbe(node.Id, target.Endpoint, node.Addresses, target.KeyFingerprint.Length > 0)
            : lost.Length == 0 || node.IsDraining ? null
            : new CutProbe(node.Id, cut.Endpoint, node.Addresses, MustAccept: false);

        IEnumerable<GroupMember> MembersIn(IEnumerable<GroupRecord> groups) =>
            groups.SelectMany(group => group.Members).Select(each => each.Member).Where(member => member.Node == node.Id);
    }

    private void End(MemberCut cut, Func<Command, ulong> submit)
    {
        CutReport report = new() { From = cut.From, To = cut.To, Endpoint = cut.Endpoint, IsOpen = true };
        _requests.Add(submit(new Command { RequiredLevel = FeatureLevels.Tolerance, CutReport = report }));
    }
}
