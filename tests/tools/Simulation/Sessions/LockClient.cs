using Cluster.Locks;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>
/// A process that locks through its node's server, and resumes its session with the next. The ledger counts its locks until it
/// releases them or dies, whatever becomes of servers and groups, so S6 and S8 are checked against what is really in use.
/// </summary>
internal sealed class LockClient(World world, Machine machine, LockNode node, RandomStream random)
{
    private const int MaxLocks = 3;

    // Above the id of every member, so that no departure takes its locks out of the ledger.
    private const ulong FirstOwner = 1_000_000_000;

    private static readonly LockMode[] s_modes = [.. Enum.GetValues<LockMode>(), LockMode.PR, LockMode.EX, LockMode.EX];

    // Released while it had no server.
    private readonly List<UserLock> _unreported = [];

    // The members that have welcomed it, until it has reported that it is done with them.
    private readonly List<MemberId> _members = [];
    private ServedSession? _session;
    private long _connectedAt;
    private ulong _requests;

    public int ProcessId { get; } = world.Checks.Containment.NextProcessId();

    public RecordedProcess Process => new(ProcessId, StartTicks: 1);

    public bool IsAlive { get; private set; } = true;

    public long PausedUntil { get; set; }

    public bool IsPaused => machine.Paused || (world.Now < PausedUntil && !world.Healing);

    /// <summary>What it holds or has requested.</summary>
    public List<UserLock> Locks { get; } = [];

    /// <summary>The locks that a server must reckon with, which knows only what this process has sent.</summary>
    public IEnumerable<UserLock> PossibleLocks => Locks.Concat(_unreported);

    /// <summary>Its entries in the daemon's list of holders.</summary>
    public SimulatedHolder[] Registrations => Array.FindAll(node.Holders.Table.All, each => each.Name.Process.Id == ProcessId);

    /// <summary>The locks that it has yet to request, and then keeps. Null for a client that acts at random.</summary>
    public Queue<(string Name, LockMode Mode)>? Script { get; set; }

    private ContainmentChecker Checker => world.Checks.Containment;

    private LockLedger Ledger => Checker.Space.Ledger;

    private MemberId Owner => new(FirstOwner + (ulong)ProcessId);

    public SessionName NameAt(MemberId member) => new(member, (ulong)ProcessId);

    public void Welcomed(MemberId member) => _members.AddRange(_members.Contains(member) ? [] : [member]);

    public void Exit(string why)
    {
        world.Trace.Line(machine.Number, $"{this} is dead: {why}");
        IsAlive = false;
        Ledger.Departed(Owner);
        Locks.Clear();
        node.Clients.Remove(this);
    }

    public void Tick()
    {
        if (IsPaused || node.Server is { Member.Process.Hangs: true })
        {
            _connectedAt = world.Now;
            return;
        }

        if (_requests == 0)
        {
            _connectedAt = world.Now; // It has no session to lose yet.
        }

        if (_session is null || _session.Server != node.Server)
        {
            Reconnect();
        }

        if (_session is not null)
        {
            _connectedAt = world.Now;
            _members.RemoveAll(member => member != _session.Server.Self && _session.Server.TryRelease(this, member));
            Array.ForEach([.. Locks], ReadAnswer);
        }

        if (Script is null)
        {
            Act();
        }

        while (Script is { Count: > 0 } && _session?.TryRegister() == true)
        {
            (string Name, LockMode Mode) next = Script.Dequeue();
            Request(next.Name, next.Mode, LockFlags.None);
        }
    }

    public override string ToString() => $"client {ProcessId} on {machine.Name}";

    // Answers that it had not read are lost.
    private void Reconnect()
    {
        _session = node.Server?.Accept(this);
        if (_session?.TryResume() == true)
        {
            _unreported.Clear();
        }
        else if (_session is not null || world.Now - _connectedAt > SimTime.Seconds(Script is null ? 8 : 15))
        {
            _session = null;
            Checker.Lost(this);
            Exit("it could not resume its session");
        }
    }

    private void ReadAnswer(UserLock entry)
    {
        if (_session!.TakeAnswer(entry) is not { } answer)
        {
            return;
        }

        LockStatus status = answer.Failure is { } failure ? SimulatedLock.StatusOf(entry, failure, "") : LockStatus.Granted;
        LockGrant held = answer.Held;
        Checker.Space.Record(machine, entry, new(entry.Id, entry.Operation, status, held.Mode, held.Token, held.Demoted));
        Checker.Answered(entry, status);
        if (!entry.IsHeld)
        {
            Locks.Remove(entry);
        }
    }

    private void Act()
    {
        int turn = random.Below(4 * MaxLocks);
        if (Checker.Space.IsFinishing)
        {
            Locks.FindAll(each => !each.IsAsking).ForEach(Release);
        }
        else if (turn < Locks.Count)
        {
            Use(Locks[turn]);
        }
        else if (turn < MaxLocks && _session?.TryRegister() == true)
        {
            (string name, LockMode mode) = StrainingRequests.Draw(world, machine, random) is var (resource, weak)
                ? (resource.Text, weak)
                : (Checker.DrawName(random), random.Pick(s_modes));
            Request(name, mode, DrawFlags());
        }
    }

    private void Request(string name, LockMode mode, LockFlags flags)
    {
        LockId id = new(Owner, ++_requests);
        Ledger.Requested(id, name, mode, flags, parent: null);
        Locks.Add(Ledger.Find(id)!);
        _session!.Ask(Locks[^1]);
    }

    private void Use(UserLock entry)
    {
        if (entry.IsAsking && (Checker.IsOwed(entry) || random.Chance(0.7)))
        {
            return;
        }

        if (!entry.IsHeld || random.Chance(0.5))
        {
            Release(entry);
        }
        else if (entry.IsAsking)
        {
            entry.CancelTried = true;
            _session?.Cancel(entry);
        }
        else
        {
            Ledger.Converting(entry.Id, random.Pick(s_modes), DrawFlags(), writing: default);
            _session?.Ask(entry);
        }
    }

    private void Release(UserLock entry)
    {
        world.Trace.Line(machine.Number, $"{this} releases {entry} on {entry.Resource}");
        Locks.Remove(entry);
        Ledger.Unlocked(entry.Id);
        if (_session is null)
        {
            _unreported.Add(entry);
        }
        else
        {
            _session.Release(entry.Id.Number);
        }
    }

    private LockFlags DrawFlags() => random.Chance(0.1) ? LockFlags.NoQueue : LockFlags.None;
}
