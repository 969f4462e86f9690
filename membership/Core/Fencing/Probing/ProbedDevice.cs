using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Divides a device's request budget among the members: their rates add up to one probe a second at most.</summary>
/// <param name="name">The device's name.</param>
/// <param name="config">Null for a device of a file.</param>
internal sealed class ProbedDevice(string name, FenceDeviceConfig? config)
{
    /// <summary>How many probes the device may get at once from all its probers together.</summary>
    private const int Burst = 12;

    /// <summary>The time for probers to report before others assume that they can't.</summary>
    private static readonly TimeSpan s_firstReport = TimeSpan.FromSeconds(8);

    private NodeId[] _listers = [];
    private bool _needsLister;
    private SortedDictionary<NodeId, int>? _load;

    public List<ProbedLevel> Levels { get; } = [];

    public ulong Point => Levels.Count > 0 ? Levels[0].Point : ProberRing.PointOf(name);

    /// <summary>A device that takes several actions at once takes as many probes. A watchdog gets no request at all.</summary>
    private TimeSpan Gap =>
        BuiltInAgents.Find(config?.Agent) is { GetsNoRequests: true } ? TimeSpan.FromMilliseconds(1)
        : TimeSpan.FromSeconds(1) / Math.Max(config?.Concurrency ?? 1, 1);

    /// <summary>
    /// For a device that lists its targets itself. A failed listing leaves no report, so silence counts as failure.
    /// </summary>
    public void ChooseListers(ProberRing members)
    {
        NodeId[] able = [.. Levels.SelectMany(level => level.Able).Distinct().OrderBy(each => ProberRing.Distance(Point, each))];
        _listers = [.. able.Concat(members.From(Point)).Distinct().Take(ProbeAssignment.ProbersOfATarget)];
        _needsLister = able.Length == 0;
    }

    /// <param name="member">The member.</param>
    /// <param name="turn">Its place in the order of trials, from 0.</param>
    /// <param name="members">How many places there are.</param>
    /// <returns>Null if it has nothing to do here.</returns>
    public ProbeDuty? DutyOf(NodeId member, int turn, int members)
    {
        _load ??= Load();
        int needy = Levels.Count(level => level.NeedsTrials);
        if (needy == 0 && !_needsLister && !_load.ContainsKey(member))
        {
            return null;
        }

        List<ProbeTarget> targets = TargetsOf(member, turn, needy);

        // One bad outlet must not halve the pace of all the others.
        double forTrials = _needsLister || 2 * needy >= Levels.Count ? 0.5 : needy > 0 ? 0.125 : 0;
        if (_load.TryGetValue(member, out int own))
        {
            TimeSpan gap = Gap * _load.Values.Sum() / own / (1 - forTrials);
            int late = Math.Max(_load.Keys.Count(other => other.CompareTo(member) <= 0) - Burst, 0);
            return new ProbeDuty(name, targets, gap, Math.Max(Burst / _load.Count, 1), Gap * late)
            {
                Lists = _listers.Contains(member),
                IsBatched = own > ProbePlan.ReportsInARound,
            };
        }

        TimeSpan slot = Gap / forTrials;
        TimeSpan wait = Levels.Exists(level => level.HasLocalFailure) ? slot : s_firstReport;
        return targets.Count == 0 && !_needsLister
            ? null
            : new ProbeDuty(name, targets, slot * members, Burst: 1, wait + (slot * turn)) { Lists = _needsLister };
    }

    private SortedDictionary<NodeId, int> Load()
    {
        SortedDictionary<NodeId, int> load = [];
        foreach (NodeId prober in Levels.SelectMany(level => level.Probers).Concat(_listers))
        {
            load[prober] = load.GetValueOrDefault(prober) + 1;
        }

        return load;
    }

    private List<ProbeTarget> TargetsOf(NodeId member, int turn, int needy)
    {
        List<ProbeTarget> targets = [];
        foreach (ProbedLevel level in Levels.Where(level => level.Target.Id != member))
        {
            if (level.Probers.Contains(member))
            {
                long place = level.Probers.Count(other => other.CompareTo(member) < 0);
                targets.Add(
                    new(level.Target.Name, (int)((place + level.Target.Id.Value) % level.Probers.Length), IsTrial: false));
            }
            else if (level.NeedsTrials)
            {
                targets.Add(new(level.Target.Name, ProbeAssignment.ProbersOfATarget + (turn++ % needy), IsTrial: true));
            }
        }

        return [.. targets.OrderBy(target => target.Rank).DistinctBy(target => target.Name)];
    }
}
