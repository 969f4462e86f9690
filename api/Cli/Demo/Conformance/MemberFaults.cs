using Cluster.Api.Contract;
using Cluster.Linux;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>Strikes the node whose program is at work, and waits until all programs are members again and work goes on.</summary>
internal sealed class MemberFaults(MemberRig rig, MemberCheck check, TimeSpan lease, CancellationToken cancellation)
{
    /// <summary>In the default order.</summary>
    public static readonly string[] Names =
        ["crash", "pause", "freeze", "restart", "drain", "cut", "hang", "crash-all", "overlap"];

    private static readonly TimeSpan s_settleLimit = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan s_answerLimit = TimeSpan.FromSeconds(20);

    private readonly Random _random = new(check.Seed);
    private GroupDocument? _before;

    /// <summary>The members are then lock servers, and the program is their client.</summary>
    private bool IsClient => _before?.Kind == "lockd";

    public async Task StrikeAsync(string fault)
    {
        await DelayAsync(_random.Next(1000)).ConfigureAwait(false);
        rig.Judge();
        NodeDefinition active = rig.Nodes.Single(node => node.Name == rig.History.Active);
        NodeDefinition[] others = [.. rig.Nodes.Where(node => node != active)];
        _random.Shuffle(others);
        NodeDefinition[] replaced = await (fault switch
        {
            "crash" => CrashAsync(active),
            "crash-all" => Task.FromResult(Crash([active, .. others])),
            "pause" => PauseAsync(active),
            "freeze" => FreezeAsync(active),
            "restart" => RestartAsync(active),
            "drain" => DrainAsync(active),
            "cut" => CutAsync(active, others),
            "hang" => HangAsync(active, others),
            _ => OverlapAsync(active, others),
        }).ConfigureAwait(false);
        await SettleAsync(replaced).ConfigureAwait(false);
    }

    /// <summary>Waits for a ready group with new members on these nodes, and then for work in it.</summary>
    public async Task SettleAsync(params NodeDefinition[] replaced)
    {
        await rig.UntilAsync(rig.Nodes, s_settleLimit, seen => Missing(seen, replaced)).ConfigureAwait(false);

        // A step that was under way proves nothing.
        int steps = rig.History.Steps + 1;
        ClusterDocument settled = await rig.UntilAsync(
            rig.Nodes,
            s_settleLimit,
            seen => Missing(seen, replaced) ?? (rig.History.Steps > steps ? null : NoProgress("no program prints steps of work")))
            .ConfigureAwait(false);
        _before = GroupIn(settled);
    }

    private static BrokenDutyException NoProgress(string what) => new("progress", $"after {s_settleLimit.TotalSeconds} s {what}");

    private static BrokenDutyException? Waiting(GroupDocument group) => group is { State: GroupState.Ready, Stall: null }
        ? null
        : NoProgress($"the group waits: {group.Stall?.Detail ?? string.Join("; ", group.WaitsFor)}");

    private GroupDocument? GroupIn(ClusterDocument seen) => seen.Groups.FirstOrDefault(group => group.Name == check.Group);

    private Exception? Missing(ClusterDocument seen, NodeDefinition[] replaced)
    {
        if (seen.Nodes.FirstOrDefault(node => node.State != NodeState.Up || node.Suspect is not null) is { } absent)
        {
            return new DemoFailedException($"{absent.Name} is not up");
        }

        GroupDocument? group = GroupIn(seen);
        foreach (NodeDefinition node in rig.Nodes)
        {
            ulong former = replaced.Contains(node) ? _before!.Members.Max(member => member.Member) : 0;
            if (group?.Members.Any(member => member.Node == node.Name && member.Member > former) != true)
            {
                return NoProgress($"the program on {node.Name} has not joined the group {check.Group}");
            }
        }

        return Waiting(group!);
    }

    /// <summary>A quick return would give the program its former work, and so hide whether that passes on safely.</summary>
    private async Task<NodeDefinition[]> CrashAsync(NodeDefinition node)
    {
        await File.WriteAllTextAsync(MemberRig.HoldOf(node), "", cancellation).ConfigureAwait(false);
        NodeDefinition[] replaced = Crash(node);
        await rig.UntilAsync(rig.Nodes, s_settleLimit, seen =>
            GroupIn(seen) is { } group && (IsClient || group.Members.All(member => member.Node != node.Name))
                ? Waiting(group)
                : NoProgress($"the group does not go on without the program on {node.Name}")).ConfigureAwait(false);
        int begun = rig.History.Begun;
        await rig.UntilAsync(rig.Nodes, s_settleLimit, _ =>
            rig.History.Begun > begun ? null : NoProgress($"no program works without that on {node.Name}")).ConfigureAwait(false);
        File.Delete(MemberRig.HoldOf(node));
        return replaced;
    }

