namespace Cluster.Locks.Hosting;

/// <summary>The file in which a member keeps its lock summary for the daemon. No call fails.</summary>
internal interface ISummaryStore : IDisposable
{
    string FullPath { get; }

    /// <summary>Replaces the former member's file with an empty bitmap and the stamp. Null if that fails.</summary>
    IRecordMemory? Create(byte[] stamp);
}
