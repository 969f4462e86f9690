namespace Cluster.Benchmarks.Locks.Others;

/// <summary>Something that gives out locks.</summary>
internal interface ILockService : IAsyncDisposable
{
    /// <summary>Its name and version.</summary>
    string Name { get; }

    /// <summary>A client with a connection and a lock of its own.</summary>
    Task<ILockClient> ConnectAsync(int number);
}
