namespace Cluster.Benchmarks.Disturbance;

/// <summary>A system that survives a disturbance which never happened has shown nothing.</summary>
internal static class Effect
{
    /// <summary>Returns the measurement, if it shows that the disturbance took effect.</summary>
    /// <exception cref="InvalidOperationException">It does not.</exception>
    public static string Require(bool tookEffect, string measured) =>
        tookEffect ? measured : throw new InvalidOperationException($"the disturbance did not take effect: {measured}");
}