    private NodeDefinition[] Crash(params NodeDefinition[] nodes)
    {
        // The marks must come before anything that another member does about it.
        Array.ForEach(nodes, node => MemberRig.SignalProgram(node, Libc.SIGSTOP));
        Array.ForEach(nodes, node => rig.Mark(node, MemberHistory.Dead));
        Array.ForEach(nodes, node => MemberRig.SignalProgram(node, Libc.SIGKILL));
        return IsClient ? [] : nodes;
    }

    private async Task<NodeDefinition[]> PauseAsync(NodeDefinition node)
    {
        node.Power.Hang();
        await Task.Delay(lease + TimeSpan.FromSeconds(1), cancellation).ConfigureAwait(false);
        node.Power.Resume();
        return [];
    }

    private async Task<NodeDefinition[]> FreezeAsync(NodeDefinition node)
    {
        rig.Mark(node, MemberHistory.Silent);
        MemberRig.SignalProgram(node, Libc.SIGSTOP);
        await DelayAsync(2000).ConfigureAwait(false);
        await rig.UntilAsync(rig.Nodes, s_answerLimit, seen => IsClient || GroupIn(seen)?.Stall?.Node == node.Name
            ? null
            : new BrokenDutyException("reports", $"the program on {node.Name} is frozen, but is not found hung"))
            .ConfigureAwait(false);
        rig.Mark(node, MemberHistory.Resumed);
        MemberRig.SignalProgram(node, Libc.SIGCONT);
        return [];
    }

    private async Task<NodeDefinition[]> RestartAsync(NodeDefinition node)
    {
        MemberRig.SignalDaemon(node, Libc.SIGKILL);
        await Task.Delay(lease, cancellation).ConfigureAwait(false);
        await rig.UntilAsync([node], s_settleLimit, _ => null).ConfigureAwait(false);
        return [];
    }

    private async Task<NodeDefinition[]> DrainAsync(NodeDefinition node)
    {
        await OrderAsync(node, "drain", node.Name).ConfigureAwait(false);
        await rig.UntilAsync(rig.Nodes, s_answerLimit, seen => GroupIn(seen)?.Members.Any(each => each.Node == node.Name) == true
            ? new BrokenDutyException("drain", $"the program on {node.Name} has not left in {s_answerLimit.TotalSeconds} s")
            : null).ConfigureAwait(false);
        await OrderAsync(node, "drain", node.Name, "--end").ConfigureAwait(false);
        return [node];
    }

    /// <summary>A stopped daemon is to its members and to the other nodes what one behind a cut is, and needs no root.</summary>
    private async Task<NodeDefinition[]> CutAsync(NodeDefinition node, NodeDefinition[] others)
    {
        rig.Mark(node, MemberHistory.Silent);
        MemberRig.SignalDaemon(node, Libc.SIGSTOP);
        await Task.Delay(lease + TimeSpan.FromMilliseconds(500), cancellation).ConfigureAwait(false);
        rig.Mark(node, MemberHistory.WithoutLease);
        return await RebootedAsync(node, others).ConfigureAwait(false);
    }

    private Task<NodeDefinition[]> HangAsync(NodeDefinition node, NodeDefinition[] others)
    {
        rig.Mark(node, MemberHistory.Silent);
        node.Power.Hang();
        return RebootedAsync(node, others);
    }

    private async Task<NodeDefinition[]> OverlapAsync(NodeDefinition node, NodeDefinition[] others)
    {
        node.Power.Off();
        await DelayAsync(_random.Next(2000)).ConfigureAwait(false);
        NodeDefinition[] crashed = Crash(others[0]);
        await PauseAsync(others[1]).ConfigureAwait(false);
        return [.. await RebootedAsync(node, others).ConfigureAwait(false), .. crashed];
    }

    private async Task<NodeDefinition[]> RebootedAsync(NodeDefinition node, NodeDefinition[] others)
    {
        ulong former = _before!.Members.First(member => member.Node == node.Name).Incarnation;
        await rig.UntilAsync(others, s_settleLimit, seen =>
            seen.Nodes.Single(each => each.Name == node.Name).Incarnation > former
                ? null
                : new DemoFailedException($"{node.Name} was not fenced and rebooted")).ConfigureAwait(false);
        return [node];
    }

    private static async Task OrderAsync(NodeDefinition node, params string[] arguments)
    {
        if (await NodeCtl.RunAsync(node, arguments).ConfigureAwait(false) is { ExitCode: not 0 } refused)
        {
            throw new DemoFailedException($"'clusterctl {string.Join(' ', arguments)}' failed: {refused.Error.Trim()}");
        }
    }

    private Task DelayAsync(int milliseconds) => Task.Delay(milliseconds, cancellation);
}
