namespace Cluster.Fencing.Redfish;

/// <summary>How the agent shows who it is (DSP0266, 13.2).</summary>
internal enum AuthenticationKind
{
    /// <summary>By a session; by basic authentication where the service offers no session or has none left.</summary>
    Auto,

    /// <summary>By a session only.</summary>
    Session,

    /// <summary>By user and password with each request.</summary>
    Basic,
}
