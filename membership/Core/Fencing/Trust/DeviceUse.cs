namespace Cluster.Membership;

/// <summary>A device that reads a state, as one attempt to switch a node off used it.</summary>
/// <param name="Key">The device.</param>
public sealed record DeviceUse(DeviceKey Key)
{
    /// <summary>Whether it reported every supply of the target as on in this attempt, before the order.</summary>
    public bool WasSeenOn { get; init; }

    /// <summary>Whether it read off before the order. That is asked only if <see cref="NodeRecord.IsRetiring"/>.</summary>
    public bool WasSeenOff { get; init; }

    /// <summary>Whether it can report "off" before an order has done all its work.</summary>
    public bool OffMustFinish { get; init; }

    /// <summary>Whether its order failed its own verification, or was killed.</summary>
    public bool IsOffUnfinished { get; init; }
}
