using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Why a drill failed, and what to do about it.</summary>
internal sealed record DrillFailure(string Cause, string Remedy)
{
    /// <summary>Something else came in between. It is no verdict on the level.</summary>
    public static DrillFailure Interrupted(string cause) => new(cause, "run the drill again when the cluster is healthy");

    public static DrillFailure OfAttempt(FenceAttempt attempt, string node) => new(
        $"level {attempt.Level} failed ({attempt.Failure}): {attempt.Detail.TrimEnd('.')}",
        $"fix {(attempt.Device.Length > 0 ? attempt.Device : "the level's devices")}, then run the drill again; "
        + $"{node} rejoins if it still runs, or is fenced through any of its levels");

    public static DrillFailure OfBystander(FenceDrill drill, string node, string other, bool distrustsOther) => new(
        $"{other} fell silent when {DrillLevels.Names(drill.Level)} acted on {node}, so that level is not trusted for it"
        + (distrustsOther ? $"; the devices of {other} may be exchanged with it, and are not trusted either" : ""),
        $"check the addresses and plugs of both nodes and configure their devices again; if {other} is off and is not fenced, "
        + "switch it on by hand");

    public static DrillFailure SameBoot(FenceDrill drill, string node) => new(
        $"{node} was reported as stopped, but its machine has not rebooted",
        $"find out what {DrillLevels.Names(drill.Level)} really switches, and reboot {node}");

    public static DrillFailure NotSwitchedOn(FenceDrill drill, string node) => new(
        $"{node} was switched off, but could not be switched on",
        $"switch it on by hand, and see 'clusterctl fence history {node}' for the error of {DrillLevels.Names(drill.Level)}");

    public static DrillFailure OfTimeout(FenceDrill drill, DrillStep step, NodeRecord node, ClusterState state)
    {
        string after = $"after {SettingsForms.Ms(TimeSpan.FromMilliseconds(step.TimedOutMs))}";
        return drill.Phase switch
        {
            DrillPhase.DrillDraining when DrillRules.WhyNotDrained(node, state) is { } why => new(
                $"{why} {after}", "have the locks released, or raise the drain timeout; nothing was switched off"),
            DrillPhase.DrillDraining or DrillPhase.DrillChecking => new(
                $"the leader has not heard {string.Join(", ", step.Unheard.DefaultIfEmpty("every other node"))} {after}",
                "check 'clusterctl links', then run the drill again"),
            DrillPhase.DrillFencing => new(
                $"level {drill.Level.Number} has given no result {after}",
                $"'clusterctl status' shows what fence operation {drill.Operation} waits for; it may use every level now"),
            _ when node.State == NodeLifeState.Up => new(
                $"{node.Name} has rejoined, but is not unfenced {after}", $"see 'clusterctl fence history {node.Name}'"),
            _ when drill.Evidence == Evidence.FabricCut => new(
                $"{node.Name} was cut off, but was not rebooted {after}", "reboot it by hand; it rejoins by itself"),
            _ => new(
                $"{node.Name} has not rejoined {after}",
                "check on its console that it boots and starts clusterd, or raise the boot timeout"),
        };
    }
}
