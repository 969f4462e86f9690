using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Decides whether the answers of one level show that a silent node has stopped (L5): an earned "off" (S9) from each of its
/// power devices, or a crash kernel's notice.
/// </summary>
internal sealed class SignJudge(MembershipOptions options, ClusterState state, DeviceWitness witness)
{
    /// <returns>Null if the node may still run.</returns>
    public StopSign? Judge(NodeRecord node, FenceLevel level, IReadOnlyList<DeviceAnswer> answers)
    {
        // A device that was changed or added since the question has not answered.
        bool isComplete = level.Devices.Count == 0
            ? answers.All(answer => answer.Device.IsOfFile)
            : level.Devices.All(name =>
                state.Topology.FindDevice(name) is { } device && answers.Any(answer => answer.Device == DeviceKey.Of(device)));
        List<DeviceAnswer> crashed = [.. answers.Where(answer => answer.Reading == DeviceReading.Crashed)];
        List<DeviceAnswer> supplies = [.. answers.Where(answer => answer.Reading != DeviceReading.NotPower)];
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.EndWaitOnOneSupply))
        {
            supplies.RemoveAll(answer => !IsOff(node, answer));
        }

        bool isOff = supplies.Count > 0 && supplies.TrueForAll(answer => IsOff(node, answer));
        return !isComplete || !(isOff || crashed.Count > 0) ? null : new StopSign
        {
            Node = node.Id.Value,
            Incarnation = node.Incarnation.Value,
            SuspectIndex = node.SuspectIndex,
            Level = level.Number,
            Reporter = options.Self.Value,
            IsCrash = !isOff,
            Devices = { (isOff ? supplies : crashed).Select(answer => answer.Device.ToSign()) },
        };
    }

    private bool IsOff(NodeRecord node, DeviceAnswer answer)
    {
        bool readsOff = answer.Reading == DeviceReading.Off;
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.EndWaitOnAmbiguousOff))
        {
            readsOff |= answer.Reading == DeviceReading.Ambiguous;
        }

        bool isEarned = witness.Judge(node, answer.Device) is null;
        if (Mutants.IsOn(options.ToleranceMutations, ToleranceMutations.EndWaitOnUnearnedOff))
        {
            isEarned = true;
        }

        return readsOff && isEarned;
    }
}
