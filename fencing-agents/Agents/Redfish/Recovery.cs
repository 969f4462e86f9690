namespace Cluster.Fencing.Redfish;

/// <summary>What may help after a step failed.</summary>
internal enum Recovery
{
    /// <summary>Nothing.</summary>
    None,

    /// <summary>The same request again, after a while.</summary>
    Repeat,

    /// <summary>The same request in a new session: the service knows the old one no more.</summary>
    NewSession,

    /// <summary>Basic authentication: the service offers no session, or has none left.</summary>
    WithoutSession,
}
