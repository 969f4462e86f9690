using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime.SelfTests;

/// <summary>
/// Finds the ports of other nodes that take connections but no packets of full size, which heartbeats never show. It uses
/// connections of its own: on a link, a lost packet would hold up the small messages that still pass.
/// </summary>
internal sealed class PathSurvey(NodeId self, Func<CutProbe, Task<bool>> losesLargePackets)
{
    // So the cost does not grow with the cluster.
    private const int PortsPerRound = 8;

    private volatile CutProbe[] _failing = [];
    private int _next;

    /// <summary>From any thread.</summary>
    public IReadOnlyList<CutProbe> Failing => _failing;

    /// <summary>The ports of the daemons, and of the lock managers that share a group with this node.</summary>
    public CutProbe[] PortsIn(ClusterState state)
    {
        // An earlier daemon would log each probe as a stranger.
        var daemons = state.Nodes.Where(node => node.FeatureLevel >= FeatureLevels.TestedPaths)
            .SelectMany(node => node.Addresses, (node, address) => (Node: node.Id, Endpoint: address));
        var managers = state.Groups.Where(group => group.Members.Any(each => each.Member.Node == self))
            .SelectMany(group => group.Members, (_, each) => each.Member)
            .Where(member => member.KeyFingerprint.Length > 0)
            .Select(member => (member.Node, member.Endpoint));

        // Each node begins behind itself, so that no node gets the probes of all at once.
        return
        [
            .. daemons.Union(managers)
                .Where(port => port.Node != self && state.FindNode(port.Node) is { IsHeard: true })
                .OrderBy(port => (port.Node.Value < self.Value, port.Node.Value))
                .Select(port => new CutProbe(port.Node, port.Endpoint, [], MustAccept: true)),
        ];
    }

    /// <summary>Tests the next few ports, and those that have failed.</summary>
    public async Task RunRoundAsync(CutProbe[] ports)
    {
        _next = _next < ports.Length ? _next : 0;
        IEnumerable<CutProbe> failed = ports.IntersectBy(_failing.Select(port => port.Endpoint), port => port.Endpoint);
        CutProbe[] due = [.. failed.Take(PortsPerRound).Union(ports.Skip(_next).Take(PortsPerRound))];
        _next += PortsPerRound;
        bool[] fails = await Task.WhenAll(due.Select(KeepsFailingAsync)).ConfigureAwait(false);
        _failing = [.. due.Where((_, at) => fails[at])];
    }

    // Each new connection shows that small packets still pass.
    private async Task<bool> KeepsFailingAsync(CutProbe port)
    {
        const int Tries = 3;
        int lost = 0;
        while (lost < Tries && await losesLargePackets(port).ConfigureAwait(false))
        {
            lost++;
        }

        return lost == Tries;
    }
}
