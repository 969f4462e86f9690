using Xunit.v3;

namespace Cluster.Tests.Runner;

/// <summary>Runs a test of a later tier in the default tier too: it is the short test of a feature.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SampleAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Sample", "True")];
}
