using Cluster.Consensus;
using Cluster.Simulation.Disks;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// State machine safety (Raft figure 3): one entry at each index, for ever, at all nodes, in order, each once a process life. And S7: what anybody
/// calls committed is durable on a majority.
/// </summary>
internal sealed class CommittedLogChecker(World world) : Checker(world)
{
    private readonly List<LogEntry> _committed = [];
    private readonly List<(LogEntry Entry, ClusterConfiguration Before)> _unsettled = [];
    private readonly SortedDictionary<(uint, int), ulong> _next = [];
    private readonly ClusterConfiguration _first = new(world.Plan.Voters);

    public override string Rule => "S7";

    /// <returns>True when nobody knew before that this entry is committed.</returns>
    public bool Observe(Daemon at, in LogEntry entry)
    {
        (uint, int) key = (at.Machine.Number, at.Life);
        ulong expected = _next.GetValueOrDefault(key) + 1;
        if (entry.Index.Value != expected)
        {
            Fail($"{at.Machine.Name} reports {entry.Index} as committed; the next one is @{expected}");
        }

        _next[key] = expected;
        if (expected <= (ulong)_committed.Count)
        {
            LogEntry known = _committed[(int)expected - 1];
            if (known.Term != entry.Term || known.Kind != entry.Kind || !known.Payload.Span.SequenceEqual(entry.Payload.Span))
            {
                Fail($"{at.Machine.Name} commits another entry at {entry.Index} ({entry.Term}) than was committed before ({known.Term})");
            }

            return false;
        }

        _unsettled.Add((entry, ConfigurationOf(at)));
        _committed.Add(entry);
        return true;
    }

    /// <summary>A node goes on from a snapshot.</summary>
    public void Restored(Daemon at, SnapshotMeta snapshot)
    {
        int position = (int)snapshot.Index.Value;
        if (position > _committed.Count || _committed[position - 1].Term != snapshot.Term)
        {
            Fail($"{at.Machine.Name} takes over a snapshot of {snapshot.Index}/{snapshot.Term}, which was never decided");
        }

        _next[(at.Machine.Number, at.Life)] = snapshot.Index.Value;
    }

    /// <summary>
    /// What a node wrote in this step is on its way to the disk. A configuration is in force as soon as it stands in the leader's log (Raft §6); the entry was
    /// decided before or after a change that the same step brought.
    /// </summary>
    public void Written(Daemon at)
    {
        foreach ((LogEntry entry, ClusterConfiguration before) in _unsettled)
        {
            // Who does not lead hears of it from a leader, which knew before.
            if (at.Leads && Lack(entry, before) is string && Lack(entry, ConfigurationOf(at)) is string lack)
            {
                Fail($"{at.Machine.Name} calls {entry.Index} ({entry.Term}) committed, but {lack}");
            }
        }

        _unsettled.Clear();
    }

    private ClusterConfiguration ConfigurationOf(Daemon at) => at.Machine.Disk.QueuedLog.Configuration?.Configuration ?? _first;

    /// <summary>What is missing for a majority of each half; null when nothing is.</summary>
    private string? Lack(in LogEntry entry, ClusterConfiguration configuration) =>
        Lack(entry, configuration.Voters, configuration.Votes)
        ?? (configuration.IsJoint ? Lack(entry, configuration.OutgoingVoters, configuration.OutgoingVotes) : null);

    private string? Lack(in LogEntry entry, IReadOnlyList<NodeId> half, IReadOnlyList<int> votes)
    {
        int durable = 0;
        int total = 0;
        for (int i = 0; i < half.Count; i++)
        {
            // What was acknowledged before a disk was lost counts: so many losses are what a majority is for.
            LogModel log = World.MachineOf(half[i].Value).LogOf(half[i]);
            bool isInSnapshot = log.Snapshot is { } snapshot && snapshot.Index >= entry.Index;
            total += votes[i];
            durable += isInSnapshot || log.TermAt(entry.Index) == entry.Term ? votes[i] : 0;
        }

        return 2 * durable > total ? null : $"only {durable} of the {total} votes of {string.Join(' ', half)} hold it on disk";
    }
}
