using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A fence device in one configuration.</summary>
/// <param name="Name">The device's name.</param>
/// <param name="IsOfFile">Whether it stands in a daemon's own file.</param>
/// <param name="Version">The log index of its last change; for a device of a file, a hash of its configuration.</param>
public readonly record struct DeviceKey(string Name, bool IsOfFile, ulong Version)
{
    internal static DeviceKey Of(DeviceTrust trust) => new(trust.Device, trust.IsOfFile, trust.Version);

    internal static DeviceKey Of(DeviceNote note) => new(note.Device, note.IsOfFile, note.Version);

    internal static DeviceKey Of(FenceDeviceRecord device) => new(device.Name, IsOfFile: false, device.Version);

    /// <summary>The device that a sign names.</summary>
    public static DeviceKey Of(SignDevice device) => new(device.Name, device.IsOfFile, device.Version);

    internal SignDevice ToSign() => new() { Name = Name, IsOfFile = IsOfFile, Version = Version };
}
