namespace Cluster.Fencing.Redfish.Session;

/// <summary>What a login is for.</summary>
internal enum LoginPurpose
{
    /// <summary>To look.</summary>
    Look,

    /// <summary>To switch a node.</summary>
    Switch,
}
