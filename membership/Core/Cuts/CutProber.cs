using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Finds the end of the cuts that begin at this node. The daemon probes, since an expelled lock manager may have exited; and it
/// probes the lock managers' ports, since a firewall may block those alone.
/// </summary>
internal sealed class CutProber(NodeId self, ClusterState state)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(0.9);

    private readonly SortedSet<ulong> _requests = [];
    private MonotonicTime _probeAt = MonotonicTime.DistantPast;

    private IEnumerable<MemberCut> Own => state.Cuts.Where(cut => cut.From == self.Value);

    public void Tick(MonotonicTime now, List<CutProbe> probes)
    {
        if (now < _probeAt || _requests.Count > 0)
        {
            return;
        }

        _probeAt = now + s_interval;
        foreach (MemberCut cut in Own)
        {
            // Only a member with a key is known to speak TCP.
            NodeRecord node = state.FindNode(new NodeId(cut.To))!;
            bool listens = state.Groups.SelectMany(group => group.Members).Select(each => each.Member)
                .Any(member => member.Node == node.Id && member.Endpoint == cut.Endpoint && member.KeyFingerprint.Length > 0);
            probes.Add(new CutProbe(node.Id, cut.Endpoint, node.Addresses, listens));
        }
    }

    public void Passed(CutProbe probe, Func<Command, ulong> submit)
    {
        if (Own.Any(cut => cut.To == probe.Node.Value && cut.Endpoint == probe.Endpoint))
        {
            CutReport report = new() { From = self.Value, To = probe.Node.Value, Endpoint = probe.Endpoint, IsOpen = true };
            _requests.Add(submit(new Command { RequiredLevel = FeatureLevels.Tolerance, CutReport = report }));
        }
    }

    /// <summary>A request of this node is decided.</summary>
    public void Answered(ulong request) => _requests.Remove(request);
}
