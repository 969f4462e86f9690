using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The fence devices of the whole cluster, and which of them make which level of which target. Read it; only <see cref="ClusterState"/> changes it.
/// </summary>
/// <remarks>
/// A target that entries of the topology name uses these levels only; where several name it, those by name count, else those by pattern, else those by labels. Any
/// other target uses the levels that the devices carry which name it. A level with a device that is disabled, or was wrong about the target, is not used: that the other devices of the level have
/// done their part proves too little.
/// </remarks>
public sealed class FenceTopology
{
    private readonly SortedDictionary<string, FenceDeviceRecord> _devices = new(StringComparer.Ordinal);
    private readonly Dictionary<string, TargetPlan> _plans = new(StringComparer.Ordinal);
    private readonly Func<string, NodeId, bool> _isListed;
    private readonly StaleTargets _stale;
    private readonly MembershipMutations _mutations;
    private List<(TopologyLevel Entry, TargetMatcher Matcher)> _entries = [];
    private int _listsByItself;
    private int _unfencing;

    internal FenceTopology(Func<string, NodeId, bool> isListed, StaleTargets stale, MembershipMutations mutations)
    {
        _isListed = isListed;
        _stale = stale;
        _mutations = mutations;
    }

    /// <summary>All devices, ordered by name.</summary>
    public IReadOnlyCollection<FenceDeviceRecord> Devices => _devices.Values;

    /// <summary>The entries of the topology, as given. Shared: do not change them.</summary>
    public IReadOnlyList<TopologyLevel> Entries { get; private set; } = [];

    /// <summary>The log index of the last change of the entries; 0 before the first.</summary>
    public ulong Version { get; private set; }

    /// <summary>Who made that change.</summary>
    public string Who { get; private set; } = "";

    /// <summary>Wall clock of that change, Unix milliseconds, for people.</summary>
    public long ChangedAtUnixMs { get; private set; }

    /// <summary>Finds a device.</summary>
    public FenceDeviceRecord? FindDevice(string name) => _devices.GetValueOrDefault(name);

    /// <summary>Whether any device or entry names this node: if none does, the daemons' own configuration files count.</summary>
    public bool Names(NodeRecord node) => PlanOf(node).IsNamed;

    /// <summary>The levels at which this node can be fenced, in ascending order.</summary>
    public IReadOnlyList<FenceLevel> LevelsOf(NodeRecord node) => PlanOf(node).Levels;

    /// <summary>The devices that must let this node in, when it joins, before it may hold anything; by name.</summary>
    public IReadOnlyList<string> UnfencingOf(NodeRecord node) => PlanOf(node).Unfencing;

    /// <summary>Whether each of this node's levels has a fabric device, and so proves only that it is cut off.</summary>
    public bool OnlyCutsOff(NodeRecord node) => PlanOf(node) is { Levels.Count: > 0 } plan
        && plan.Levels.All(level => level.Devices.Any(plan.Unfencing.Contains));

    /// <summary>How long the devices of a level may take together: they work at the same time. One that says nothing of it takes the attempt deadline.</summary>
    internal TimeSpan DeadlineOf(FenceLevel level, AttemptAction action, NodeRecord? target, ClusterSettings settings)
    {
        TimeSpan ordinary = settings.Fencing.AttemptDeadline;
        TimeSpan extra = action == AttemptAction.SwitchOn ? TimeSpan.Zero : SelfFencingDeadline.ExtraFor(target, settings.Timing);
        TimeSpan longest = TimeSpan.Zero;
        foreach (string name in level.Devices)
        {
            FenceDeviceConfig? device = FindDevice(name)?.Config;
            uint? own = action == AttemptAction.SwitchOn
                ? device is { HasOnTimeoutMs: true } ? device.OnTimeoutMs : null
                : device is { HasOffTimeoutMs: true } ? device.OffTimeoutMs : null;
            TimeSpan deadline = (own is { } given ? TimeSpan.FromMilliseconds(given) : ordinary)
                + (SelfFencingDeadline.AppliesTo(device?.Agent) ? extra : TimeSpan.Zero);
            longest = deadline > longest ? deadline : longest;
        }

        // Only the executor knows the devices of its own file, and it shortens this if none of them waits for a watchdog.
        return longest == TimeSpan.Zero ? ordinary + extra : longest;
    }

    /// <summary>Between what and what lies the delay before the first device of a level acts on a target, milliseconds.</summary>
    internal (uint LeastMs, uint MostMs) DelayOf(FenceLevel level, string target)
    {
        if (level.Devices.Count == 0 || FindDevice(level.Devices[0])?.Config is not { } first)
        {
            return (0, 0);
        }

        uint least = first.TargetDelays.FirstOrDefault(delay => delay.Target == target)?.DelayMs ?? first.DelayBaseMs;
        return (least, Math.Max(least, first.DelayMaxMs));
    }

    /// <summary>Whether reports can change which nodes a device names.</summary>
    internal bool HasListedTargets => _listsByItself > 0;

