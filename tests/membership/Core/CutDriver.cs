using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Five nodes whose members report broken links. Node 1 is the one that runs.</summary>
internal sealed class CutDriver
{
    private ulong _nonce;

    public CutDriver(ToleranceMutations mutant = ToleranceMutations.None, double tolerance = 6)
    {
        Driver = new(new() { StartupGrace = TimeSpan.Zero, Tolerance = TimeSpan.FromSeconds(tolerance) }, mutations: mutant);
        Driver.Join(2);
        Driver.Join(3);
        Run(0.3, 2, 3);
        for (uint node = 4; node <= 5; node++)
        {
            NodeAdd add = new() { Node = node, Name = $"n{node}", Who = "ada", Addresses = { $"n{node}:7100" } };
            Driver.Commit(new Command { NodeAdd = add });
            Driver.Join(node);
        }

        Driver.Log.Configure(new ClusterConfiguration([new(1), new(2), new(3), new(4), new(5)]));
        Run(0.3);
    }

    public NodeDriver Driver { get; }

    /// <summary>Of the members that join from now on.</summary>
    public int Port { get; set; } = 7300;

    /// <summary>Whether the members acknowledge the generation that a join starts.</summary>
    public bool Acknowledges { get; set; } = true;

    public ClusterState State => Driver.Node.State;

    public uint[] Fenced => [.. Driver.Proposed.Select(each => each.FenceOpen?.Node).OfType<uint>().Distinct().Order()];

    public uint[] NodesIn(string group) => [.. State.FindGroup(group)!.Members.Select(each => each.Member.Node.Value).Order()];

    /// <summary>A group that is called "kernel" is held by the kernel.</summary>
    public void Join(string group, params uint[] nodes)
    {
        foreach (uint node in nodes)
        {
            GroupJoin join = new()
            {
                Group = group,
                Node = node,
                Incarnation = State.FindNode(new NodeId(node))!.Incarnation.Value,
                Endpoint = $"n{node}:{Port}",
                Nonce = ++_nonce,
                KeyFingerprint = "key",
                RequiredEvidence = Evidence.ConfirmedByHuman,
                LateMember = LateMember.Fence,
                KernelLockSpace = group == "kernel" ? group : "",
                Reports = true,
            };
            Driver.Commit(new Command { GroupJoin = join });
        }

        GroupRecord joined = State.FindGroup(group)!;
        foreach (ulong member in MembersOn(joined, Acknowledges ? NodesIn(group) : []))
        {
            Driver.Commit(new() { GroupAck = new() { Group = group, Generation = joined.Generation.Value, Member = member } });
        }
    }

    public void Leave(string group, MemberId member) =>
        Driver.Commit(new Command { GroupLeave = new() { Group = group, Member = member.Value } });

    public void Cut(uint[] one, uint[] other)
    {
        Report(one, other);
        Report(other, one);
    }

    /// <summary>In every group, the members on some nodes report those on others.</summary>
    public void Report(uint[] from, uint[] unreachable, bool waits = false)
    {
        foreach (GroupRecord group in State.Groups)
        {
            foreach (ulong member in MembersOn(group, from))
            {
                GroupReport report = new() { Group = group.Name, Member = member, Reports = true };
                report.Unreachable.Add(MembersOn(group, unreachable));
                report.Awaited.Add(MembersOn(group, waits ? unreachable : []));
                Driver.Commit(new Command { GroupReport = report });
            }
        }
    }

    /// <summary>The leader hears these nodes; all, if none is named.</summary>
    public void Run(double seconds, params uint[] heard) =>
        Driver.Run(TimeSpan.FromSeconds(seconds), () => Driver.Hear(heard.Length == 0 ? [2, 3, 4, 5] : heard));

    private static ulong[] MembersOn(GroupRecord group, uint[] nodes) =>
        [.. group.Members.Where(each => nodes.Contains(each.Member.Node.Value)).Select(each => each.Member.Id.Value)];
}
