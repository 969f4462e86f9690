namespace Cluster.Benchmarks.Locks.Others;

/// <summary>One client of an <see cref="ILockService"/>; nobody else wants its lock.</summary>
internal interface ILockClient : IAsyncDisposable
{
    /// <summary>Takes the lock and gives it up; ends when both are done.</summary>
    ValueTask UseAsync();
}
