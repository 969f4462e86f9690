using Xunit.v3;

namespace Cluster.Tests.Runner;

/// <summary>Marks tests that are about real timing, or use names of the whole machine. No other test runs beside them.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class ExclusiveAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Machine", "Exclusive")];
}
