namespace Cluster.Tests.DevCluster;

/// <summary>A running BMC with a certificate that the nodes pin. Disposing kills it.</summary>
public interface ITlsBmcProcess : IAsyncDisposable
{
    /// <summary>The process's id.</summary>
    int ProcessId { get; }

    /// <summary>The SHA-256 of its certificate.</summary>
    string Fingerprint { get; }
}
