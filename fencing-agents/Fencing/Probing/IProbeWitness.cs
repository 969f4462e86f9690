namespace Cluster.Fencing;

/// <summary>Compares what probes read with what the cluster knows of their targets (S9).</summary>
internal interface IProbeWitness
{
    /// <summary>Runs a probe and judges its answer.</summary>
    /// <param name="path">The path.</param>
    /// <param name="probe">
    /// Runs the probe; given true, it reads the power of every supply. Null means that the device was busy.
    /// </param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>The answer, turned into a failure if the device's "off" would be no evidence.</returns>
    Task<FenceProbe?> WatchAsync(FencePath path, Func<bool, Task<FenceProbe?>> probe, CancellationToken cancellation);
}
