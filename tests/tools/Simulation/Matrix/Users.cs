using Cluster.Locks;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Sessions;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Matrix;

/// <summary>On each node one program holds a lock from before the work, and others try names now and then.</summary>
internal sealed class Users(World world, Terminal terminal)
{
    private const int NamesInRound = 24;
    private const double RoundSeconds = 4;

    private readonly Dictionary<Machine, LockClient> _holders = [];
    private int _names;

    /// <summary>The machines that were granted all their unused names in the last round.</summary>
    public List<Machine> Served { get; } = [];

    /// <summary>The machines whose own lock was neither in use nor granted to another in the last round.</summary>
    public List<Machine> Stuck { get; } = [];

    public bool HoldOwnLocks => world.Members.All(machine => machine.IsArbiter || IsInUse(machine));

    public bool Holds(Machine machine) => _holders.ContainsKey(machine) && IsInUse(machine);

    public void Start()
    {
        foreach (Machine machine in world.Members.Where(each => !each.IsArbiter))
        {
            _holders[machine] = StartClient(machine, [(machine.Name, LockMode.EX)]);
        }
    }

    public void Probe()
    {
        Machine[] lost = [.. world.Members.Where(machine => _holders.ContainsKey(machine) && !IsInUse(machine))];
        Machine[] serving = [.. world.Members.Where(machine => machine is { Paused: false, LockNode.Server: not null })];
        int count = NamesInRound / Math.Max(1, serving.Length);
        LockClient[] clients =
        [
            .. serving.Select(machine => StartClient(
                machine,
                Enumerable.Range(0, count).Select(_ => ($"unused-{++_names}", LockMode.EX))
                    .Concat(lost.Select(owner => (owner.Name, LockMode.PR))))),
        ];
        terminal.Until(() => clients.All(client => client.Locks.Count(each => each.IsHeld) == count + lost.Length), RoundSeconds);
        Served.Clear();
        Served.AddRange(serving.Where((_, i) => clients[i].Locks.Take(count).Count(each => each.IsHeld) == count));
        Stuck.Clear();
        Stuck.AddRange(lost.Where(owner => !IsInUse(owner)
            && !clients.Any(client => client.Locks.Exists(each => each.IsHeld && each.Resource == owner.Name))));
        Array.ForEach([.. clients.Where(client => client.IsAlive)], client => client.Exit("it is done"));
    }

    private static LockClient StartClient(Machine machine, IEnumerable<(string, LockMode)> locks)
    {
        LockClient client = machine.LockNode!.StartClient();
        client.Script = new(locks);
        return client;
    }

    // A paused client may keep its own lock (L6).
    private bool IsInUse(Machine machine) => _holders[machine] is { Locks: [{ IsHeld: true }] } client && !machine.Paused
        && (client.IsPaused || machine.LockNode!.Server is { Member.HoldsLease: true });
}
