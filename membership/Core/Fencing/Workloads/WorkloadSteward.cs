using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Declares this node's workload and kubelet, knows whether it acts in releases, and times the power-on (S10).</summary>
internal sealed class WorkloadSteward(MembershipOptions options, ClusterState state) : IDuty
{
    /// <summary>About the least time from a power-on by hand, which the cluster does not see, to running pods.</summary>
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(20);

    /// <summary>After this, all voters try a release, since the acting node alone may be cut off from the orchestrator.</summary>
    private static readonly TimeSpan s_overdue = TimeSpan.FromSeconds(15);

    // Kept on followers too, so that changes of leader do not prolong the wait.
    private readonly List<(OperationId Operation, NodeId Node, MonotonicTime Since)> _owed = [];
    private LogIndex _observed;
    private ulong _request;
    private bool _hasArrived;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        NodeRecord? own = host.Member;
        Observe(now);
        if (own is not null && _request == 0 && !_hasArrived)
        {
            EndReplacement(host, own);
        }

        if (own is null || _request != 0 || (own.HasWorkload, own.Kubelet) == (options.HasWorkload, options.Kubelet)
            || state.FeatureLevel < FeatureLevels.Tolerance)
        {
            return;
        }

        _request = host.Submit(new Command
        {
            WorkloadDeclare = new()
            {
                Node = own.Id.Value,
                Incarnation = own.Incarnation.Value,
                HasWorkload = options.HasWorkload,
                Kubelet = options.Kubelet,
            },
        });
    }

    void IDuty.Answered(ulong request, CommandOutcome outcome, MonotonicTime now) =>
        _request = request == _request ? 0 : _request;

    /// <summary>Whether a reboot's power-on must wait. The wait is bounded, as the orchestrator may need that machine.</summary>
    public bool KeepsOff(NodeId node, MonotonicTime now)
    {
        Observe(now);
        int at = _owed.FindIndex(each => each.Node == node);
        bool waits = at >= 0
            && now < _owed[at].Since + options.ReleaseWait
            && !state.FindOperation(_owed[at].Operation)!.Release!.Has(ReleaseStepKind.PoweredOn);
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.PowerOnAheadOfRelease))
        {
            waits = false;
        }

        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.AwaitReleaseForEver))
        {
            waits = at >= 0;
        }

        return waits;
    }

    /// <summary>The leader learns of evidence first, so it acts if it can. Otherwise the first member that can does.</summary>
    public ReleaseDuty Duty(NodeId leader, bool isCurrent, MonotonicTime now, long wallClockMs)
    {
        Observe(now);
        NodeRecord? actor = state.FindNode(leader) is { } leading && CanAct(leading)
            ? leading
            : state.Nodes.FirstOrDefault(CanAct);
        bool isMine = actor?.Id == options.Self;
        bool standsIn = options.Releasers.Count == 0
            ? state.Voters.Contains(options.Self)
            : state.FindNode(options.Self) is { } own && CanAct(own);
        IEnumerable<OwedRelease> owed = _owed
            .Where(each => isMine || (now - each.Since >= s_overdue && standsIn))
            .Select(each => Describe(state.FindOperation(each.Operation)!, now - each.Since, wallClockMs));
        return isCurrent && options.HasWorkload ? new(isMine, [.. owed]) : new(false, []);
    }

    /// <summary>Removes the label of the previous pod. This daemon's own stop may be a shutdown of the machine.</summary>
    private void EndReplacement(IDutyHost host, NodeRecord own)
    {
        _hasArrived = !own.Labels.ContainsKey(NodeLabels.Replacing);
        if (!_hasArrived)
        {
            NodeConfigure change = new() { Node = own.Id.Value, Who = "cluster", SetLabels = true, BasedOn = own.Version };
            change.Labels.AddRange(own.Labels
                .Where(label => label.Key != NodeLabels.Replacing)
                .Select(label => new Label { Key = label.Key, Value = label.Value }));
            _request = host.Submit(new Command { NodeConfigure = change });
        }
    }

    private bool CanAct(NodeRecord node) =>
        node is { HasWorkload: true, IsSteady: true }
        && (options.Releasers.Count == 0 || options.Releasers.Contains(node.Name));

    private static OwedRelease Describe(FenceOperation operation, TimeSpan knownFor, long wallClockMs)
    {
        WorkloadRelease release = operation.Release!;

        // A daemon that has just started knows the age only by the wall clock, which here can only add caution.
        bool isFresh = knownFor < s_fresh && wallClockMs - release.Steps[0].AtUnixMs < s_fresh.TotalMilliseconds;
        bool mayRun = release.Evidence == Evidence.SelfFenced || release.Has(ReleaseStepKind.PoweredOn);
        return new OwedRelease(
            operation.Id,
            operation.NodeName,
            release.BootId,
            [.. release.Identities],
            release.Evidence,
            release.WasTainted,
            IsHeldOff: !mayRun && (isFresh || operation.Phase == FencePhase.SwitchingOn));
    }

    private void Observe(MonotonicTime now)
    {
        if (_observed == state.AppliedIndex || _owed.Count + state.Releases.Count == 0)
        {
            return;
        }

        _observed = state.AppliedIndex;
        _owed.RemoveAll(each => state.FindOperation(each.Operation)?.Release is not { IsOwed: true });
        foreach (FenceOperation operation in state.Releases)
        {
            if (operation.Release!.IsOwed && !_owed.Exists(each => each.Operation == operation.Id))
            {
                _owed.Add((operation.Id, operation.Node, now));
            }
        }
    }
}
