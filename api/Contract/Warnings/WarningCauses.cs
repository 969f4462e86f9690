namespace Cluster.Api.Contract;

/// <summary>The values of <see cref="WarningDocument.Cause"/>.</summary>
public static class WarningCauses
{
    /// <summary>The lease was renewed with a quarter of it left, or less.</summary>
    public const string LateRenewals = "late-renewals";

    /// <summary>The daemon was paused for half a lease, or longer.</summary>
    public const string Paused = "paused";

    /// <summary>The heartbeat thread has no real-time priority.</summary>
    public const string NoRealtime = "no-realtime";

    /// <summary>A daemon was not permitted to lock its memory.</summary>
    public const string MemoryNotLocked = "memory-not-locked";

    /// <summary>Less than 10 % of the data folder's file system is free.</summary>
    public const string DiskSpace = "disk-space";

    /// <summary>More than 1 % of the log's syncs took over 100 ms.</summary>
    public const string SlowWrites = "slow-writes";

    /// <summary>The certificate for peer links expires within 21 days.</summary>
    public const string PeerCertificate = "peer-certificate";

    /// <summary>The API's certificate expires within 21 days, or has expired.</summary>
    public const string ApiCertificate = "api-certificate";

    /// <summary>Links to peers are neither encrypted nor authenticated.</summary>
    public const string PlainLinks = "plain-links";

    /// <summary>The lookup of a node's or fence device's host name fails, or takes over a second.</summary>
    public const string NameLookup = "name-lookup";

    /// <summary>A fence device has a host name that its agent looks up at each action.</summary>
    public const string DeviceName = "device-name";

    /// <summary>The round trip to a voter is too long for the timing.</summary>
    public const string RoundTrip = "round-trip";
}
