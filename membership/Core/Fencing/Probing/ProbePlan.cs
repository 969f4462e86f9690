using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>One member's part of a <see cref="ProbeAssignment"/>: what it probes, and what it reports. Immutable.</summary>
public sealed class ProbePlan
{
    /// <summary>Every entry goes to every member, so a first round takes about this many reports, however long it is.</summary>
    internal const int ReportsInARound = 6;

    private readonly NodeId _self;
    private readonly SortedDictionary<string, ProbedDevice> _devices;
    private readonly PathState[] _reported;

    internal ProbePlan(NodeId self, List<ProbeDuty> duties, SortedDictionary<string, ProbedDevice> devices, PathState[] reported)
    {
        _self = self;
        Duties = duties;
        _devices = devices;
        _reported = reported;
    }

    /// <summary>Ordered by device.</summary>
    public IReadOnlyList<ProbeDuty> Duties { get; }

    /// <summary>Whether members follow plans. In a small cluster, or beside older builds, each probes every path.</summary>
    public static bool Applies(ClusterState state) => Applies(state.FeatureLevel, state.Nodes.Count);

    /// <summary>A member's plan for the devices of the cluster.</summary>
    public static ProbePlan For(ClusterState state, NodeId member) => ProbeAssignment.Of(state).PlanOf(member);

    /// <summary>The targets that have probers at a device.</summary>
    public IEnumerable<string> CoveredBy(string device) => LevelsOf(device).Select(level => level.Target.Name);

    /// <summary>
    /// What the member should report now. A path without a verdict withdraws a report that no probe keeps true any more.
    /// </summary>
    /// <param name="found">
    /// Its newest result for each path, in the device's present version. The caller forgets a result when its path leaves the
    /// duties, and one from outside the duties after a probe interval.
    /// </param>
    public List<PathState> News(IReadOnlyCollection<PathState> found)
    {
        Dictionary<(string, string), PathState> results = found.ToDictionary(KeyOf);
        Dictionary<(string, string), PathState> reported = _reported.ToDictionary(KeyOf);
        Dictionary<string, ProbeDuty> duties = Duties.ToDictionary(duty => duty.Device);
        HashSet<(string, string)> kept =
            [.. Duties.SelectMany(duty => duty.Targets.Where(each => !each.IsTrial).Select(each => (duty.Device, each.Name)))];
        ILookup<string, PathState> reportedAt = _reported.ToLookup(path => path.Device);
        List<PathState> news = [];
        bool isDue = false;
        foreach (IGrouping<string, PathState> paths in found.GroupBy(path => path.Device))
        {
            ProbeDuty? duty = duties.GetValueOrDefault(paths.Key);
            ILookup<string, ProbedLevel> levels = LevelsOf(paths.Key).ToLookup(level => level.Target.Name);
            kept.UnionWith(paths.Where(path => levels.Contains(path.Target)
                ? levels[path.Target].Any(level => IsWanted(path, level, results))
                : duty is { Lists: true }).Select(KeyOf));
            PathState[] changed =
                [.. paths.Where(path => kept.Contains(KeyOf(path)) && !IsSame(path, reported.GetValueOrDefault(KeyOf(path))))];
            news.AddRange(changed);

            // Only more of the same waits: a first result, with a verdict that the member has reported for another target.
            ProbeTarget[] own = [.. (duty?.Targets ?? []).Where(target => !target.IsTrial)];
            bool mayWait = changed.Length * ReportsInARound < own.Length
                && own.Any(target => !results.ContainsKey((paths.Key, target.Name)))
                && changed.All(path => levels.Contains(path.Target) && !reported.ContainsKey(KeyOf(path))
                    && reportedAt[paths.Key].Any(other => other.Failure == path.Failure));
            isDue |= changed.Length > 0 && !mayWait;
        }

        PathState[] withdrawn =
        [
            .. _reported.Where(path => !kept.Contains(KeyOf(path))).Select(path => new PathState
            {
                Device = path.Device,
                DeviceVersion = path.DeviceVersion,
                Target = path.Target,
                IsOfFile = path.IsOfFile,
            }),
        ];
        return isDue || withdrawn.Length > 0 ? [.. news, .. withdrawn] : [];
    }

    internal static bool Applies(uint featureLevel, int nodes) =>
        featureLevel >= FeatureLevels.Tolerance && nodes > ProbeAssignment.ProbersOfATarget + 1;

    private static (string, string) KeyOf(PathState path) => (path.Device, path.Target);

    // The detail is no change: how long something took must not make the log grow.
    private static bool IsSame(PathState one, PathState? other) =>
        other is not null
        && (one.DeviceVersion, one.Verdict, one.Failure, one.IsPassive, one.SeenIdentity)
            == (other.DeviceVersion, other.Verdict, other.Failure, other.IsPassive, other.SeenIdentity);

    private List<ProbedLevel> LevelsOf(string device) => _devices.GetValueOrDefault(device)?.Levels ?? [];

    /// <summary>Whether the result of a trial, of an operator's probe or of an attempt adds to what the probers report.</summary>
    private bool IsWanted(PathState path, ProbedLevel level, Dictionary<(string, string), PathState> results)
    {
        if (level.Target.Id == _self)
        {
            return false;
        }

        return path.Verdict == PathVerdict.PathBroken
            ? !level.NeedsTrials || level.Reporters.Count(other => other != _self) < ProbeAssignment.ProbersOfATarget
            : (level.NeedsTrials || (level.IsTargetUp && level.Able.Length < ProbeAssignment.ProbersOfATarget))
                && level.Devices.All(device =>
                    results.GetValueOrDefault((device, path.Target))?.Verdict == PathVerdict.PathSound);
    }
}
