using Xunit.v3;

namespace Cluster.Tests.Runner;

/// <summary>
/// Marks tests that compute for long and never wait for a real clock. They run at low priority, in the CPU time that the other
/// tests leave over.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class CpuBoundAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Machine", "CpuBound")];
}
