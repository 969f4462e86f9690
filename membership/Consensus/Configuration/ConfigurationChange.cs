namespace Cluster.Consensus;

/// <summary>A change of who takes part: steps that take effect together.</summary>
/// <param name="Steps">What is to be done; each node is named at most once.</param>
public sealed record ConfigurationChange(IReadOnlyList<ConfigurationStep> Steps)
{
    /// <summary>Makes a change from its steps.</summary>
    public ConfigurationChange(params ConfigurationStep[] steps)
        : this((IReadOnlyList<ConfigurationStep>)steps)
    {
    }

    /// <summary>Whether the steps are the same, in the same order.</summary>
    public bool Equals(ConfigurationChange? other) => other is not null && Steps.SequenceEqual(other.Steps);

    /// <inheritdoc/>
    public override int GetHashCode() => Steps.Count;

    /// <inheritdoc/>
    public override string ToString() => Steps.Count == 0 ? "no step" : string.Join(", ", Steps);

    /// <summary>The change as a refusal names it, e.g. <c>demote node 3, promote node 4</c>.</summary>
    internal string Describe() => Steps.Count == 0
        ? "no step"
        : string.Join(", ", Steps.Select(step => $"{step.Kind.ToString().ToLowerInvariant()} node {step.Node.Value}"));
}
