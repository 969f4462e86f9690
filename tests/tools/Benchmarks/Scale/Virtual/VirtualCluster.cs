using Cluster.Consensus;
using Cluster.Locks;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Benchmarks.Scale.Virtual;

/// <summary>
/// The operator and the users of a cluster in a <see cref="VirtualWorld"/>. It counts false verdicts, and throws if a lock passes
/// on before its holder is fenced or without a greater token.
/// </summary>
internal sealed class VirtualCluster
{
    public const int InitialMembers = 5;
    public const int LocksOfAMember = 10;

    private readonly VirtualWorld _world;
    private readonly ConfiguredNode[] _initialMembers =
        [.. Enumerable.Range(1, InitialMembers).Select(id => new ConfiguredNode(new NodeId((uint)id), $"n{id}"))];

    private readonly Dictionary<string, (uint Node, FencingToken Token)> _holders = [];
    private readonly HashSet<ulong> _verdicts = [];

    public VirtualCluster(VirtualWorld world)
    {
        _world = world;
        world.EventSeen += (_, change) =>
        {
            if (change.NodeDown is { } down && _verdicts.Add(change.Index) && world.Machines.ContainsKey(down.Node))
            {
                FalseDowns.Add($"{down.Name}: {down.Reason}");
            }
        };
        Boot(1, InitialMembers);
        world.RunUntil("the newest feature level is reached", () => State.FeatureLevel == FeatureLevels.Understood);
    }

    /// <summary>The nodes that were declared down while their machines ran.</summary>
    public List<string> FalseDowns { get; } = [];

    /// <summary>The leader's state, or during an election that of any machine.</summary>
    public ClusterState State => (_world.Leader ?? _world.Machines.Values.First()).Core.State;

    public bool AreAllGranted => _world.Machines.Values.All(machine => machine.Locks!.Waiting == 0);

    /// <summary>Lists further nodes, with one command each.</summary>
    public void List(uint members)
    {
        Commit(Enumerable.Range(InitialMembers + 1, (int)members - InitialMembers).Select(id => new Command
        {
            NodeAdd = new() { Node = (uint)id, Name = $"n{id}", Who = "benchmark", Addresses = { $"n{id}:7100" } },
        }));
        _world.RunUntil("all take part in the log", () => State.Configuration.Members.Length == members);
    }

    /// <summary>Starts the machines at the same moment, and waits until all hold their leases.</summary>
    public void Boot(uint first, uint last)
    {
        for (uint id = first; id <= last; id++)
        {
            _world.Machines.Add(id, new VirtualMachine(_world, id, _initialMembers));
        }

        _world.RunUntil("all hold leases", () => _world.Machines.Values.All(machine => machine.Core.LeaseDeadline > _world.Now));
    }

    /// <summary>Gives each of the nodes a BMC, and waits until they are ready to be fenced.</summary>
    public void AddBmcs(IReadOnlyList<uint> nodes)
    {
        Commit(nodes.Select(id => DeviceFor($"bmc{id}", [id])));
        AwaitReadiness(nodes);
    }

    /// <summary>Its concurrency grows with its targets, so that its request budget lets it be probed in the same time.</summary>
    public void AddSharedDevice(string name, IReadOnlyList<uint> nodes)
    {
        Command add = DeviceFor(name, nodes);
        add.DeviceConfigure.Device.Concurrency = (uint)Math.Max(nodes.Count / 10, 1);
        Commit([add]);
        AwaitReadiness(nodes);
    }

    /// <summary>Puts nodes with consecutive numbers into lock spaces, in which each takes some locks.</summary>
    public void StartLockSpaces(int membersEach)
    {
        foreach (VirtualMachine machine in _world.Machines.Values)
        {
            machine.Locks = new(machine, $"space{(machine.Id - 1) / membersEach}", (name, token) => Check(machine, name, token));
        }

        VirtualMachine[] all = [.. _world.Machines.Values];
        Array.ForEach(all, machine => machine.Run(machine.Locks!.Join));
        _world.RunUntil("all lock spaces are ready", () => _world.Machines.Count
            == State.Groups.Where(group => group.Phase == GroupPhase.Ready).Sum(group => group.Members.Count));
        foreach (VirtualMachine machine in _world.Machines.Values)
        {
            Request(machine, LocksOf(machine.Id));
        }

        _world.RunUntil("the first locks are granted", () => AreAllGranted);
    }

    /// <summary>Has other members of their lock spaces wait for all locks that the nodes hold.</summary>
    /// <returns>The number of locks.</returns>
    public int QueueBehind(IReadOnlyList<uint> nodes)
    {
        ILookup<string, VirtualMachine> heirs =
            _world.Machines.Values.ExceptBy(nodes, machine => machine.Id).ToLookup(machine => machine.Locks!.Space);
        ILookup<uint, string> held = _holders.ToLookup(each => each.Value.Node, each => each.Key);
        foreach (uint node in nodes)
        {
            VirtualMachine[] others = [.. heirs[_world.Machines[node].Locks!.Space]];
            if (others.Length > 0)
            {
                Request(others[_world.Random.Next(others.Length)], held[node]);
            }
        }

        _world.Run(TimeSpan.FromMilliseconds(200));
        return _world.Machines.Values.Sum(machine => machine.Locks!.Waiting);
    }

    /// <summary>Submits the commands to the leader, one each millisecond, and waits for their outcomes.</summary>
    public void Commit(IEnumerable<Command> commands)
    {
        int open = 0;
        VirtualMachine leader = _world.Leader!;
        foreach (Command command in commands)
        {
            open++;
            leader.Run(() => leader.Submit(command, outcome =>
                open -= outcome.Accepted ? 1 : throw new InvalidOperationException($"refused: {outcome.Detail}")));
            _world.Run(leader.Now - _world.Now + TimeSpan.FromMilliseconds(1));
        }

        _world.RunUntil("the commands are decided", () => open == 0);
    }

    private static IEnumerable<string> LocksOf(uint node) => Enumerable.Range(0, LocksOfAMember).Select(i => $"order-{node}-{i}");

    private static void Request(VirtualMachine machine, IEnumerable<string> names)
    {
        foreach (string name in names)
        {
            machine.Run(() => machine.Locks!.Lock(name));
        }
    }

    private static Command DeviceFor(string name, IEnumerable<uint> nodes) => new()
    {
        DeviceConfigure = new()
        {
            Who = "benchmark",
            Device = new() { Name = name, Agent = "ipmi", Targets = new() { Names = { nodes.Select(VirtualMachine.NameOf) } } },
        },
    };

    private void AwaitReadiness(IReadOnlyList<uint> nodes) => _world.RunUntil(
        "the nodes are ready to be fenced",
        () => State is var state && nodes.All(id => state.ReadinessOf(new NodeId(id)).Readiness == Readiness.Ready),
        limitSeconds: 120);

    private void Check(VirtualMachine machine, string name, FencingToken token)
    {
        if (_holders.TryGetValue(name, out (uint Node, FencingToken Token) former)
            && (_world.Machines.ContainsKey(former.Node)
                || machine.Core.State.FindNode(new NodeId(former.Node))!.State != NodeLifeState.Fenced
                || token.Value <= former.Token.Value))
        {
            throw new InvalidOperationException(
                $"{name} passed from n{former.Node} to n{machine.Id} before the fence, or without a greater token");
        }

        _holders[name] = (machine.Id, token);
    }
}
