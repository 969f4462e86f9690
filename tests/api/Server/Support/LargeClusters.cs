using Cluster.Api.Contract;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>Clusters with three voters, racks of 100 nodes, a fence device for each node, and one lock space on all.</summary>
internal static class LargeClusters
{
    /// <summary>The last <paramref name="dead"/> nodes are down, and their devices do not answer.</summary>
    public static FakeCluster Of(int size, int dead = 0)
    {
        var cluster = new FakeCluster { Nodes = [.. Enumerable.Range(1, size).Select(id => Node(id, id > size - dead))] };
        foreach (NodeDocument node in cluster.Nodes)
        {
            string device = $"bmc-{node.Name}";
            cluster.Devices[device] = new(
                new() { Name = device, Agent = "ipmi", Level = 1, Targets = new() { Names = { node.Name } } }, 1, "ada", 0);
        }

        NodeDocument[] down = [.. cluster.Nodes.TakeLast(dead)];
        Array.ForEach(down, node => FailToFence(cluster, node.Name));
        cluster.Groups = [Group("default", [.. cluster.Nodes.SkipLast(dead)], down), Group("backup", [cluster.Nodes[0]], [])];
        return cluster;
    }

    public static GroupDocument Group(string name, NodeDocument[] up, NodeDocument[] down) => new()
    {
        Name = name,
        Url = $"/v1/groups/{name}",
        Kind = "lockd",
        State = down.Length > 0 ? GroupState.Stopped : GroupState.Ready,
        Generation = 7,
        RequiredEvidence = Evidence.ConfirmedByHuman,
        Members = [.. up.Select(node => new GroupMemberDocument(node.Id, (int)node.Id, node.Name, node.Incarnation, "", 7))],
        Departed =
            [.. down.Select(node => new DepartedMemberDocument(node.Id, (int)node.Id, node.Name, node.Incarnation, false))],
        WaitsFor = [.. down.Select(node => $"fencing of {node.Name}")],
        Waits = [.. down.Select(node => new GroupWaitDocument("fencing", $"fencing of {node.Name}", node.Name))],
    };

    private static NodeDocument Node(int id, bool isDead) => FakeCluster.Node((uint)id, $"n{id}", NodeState.Up, 1) with
    {
        State = isDead ? NodeState.Down : NodeState.Up,
        Voting = id <= 3,
        ApiUrl = null,
        FeatureLevel = Membership.FeatureLevels.Understood,
        Readiness = isDead ? FenceReadiness.NotReady : FenceReadiness.Ready,
        Labels = new Dictionary<string, string> { ["rack"] = $"r{(id - 1) / 100}" },
    };

    private static void FailToFence(FakeCluster cluster, string node)
    {
        cluster.Paths[node] = [new($"bmc-{node}", 1, "n1", false, "unreachable", "no answer within 5 s", "", 0)];
        cluster.AddOperation(node, FenceOperationPhase.SeekingEvidence, new FenceAttemptDocument
        {
            Number = 1,
            Executor = "n1",
            Level = 1,
            Action = FenceAttemptAction.Off,
            State = FenceAttemptState.Failed,
            Evidence = Evidence.None,
            Device = $"bmc-{node}",
            Failure = "unreachable",
            Detail = "no answer within 5 s",
            StartedAt = DateTime.UnixEpoch,
        });
    }
}
