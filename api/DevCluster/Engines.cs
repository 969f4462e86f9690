namespace Cluster.Tests.DevCluster;

/// <summary>The consensus engines, as configurations and command lines name them.</summary>
public static class Engines
{
    /// <summary>The project's own Raft.</summary>
    public const string BuiltIn = "built-in";

    /// <summary>The Raft of DotNext.Net.Cluster.</summary>
    public const string DotNext = "dotnext";

    /// <summary>Selects an engine in a daemon's file. Empty for the default, as older releases lack the key.</summary>
    public static string Line(string engine) => engine == BuiltIn ? "" : $"consensus: {{ engine: {engine} }}\n";
}
