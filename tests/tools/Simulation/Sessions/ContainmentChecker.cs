using Cluster.Locks;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Checkers;
using Cluster.Simulation.LockSpaces;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Sessions;

/// <summary>
/// L6, by what the clients themselves hold and want. Each of the <see cref="OwedAnswers"/> must come within 3 s, not counting
/// the time for which a running machine has no lock server. No such server is expelled, and no client loses its session.
/// </summary>
internal sealed class ContainmentChecker(World world) : Checker(world)
{
    private const int SharedNames = 16;

    private static readonly long s_bound = SimTime.Seconds(3);
    private static readonly long s_interval = SimTime.Ms(50);

    private readonly Dictionary<UserLock, long> _owedFor = [];
    private readonly List<string> _names = [.. LockWorkload.Resources.Select(each => each.Text)];

    // Beside an unfenced node: the names that were first used after its loss, and whether each has been granted since.
    private readonly SortedDictionary<string, bool> _sinceLoss = new(StringComparer.Ordinal);
    private bool _isStarted;
    private int _numbers;

    public override string Rule => "L6";

    public LockSpaceChecker Space => World.Checks.LockSpaces[1];

    /// <summary>Generations that have started beside an unfenced member.</summary>
    public int InterimStarts { get; private set; }

    public int GrantsBesideUnfenced { get; private set; }

    private IEnumerable<LockClient> Clients => World.Machines.SelectMany(machine => machine.LockNode?.Clients ?? []);

    public int NextProcessId() => ++_numbers;

    /// <summary>A shared name, or now and then one that has never been used.</summary>
    public string DrawName(RandomStream random)
    {
        if (_names.Count < SharedNames)
        {
            _names.Add(NewName());
        }

        return _sinceLoss.Count > 0 && random.Chance(0.6) ? _sinceLoss.Keys.ElementAt(random.Below(_sinceLoss.Count))
            : random.Chance(0.1) ? NewName()
            : random.Pick(_names);
    }

    /// <summary>From now on the only faults are those that L6 covers.</summary>
    public void Start()
    {
        _isStarted = true;
        Inspect();
    }

    /// <summary>
    /// A node that has stopped also blocks what it may master, which clients can't know. But a new name that is granted without
    /// it does not depend on it, and is owed from then on. So a restart must block no more than before.
    /// </summary>
    public void NodeLost()
    {
        _owedFor.Clear();
        _sinceLoss.Clear();
        while (_sinceLoss.Count < SharedNames)
        {
            _sinceLoss.Add(NewName(), false);
        }
    }

    public void AllNodesBack() => _sinceLoss.Clear();

    /// <summary>A client does not give such a request up, which would hide the stall.</summary>
    public bool IsOwed(UserLock waiter) => _owedFor.ContainsKey(waiter);

    public void Answered(UserLock waiter, LockStatus status)
    {
        _owedFor.Remove(waiter);
        if (status == LockStatus.Granted && _sinceLoss.ContainsKey(waiter.Resource))
        {
            _sinceLoss[waiter.Resource] = true;
            GrantsBesideUnfenced++;
        }
    }

    public void Lost(LockClient client)
    {
        if (_isStarted)
        {
            Fail($"{client} has lost its session in a restart of its server");
        }
    }

    /// <summary>S3 for clients: whatever a start purges, each holder is still registered for a member that it keeps.</summary>
    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (!first || clusterEvent.GroupStart is not { } start || !World.Plan.HasSessionsIn(start.Group))
        {
            return;
        }

        InterimStarts += start.Unfenced.Count > 0 ? 1 : 0;
        ulong[] kept = [.. start.Members.Select(each => each.Member), .. start.Unfenced.Select(each => each.Member.Member)];
        foreach (LockClient client in Clients.Where(client => client.Locks.Exists(each => each.IsHeld)))
        {
            if (!client.Registrations.Any(each => !each.IsIdle && kept.Contains(each.Member.Value)))
            {
                throw new ViolationException(
                    "S3", $"generation {start.Generation} starts while {client} holds a lock that no member answers for");
            }
        }
    }

    private bool MayNeedLostNode(string name) => _sinceLoss.Count > 0 && !_sinceLoss.GetValueOrDefault(name);

    private string NewName() => $"r{++_numbers}";

    private void Inspect()
    {
        Machine[] running = [.. World.Members.Where(machine => machine is { IsOn: true, Paused: false })];
        if (running.SelectMany(machine => machine.Holders).FirstOrDefault(each => each.HasEnded && !each.Left) is { } ended)
        {
            Fail($"{ended.Endpoint} is expelled, but it was healthy");
        }

        long passed = running.All(machine => machine.LockNode?.Server is not null) ? s_interval : 0;
        OwedAnswers owed = new(
            running: [.. Clients.Where(client => !client.IsPaused).SelectMany(client => client.Locks)],
            paused: [.. Clients.Where(client => client.IsPaused).SelectMany(client => client.PossibleLocks)]);
        foreach (UserLock waiter in owed.Waiters.Where(each => !MayNeedLostNode(each.Resource)))
        {
            if ((_owedFor[waiter] = _owedFor.GetValueOrDefault(waiter) + passed) > s_bound)
            {
                Fail($"{waiter.Id} has waited for {waiter.Asked} on {waiter.Resource} for over {SimTime.Text(s_bound)}, but "
                    + (_sinceLoss.Count > 0 ? "that was granted beside the unfenced node before" : "no client is in its way"));
            }
        }

        World.After(s_interval, Inspect);
    }
}
