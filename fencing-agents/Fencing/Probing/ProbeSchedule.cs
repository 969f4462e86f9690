namespace Cluster.Fencing;

/// <summary>
/// When which path is probed. Pure: time and chance come from outside. Paths of one device come one after the other; a path is due again after its interval, shortened or
/// lengthened by up to a fifth so that daemons that started together drift apart.
/// </summary>
internal sealed class ProbeSchedule(ProberOptions options, Func<double> chance)
{
    // A password that is refused is not tried again and again: controllers lock accounts.
    private const int MostPatience = 10;

    private const int MaxRechecksOfAReservation = 20;

    private readonly SortedDictionary<string, Entry> _entries = new(StringComparer.Ordinal);
    private Dictionary<string, RequestBudget> _budgets = [];

    /// <summary>These devices have budgets from now on. Before <see cref="Set"/>.</summary>
    public void Ration(IEnumerable<KeyValuePair<string, ProbeShare>> shares, TimeSpan now)
    {
        var former = _budgets;
        _budgets = [];
        foreach (var (device, share) in shares)
        {
            _budgets[device] = former.GetValueOrDefault(device) ?? new RequestBudget(share, now);
            _budgets[device].Share = share;
        }
    }

    public RequestBudget? BudgetOf(string device) => _budgets.GetValueOrDefault(device);

    public bool Has(FencePath path) => _entries.ContainsKey(Key(path));

    /// <summary>These are the paths from now on; those that were there keep their time.</summary>
    public void Set(IEnumerable<(FencePath Path, TimeSpan Every)> paths, TimeSpan now)
    {
        var gone = new SortedSet<string>(_entries.Keys, StringComparer.Ordinal);
        foreach (var (path, every) in paths)
        {
            var key = Key(path);
            gone.Remove(key);
            var rank = BudgetOf(path.Device)?.Share.Ranks.GetValueOrDefault(path.Target);
            if (_entries.TryGetValue(key, out var known))
            {
                (known.Every, known.Rank) = (every, rank);
            }
            else
            {
                var part = rank is { } place ? (Math.Min(place, 2) + chance()) / 3 : chance();
                var first = Part(every < options.FirstWithin ? every : options.FirstWithin, part);
                _entries[key] = new Entry(path) { Every = every, Rank = rank, NextAt = now + first };
            }
        }

        foreach (var key in gone)
        {
            _entries.Remove(key);
        }
    }

    /// <summary>The most urgent path that is due, of a device that is not at work; null when none is due.</summary>
    public FencePath? Due(TimeSpan now) =>
        Waiting().Where(entry => DueAt(entry) <= now).MinBy(entry => (entry.Urgency, entry.NextAt))?.Path;

    /// <summary>How long until the next path is due, if no probe ends before; null when there is none.</summary>
    public TimeSpan? Wait(TimeSpan now)
    {
        var next = Waiting().Select(DueAt).DefaultIfEmpty(TimeSpan.MaxValue).Min();
        return next == TimeSpan.MaxValue ? null : next > now ? next - now : TimeSpan.Zero;
    }

    /// <summary>
    /// Something is new about the target: the path is looked at soon, but not at once, so that whatever the target has to do itself after it has begun anew (say, to note on a device
    /// which life it is in) is done by then.
    /// </summary>
    public void Hurry(FencePath path, TimeSpan now)
    {
        if (_entries.TryGetValue(Key(path), out var entry) && entry is { Rank: null } or { IsProbed: true })
        {
            entry.IsHurried = true;
            entry.IsOvertaken = entry.Running;
            entry.NextAt = now + Part(entry.Every < options.FirstWithin ? entry.Every : options.FirstWithin, 0.5 + (0.5 * chance()));
        }
    }

    public void Begin(FencePath path, TimeSpan now)
    {
        BudgetOf(path.Device)?.Spend(now);
        if (_entries.TryGetValue(Key(path), out var entry))
        {
            entry.Running = true;
        }
    }

    /// <summary>A probe ended; <paramref name="finding"/> is null when it did not take place because the device was busy.</summary>
    public void End(FencePath path, PathFinding? finding, TimeSpan now)
    {
        if (!_entries.TryGetValue(Key(path), out var entry))
        {
            return;
        }

        entry.Running = false;
        entry.NextAt = now + Pause(entry, finding);
        entry.IsOvertaken = false;
        if (finding is not null)
        {
            entry.IsHurried = entry.IsProbed && finding.FailuresInARow == 1;
            entry.IsProbed = true;
        }
    }

    private TimeSpan DueAt(Entry entry) =>
        BudgetOf(entry.Path.Device)?.NextAt is { } allowed && allowed > entry.NextAt ? allowed : entry.NextAt;

    /// <summary>Paths of devices that are not at work.</summary>
    private IEnumerable<Entry> Waiting()
    {
        var busy = _entries.Values.Where(entry => entry.Running).Select(entry => entry.Path.Device).ToHashSet(StringComparer.Ordinal);
        return _entries.Values.Where(entry => !busy.Contains(entry.Path.Device));
    }

    private TimeSpan Pause(Entry entry, PathFinding? finding)
    {
        if (finding is null)
        {
            return Shorter(entry.Every);
        }

        if (finding.Probe.Failure == FenceFailure.Authentication)
        {
            entry.Patience = Math.Min(Math.Max(entry.Patience, 1) * 2, MostPatience);
            return Jittered(entry.Every * entry.Patience);
        }

        entry.Patience = 0;
        // A failure counts at once, so one that was only a hiccup should not count for long.
        // Nor should a lost reservation, which the cluster restores.
        var rechecks = finding.Probe.Failure == FenceFailure.NotEnforced ? MaxRechecksOfAReservation : 1;
        var isSoon = finding.FailuresInARow > 0 && (finding.FailuresInARow <= rechecks || entry.IsOvertaken);
        return isSoon ? Shorter(entry.Every) : Jittered(entry.Every);
    }

    private TimeSpan Shorter(TimeSpan every) => Jittered(every < options.RecheckAfter ? every : options.RecheckAfter);

    private TimeSpan Jittered(TimeSpan every) => Part(every, 0.8 + (0.4 * chance()));

    private static TimeSpan Part(TimeSpan whole, double part) => TimeSpan.FromTicks((long)(whole.Ticks * part));

    private static string Key(FencePath path) => $"{path.Device}\n{path.Target}\n{path.DeviceVersion}";

    private sealed class Entry(FencePath path)
    {
        public FencePath Path { get; } = path;

        public TimeSpan Every { get; set; }

        public TimeSpan NextAt { get; set; }

        /// <summary>Null if its device has no budget.</summary>
        public int? Rank { get; set; }

        public bool IsProbed { get; set; }

        public bool IsHurried { get; set; }

        /// <summary>Whether news came while its probe ran, so that a failure may be out of date.</summary>
        public bool IsOvertaken { get; set; }

        /// <summary>Paths queue for a budget: first those with news, then first probes, then repetitions.</summary>
        public int Urgency => Rank is not { } rank ? 0 : IsHurried ? -1 : IsProbed ? int.MaxValue : rank;

        public bool Running { get; set; }

        public int Patience { get; set; }
    }
}
