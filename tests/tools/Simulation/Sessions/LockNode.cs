using Cluster.Locks.Hosting;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>What outlives a lock server until its machine loses power: its client processes, and its files.</summary>
internal sealed class LockNode : IRecordMemory
{
    private const int ClientCount = 3;

    private readonly World _world;
    private readonly Machine _machine;
    private readonly RandomStream _random;
    private byte[] _record = [];
    private Daemon? _daemon;

    public LockNode(World world, Machine machine)
    {
        (_world, _machine) = (world, machine);
        _random = world.Stream($"clients of {machine.BootId}");
        Holders = new SimulatedHolders(process => Find(process) is null);
        world.After(0, Tick);
    }

    /// <summary>Those that are alive.</summary>
    public List<LockClient> Clients { get; } = [];

    /// <summary>The daemon's list of holders.</summary>
    public SimulatedHolders Holders { get; }

    /// <summary>Null unless a server runs and has joined its group.</summary>
    public LockServer? Server { get; set; }

    /// <summary>What the last server knew of unfenced members.</summary>
    public byte[] Testimonies { get; set; } = [];

    public Span<byte> Bytes => _record;

    public bool TryGrow(int length)
    {
        Array.Resize(ref _record, length);
        return true;
    }

    /// <summary>Null if the process has ended.</summary>
    public LockClient? Find(int process) => Clients.Find(client => client.ProcessId == process);

    /// <summary>While no server runs, both files are deleted, or one bit of the record flips.</summary>
    public void DamageFiles()
    {
        if (_record.Length > 0 && _random.Chance(0.5))
        {
            _record[_random.Below(_record.Length / 4)] ^= (byte)(1 << _random.Below(8));
        }
        else
        {
            (_record, Testimonies) = ([], []);
        }

        // Without the record, the lock space waits for a client that was in doubt until an operator ends it.
        foreach (LockClient client in Clients.Where(each => each.Registrations.Any(holder => holder.Key.Origin.Value != 0)))
        {
            _world.After(_random.LogMs(100, 8_000), () => client.Exit("an operator ends it"));
        }
    }

    public LockClient StartClient()
    {
        Clients.Add(new LockClient(_world, _machine, this, _random));
        return Clients[^1];
    }

    public void PowerOff() => Array.ForEach([.. Clients], client => client.Exit("power off"));

    private void Tick()
    {
        if (_machine.LockNode != this)
        {
            return;
        }

        if (_machine.Daemon is { } daemon && daemon != _daemon)
        {
            _daemon = daemon;
            Holders.Restart();
            Server?.LoseAnswers();
        }

        if (Clients.Count < ClientCount && _world.Plan.Cell is null)
        {
            StartClient();
        }

        Array.ForEach([.. Clients], client => client.Tick());
        _world.After(_world.Plan.NextTurn(_random), Tick);
    }
}
