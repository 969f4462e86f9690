using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Derives from the members' reports whether a target could be fenced. A member can carry out a level when it has found every one of its paths sound, in the present
/// version of each device. Ready: two members can carry out the first level, or the only other one that is up. Degraded: anybody can carry out any level.
/// </summary>
internal static class ReadinessRules
{
    private const int MostNamed = 3;

    /// <param name="target">The node that would be fenced.</param>
    /// <param name="up">How many nodes are up; null if so many that only some of them probe the target.</param>
    /// <param name="find">Finds a node.</param>
    /// <param name="topology">Devices and levels.</param>
    /// <param name="paths">The members' reports.</param>
    public static TargetReadiness Of(NodeRecord target, int? up, Func<NodeId, NodeRecord?> find, FenceTopology topology, FencePaths paths)
    {
        if (topology.Devices.Count == 0 || target.IsArbiter)
        {
            return TargetReadiness.Unknown;
        }

        TargetPlan plan = topology.PlanOf(target);
        if (plan.Levels.Count == 0)
        {
            string none = plan.IsNamed ? string.Join("; ", plan.Unusable) : "no fence device names it";
            return new TargetReadiness(Readiness.NotReady, none);
        }

        int? others = up - (target.State == NodeLifeState.Up ? 1 : 0);
        if (others == 0)
        {
            return new TargetReadiness(Readiness.NotReady, "no other member is up to carry it out");
        }

        List<NodeRecord> reporters = Reporters(target, find, paths);
        List<FenceLevel> active = [.. plan.Levels.Where(level => !IsPassive(level, target, paths))];
        if (active.Count == 0)
        {
            return new TargetReadiness(Readiness.NotReady, "its levels only wait for a crash dump; add one that stops a hung node");
        }

        List<LevelView> views =
            [.. active.Select(level => Distrusted(level, target, topology) ?? View(level, target, others, reporters, paths))];
        bool isTrusted = active.TrueForAll(level => Distrusted(level, target, topology) is null);
        if (views[0].Able >= Math.Min(2, others ?? 2) && plan.Unusable.Count == 0 && isTrusted)
        {
            return new TargetReadiness(Readiness.Ready, "");
        }

        string because = string.Join("; ", plan.Unusable.Concat(views.Select(view => view.Words)));
        Readiness readiness = views.Any(view => view.Able > 0) ? Readiness.Degraded
            : views.Any(view => view.IsProbed) ? Readiness.NotReady
            : Readiness.Unknown;
        return new TargetReadiness(readiness, readiness == Readiness.Unknown ? "not probed yet" : because);
    }

    /// <summary>Whether a member's present life has found all paths of a level sound; null when it has not probed them all and found none broken.</summary>
    public static bool? CanCarryOut(NodeRecord member, FenceLevel level, NodeId target, FencePaths paths)
    {
        bool allSound = level.Devices.Count > 0;
        foreach (string device in level.Devices)
        {
            PathRecord? path = paths.Find(device, target, member.Id);
            if (path?.State.Verdict == PathVerdict.PathBroken)
            {
                return false;
            }

            allSound &= path is not null;
        }

        return allSound ? true : null;
    }

    public static bool IsDistrusted(FenceLevel level, NodeRecord target, FenceTopology topology) =>
        Distrusted(level, target, topology) is not null;

    /// <summary>The members that are up and have reported anything about the target, by number. With a thousand members that is a handful.</summary>
    private static List<NodeRecord> Reporters(NodeRecord target, Func<NodeId, NodeRecord?> find, FencePaths paths)
    {
        SortedSet<NodeId> numbers = [.. paths.About(target.Id).Select(path => path.Reporter)];
        numbers.Remove(target.Id);
        return [.. numbers.Select(find).OfType<NodeRecord>().Where(reporter => reporter.State == NodeLifeState.Up)];
    }

    private static bool IsPassive(FenceLevel level, NodeRecord target, FencePaths paths) =>
        paths.About(target.Id).Any(path => path.State.IsPassive && level.Devices.Contains(path.Device));

    /// <summary>What one member has found against a device breaks the level for all, whatever their last probes said.</summary>
    private static LevelView? Distrusted(FenceLevel level, NodeRecord target, FenceTopology topology)
    {
        foreach (string device in level.Devices)
        {
            DeviceTrust trust = TrustRules.Find(target, DeviceKey.Of(topology.FindDevice(device)!));
            if (trust.Standing >= DeviceStanding.StandingOffWhileRunning)
            {
                return new LevelView(0, IsProbed: true, $"level {level.Number} needs {device}, which reported {target.Name} off while it was running");
            }
        }

        return null;
    }

    private static LevelView View(FenceLevel level, NodeRecord target, int? others, List<NodeRecord> reporters, FencePaths paths)
    {
        List<string> able = [];
        List<string> unable = [];
        bool isProbed = false;
        foreach (NodeRecord member in reporters)
        {
            isProbed |= level.Devices.Any(device => paths.Find(device, target.Id, member.Id) is not null);
            if (CanCarryOut(member, level, target.Id, paths) == true)
            {
                able.Add(member.Name);
            }
            else
            {
                unable.Add($"{member.Name}: {WhyNot(member, level, target, paths)}");
            }
        }

        int silent = (others - reporters.Count) ?? 0;
        string from = able.Count == 0 ? "from no member" : $"from {Names(able)}";
        string why = unable.Count == 0 ? "" : $" ({Names(unable)})";
        string rest = silent == 0 ? "" : $", not probed from {silent} {(silent == 1 ? "other" : "others")}";
        return new LevelView(able.Count, isProbed, $"level {level.Number} works {from}{why}{rest}");
    }

    private static string WhyNot(NodeRecord member, FenceLevel level, NodeRecord target, FencePaths paths)
    {
        foreach (string device in level.Devices)
        {
            PathRecord? path = paths.Find(device, target.Id, member.Id);
            if (path?.State.Verdict == PathVerdict.PathBroken)
            {
                return $"{device} {(path.State.Failure.Length > 0 ? path.State.Failure : "broken")}";
            }
        }

        return $"{level.Devices.First(device => paths.Find(device, target.Id, member.Id) is null)} not probed";
    }

    private static string Names(List<string> all) => all.Count <= MostNamed
        ? string.Join(", ", all)
        : $"{string.Join(", ", all.Take(MostNamed))} and {all.Count - MostNamed} more";

    private sealed record LevelView(int Able, bool IsProbed, string Words);
}
