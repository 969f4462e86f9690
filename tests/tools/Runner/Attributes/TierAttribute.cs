using Xunit.v3;

namespace Cluster.Tests.Runner;

/// <summary>Puts tests into a tier. Of those on a method, its class and its assembly, the most expensive one counts.</summary>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Method)]
public sealed class TierAttribute(Tier tier) : Attribute, ITraitAttribute
{
    public Tier Tier { get; } = tier;

    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new(nameof(Tier), Tier.ToString())];
}
