namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// A long step occupies a thread of the pool, and its lock space's timer, queue and sweeps each block another. Beyond its minimum
/// the pool adds only about two threads a second, for which the other lock spaces would wait.
/// </summary>
internal static class SpareThreads
{
    private const int ForEachSpace = 4;
    private const int Max = 32;

    /// <summary>Raises the pool's minimum for so many lock spaces. The threads start only when work waits.</summary>
    public static void Allow(int spaces)
    {
        int wanted = Environment.ProcessorCount + Math.Min(ForEachSpace * spaces, Max);
        ThreadPool.GetMinThreads(out int workers, out int ports);
        if (spaces > 1 && wanted > workers)
        {
            _ = ThreadPool.SetMinThreads(wanted, ports);
        }
    }
}
