namespace Cluster.Tests.Runner;

/// <summary>The cheapest run that includes a test. Each tier includes those before it.</summary>
public enum Tier
{
    /// <summary>Needs neither root nor an installed program, and takes a few seconds at most. Tests without a tier.</summary>
    Quick,

    /// <summary>Runs in CI.</summary>
    Default,

    /// <summary>Too slow for every commit.</summary>
    Full,
}
