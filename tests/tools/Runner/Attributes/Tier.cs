namespace Cluster.Tests.Runner;

/// <summary>The cheapest run that includes a test.</summary>
public enum Tier
{
    /// <summary>Needs neither root nor an installed program, and takes a few seconds at most. Tests without a tier.</summary>
    Quick,

    /// <summary>Runs in CI, after <see cref="Quick"/>: <c>./cluster test ci</c>.</summary>
    Default,

    /// <summary>Runs in CI, after <see cref="Default"/>: needs the built packages, or hunts mutants.</summary>
    Shipped,

    /// <summary>Too slow for every commit: more repetitions, and guests.</summary>
    Full,
}
