using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// S9, by what the switches really reported and did, never by the cluster's record of it. Evidence comes only from devices that
/// were
/// seen on, and that have unfenced the incarnation if they must; a misleading device proves no running machine stopped; a machine
/// that can be told from the target is never switched in its place; and no copy ends the incarnation of a running machine.
/// </summary>
internal sealed class EvidenceChecker(World world, Facts facts) : Checker(world)
{
    private readonly SortedSet<string> _seenOn = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unfenced = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, (DeviceView Device, bool Misled, bool MustUnfence)[]> _claims =
        new(StringComparer.Ordinal);
    private readonly SortedDictionary<ulong, ulong> _incarnationOfOperation = [];
    private readonly SortedSet<ulong> _expected = [];

    public override string Rule => "S9";

    public void SeenOn(DeviceView device) => _seenOn.Add(device.Selection);

    public void Unfenced(DeviceView device, ulong incarnation) => _unfenced.Add($"{device.Selection} {incarnation}");

    /// <summary>An agent reports that these devices all read "off".</summary>
    /// <returns>The detail for its report, by which the ledger's entry is recognized.</returns>
    public string Claim(Daemon executor, IEnumerable<DeviceView> devices)
    {
        // Below this level, as in a new cluster's startup grace, the log can't record which device has unfenced a node.
        bool isRecorded = executor.Core.State.FeatureLevel >= FeatureLevels.EarnedEvidence;
        string detail = $"done, claim {_claims.Count + 1}";
        bool MustUnfence(DeviceView device) => isRecorded && device.Config is { UnfencesAtJoin: true };
        _claims.Add(detail, [.. devices.Select(device => (device, device.Misleads, MustUnfence(device)))]);
        return detail;
    }

    /// <summary>A device is about to switch a machine other than its target.</summary>
    public void Straying(DeviceView device, Machine reached)
    {
        if (!reached.Identities.SequenceEqual(device.Target.Identities))
        {
            Fail($"{device.Selection} switches {reached.Name} for {device.Target.Name}, although their identities differ");
        }
    }

    /// <summary>This incarnation's devices work and have been seen on, so withholding its evidence breaks liveness.</summary>
    public void ExpectEvidence(ulong incarnation) => _expected.Add(incarnation);

    public void Withheld(ulong incarnation, string why)
    {
        if (_expected.Contains(incarnation))
        {
            throw new ViolationException("L2", $"i{incarnation} is dead and its devices have earned their evidence, but: {why}");
        }
    }

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first ? clusterEvent : null)
        {
            case { FenceOpened: { } opened }:
                _incarnationOfOperation[opened.Operation] = opened.Incarnation;
                break;
            case { FenceAttemptEnded: { Failure: AttemptFailures.Unproven or AttemptFailures.OffWhileRunning } ended }:
                Withheld(_incarnationOfOperation.GetValueOrDefault(ended.Operation), ended.Detail);
                break;
            case { FenceAttemptEnded: { Succeeded: true } ended } when _claims.TryGetValue(ended.Detail, out var claim):
                foreach ((DeviceView device, bool misled, bool mustUnfence) in claim)
                {
                    RequireEarned(device, misled, mustUnfence, _incarnationOfOperation.GetValueOrDefault(ended.Operation));
                }

                break;
            case { NodeDown: { } down }:
                RequireNoCopy(at, down.Node, down.Incarnation, clusterEvent.Index);
                break;
            case { NodeFenced: { Evidence: Evidence.ProcessExited } fenced }:
                RequireNoCopy(at, fenced.Node, fenced.Incarnation, clusterEvent.Index);
                break;
            default:
                break;
        }
    }

    private void RequireEarned(DeviceView device, bool misled, bool mustUnfence, ulong incarnation)
    {
        string what = $"i{incarnation} of {device.Target.Name} counts as stopped by {device.Selection}";
        if (!_seenOn.Contains(device.Selection))
        {
            Fail($"{what}, which has never reported it as on");
        }

        if (mustUnfence && !_unfenced.Contains($"{device.Selection} {incarnation}"))
        {
            Fail($"{what}, which has not unfenced it");
        }

        if (misled && RunsOn(device.Target, incarnation))
        {
            string sign = device.Target.Paused ? "the device was known to mislead" : "answers";
            Fail($"{what}, but the machine runs on and {sign}");
        }
    }

    private void RequireNoCopy(Daemon at, uint node, ulong incarnation, ulong index)
    {
        Machine machine = World.MachineOf(node);
        if (at.Core.State.FindNode(machine.Id) is { ApiUrl: MachineCopy.ApiUrl } record
            && record.Incarnation.Value == index
            && RunsOn(machine, incarnation))
        {
            Fail($"the new boot id of a copy ends i{incarnation} of {machine.Name}, whose machine runs on");
        }
    }

    private bool RunsOn(Machine machine, ulong incarnation) => machine.IsOn && facts.BootOf(incarnation) == machine.Boot;
}
