namespace Cluster.Fencing;

/// <summary>A plug-in that can't tell from a device alone whether its address is that of one machine or of several.</summary>
internal interface IServiceAddressing
{
    /// <summary>A key that is equal for devices that reach the same service. Never fails, whatever the parameters.</summary>
    string ServiceOf(FenceDevice device);
}
