namespace Cluster.Tests.Search;

/// <summary>A broken invariant, and the steps that lead to it.</summary>
internal sealed record Counterexample(string Broken, IReadOnlyList<string> Steps)
{
    public override string ToString() => string.Join('\n', Steps.Select((step, at) => $"{at + 1,4}. {step}").Append(Broken));
}
