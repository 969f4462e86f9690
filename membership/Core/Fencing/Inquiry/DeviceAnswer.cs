namespace Cluster.Membership;

/// <summary>One device's answer to a <see cref="PowerQuestion"/>.</summary>
/// <param name="Device">The device, in the configuration in which it was asked.</param>
/// <param name="Reading">What it reported.</param>
public readonly record struct DeviceAnswer(DeviceKey Device, DeviceReading Reading);
