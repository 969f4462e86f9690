using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Consensus;

/// <summary>A consensus engine under measurement.</summary>
/// <param name="Word">Its name on command lines.</param>
/// <param name="System">Its name in the rows of the report.</param>
internal sealed record BenchEngine(string Word, string System)
{
    // Programs that read the JSON file know the built-in engine's rows as "cluster".
    public static readonly BenchEngine BuiltIn = new(Engines.BuiltIn, "cluster");

    public static readonly BenchEngine DotNext = new(Engines.DotNext, "dotnext");

    public static readonly IReadOnlyList<BenchEngine> All = [BuiltIn, DotNext];

    /// <summary>Selects it on the command line of a node.</summary>
    public IReadOnlyList<string> NodeOptions => ["--engine", Word];

    /// <exception cref="FormatException">There is no such engine.</exception>
    public static BenchEngine Parse(string word) => All.FirstOrDefault(engine => engine.Word == word)
        ?? throw new FormatException($"--engine {word}: choose from {string.Join(", ", All.Select(engine => engine.Word))}");
}
