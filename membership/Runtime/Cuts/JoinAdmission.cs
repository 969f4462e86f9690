using System.Collections.Concurrent;
using Cluster.Client;
using Cluster.Client.Protocol;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Inspection;

namespace Cluster.Runtime.Cuts;

/// <summary>Keeps a joiner out of a group that it would stall: a member objects to it, or a cut separates it from one.</summary>
internal sealed class JoinAdmission(NodeId self, NodeRuntime runtime, Inspector inspector, PortProber prober)
{
    // For the probes to notice a cut that has just ended. It is shorter than the time for which lockd lets a client wait.
    private static readonly TimeSpan s_probeWait = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    /// <returns>A member's objection; null if there is none. A cut is recorded by then, and refuses the join.</returns>
    public async Task<string?> FindObjectionAsync(JoinGroup join, CancellationToken cancellation)
    {
        GroupJoin asked = new() { Group = join.Group, Node = self.Value, Endpoint = join.Endpoint, Nonce = join.Nonce };
        MonotonicTime deadline = BootTime.Now + s_probeWait;
        while (await runtime.ReadAsync((node, _) => node.State.IsCutOff(asked), cancellation).ConfigureAwait(false))
        {
            if (BootTime.Now > deadline)
            {
                return null;
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }

        GroupMember[] members = await runtime.ReadAsync(
            (node, _) => node.State.FindGroup(join.Group)?.Members is { } present && present.All(each => each.Nonce != join.Nonce)
                ? present.Select(each => each.Member).ToArray()
                : [], // The group is empty, or the join is repeated and has taken effect.
            cancellation).ConfigureAwait(false);
        ConcurrentQueue<GroupMember> silent = [];
        string? objection =
            await inspector.FindObjectionAsync(members, join.Admission, silent.Enqueue, cancellation).ConfigureAwait(false);
        if (objection is null && runtime.Status.FeatureLevel >= FeatureLevels.Tolerance)
        {
            await Task.WhenAll(silent
                .Where(member => member.Node != self && member.KeyFingerprint.Length > 0)
                .Select(member => AwaitPathAsync(join.Group, member, cancellation))).ConfigureAwait(false);
        }

        return objection;
    }

    /// <summary>Null if the member is gone, or the cluster is dealing with its node's silence.</summary>
    private static CutProbe? ProbeOf(ClusterState state, string group, GroupMember member) =>
        state.FindGroup(group)?.Members.Any(each => each.Member.Id == member.Id) == true
        && state.FindNode(member.Node) is { IsSuspect: false } node
            ? new CutProbe(node.Id, member.Endpoint, node.Addresses, MustAccept: false)
            : null;

    /// <summary>A member that did not answer may be hung, or behind a cut. The joiner waits a short cut out (L5).</summary>
    private async Task AwaitPathAsync(string group, GroupMember member, CancellationToken cancellation)
    {
        MonotonicTime deadline = await runtime.ReadAsync(
            static (node, now) => now + node.Settings.Timing.Tolerance + node.Settings.Timing.LeaseBound,
            cancellation).ConfigureAwait(false);
        while (await runtime.ReadAsync((node, _) => ProbeOf(node.State, group, member), cancellation).ConfigureAwait(false)
            is { } probe && !await prober.PassesAsync(probe).ConfigureAwait(false))
        {
            // Without a lease it is this node that is cut off, and the join waits for quorum.
            if (BootTime.Now > deadline && BootTime.Now < runtime.LeaseDeadline)
            {
                CutReport report = new() { From = self.Value, To = member.Node.Value, Endpoint = member.Endpoint };
                await runtime.SubmitAsync(new Command { CutReport = report }, cancellation).ConfigureAwait(false);
                return;
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }
    }
}