    internal bool HasUnfencing => _unfencing > 0;

    internal TargetPlan PlanOf(NodeRecord node)
    {
        if (!_plans.TryGetValue(node.Name, out TargetPlan? plan))
        {
            plan = MakePlan(node);
            _plans.Add(node.Name, plan);
        }

        return plan;
    }

    /// <summary>Devices, entries, reports or the list of nodes have changed.</summary>
    internal void Forget()
    {
        _plans.Clear();
        _stale.AddAll();
    }

    /// <summary>The same for one node.</summary>
    internal void Forget(string node)
    {
        _plans.Remove(node);
        _stale.Add(node);
    }

    internal void Put(FenceDeviceRecord device)
    {
        Remove(device.Name);
        Change(device, 1);
        _devices[device.Name] = device;
    }

    internal void Remove(string name)
    {
        if (_devices.Remove(name, out FenceDeviceRecord? device))
        {
            Change(device, -1);
        }
    }

    internal void Replace(IReadOnlyList<TopologyLevel> entries, ulong version, string who, long changedAtUnixMs)
    {
        Entries = entries;
        Version = version;
        Who = who;
        ChangedAtUnixMs = changedAtUnixMs;
        _entries = [.. entries.Select(entry => (entry, new TargetMatcher(entry.Targets ?? new TargetSelector())))];
        Forget();
    }

    internal void Clear()
    {
        _devices.Clear();
        _listsByItself = 0;
        _unfencing = 0;
        Replace([], 0, "", 0);
    }

    /// <summary>A device comes or goes, and is not in the table at this moment.</summary>
    private void Change(FenceDeviceRecord device, int by)
    {
        _listsByItself += device.Matcher.ListedByDevice ? by : 0;
        _unfencing += device.Config.UnfencesAtJoin ? by : 0;
        TargetMatcher[] users =
            [device.Matcher, .. _entries.Where(each => each.Entry.Devices.Contains(device.Name)).Select(each => each.Matcher)];

        // The first and the last device change the readiness of nodes that they do not name.
        if (_devices.Count == 0 || users.Any(matcher => matcher.OnlyNames is null))
        {
            Forget();
            return;
        }

        foreach (string node in users.SelectMany(matcher => matcher.OnlyNames!))
        {
            Forget(node);
        }
    }

    private TargetPlan MakePlan(NodeRecord node)
    {
        SortedDictionary<int, List<string>> levels = [];
        List<string> used = [];
        bool byTopology = AddEntries(node, levels);
        bool isNamed = byTopology;
        string[] ofEntries = [.. levels.Values.SelectMany(devices => devices)];
        foreach (FenceDeviceRecord device in _devices.Values)
        {
            bool names = device.Matcher.Match(node) != TargetMatch.None || (device.Matcher.ListedByDevice && _isListed(device.Name, node.Id));
            isNamed |= names;
            if (names && !byTopology)
            {
                At(levels, device.Level).Add(device.Name);
            }

            if ((names || ofEntries.Contains(device.Name)) && !device.Config.Disabled)
            {
                used.Add(device.Name);
            }
        }

        List<FenceLevel> usable = [];
        List<string> unusable = [];
        foreach ((int number, List<string> devices) in levels)
        {
            if (devices.Find(name => _devices[name].Config.Disabled) is { } disabled)
            {
                unusable.Add($"level {number} needs {disabled}, which is disabled");
            }
            else if (devices.Find(name => _devices[name].IsDisprovedFor(node.Name)) is { } disproved)
            {
                unusable.Add(EventReasons.Disproved(number, disproved, node.Name));
            }
            else
            {
                usable.Add(new FenceLevel(number, devices));
                if (Mutants.IsOn(_mutations, MembershipMutations.UseOneDeviceOfALevel))
                {
                    usable[^1] = new FenceLevel(number, devices[..1]);
                }
            }
        }

        return new TargetPlan(isNamed, usable, unusable, used.FindAll(name => _devices[name].Config.UnfencesAtJoin))
        {
            Spare = used.Where(name => !usable.Exists(level => level.Devices.Contains(name))).ToArray(),
        };
    }

    private bool AddEntries(NodeRecord node, SortedDictionary<int, List<string>> levels)
    {
        TargetMatch closest = TargetMatch.None;
        foreach ((_, TargetMatcher matcher) in _entries)
        {
            TargetMatch match = matcher.Match(node);
            closest = match > closest ? match : closest;
        }

        if (closest == TargetMatch.None)
        {
            return false;
        }

        foreach ((TopologyLevel entry, TargetMatcher matcher) in _entries)
        {
            if (matcher.Match(node) == closest)
            {
                List<string> devices = At(levels, entry.Level);
                devices.AddRange(entry.Devices.Where(device => !devices.Contains(device)));
            }
        }

        return true;
    }

    private static List<string> At(SortedDictionary<int, List<string>> levels, int number)
    {
        if (!levels.TryGetValue(number, out List<string>? devices))
        {
            devices = [];
            levels.Add(number, devices);
        }

        return devices;
    }
}
