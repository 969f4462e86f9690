using System.Text.Json;

namespace Cluster.Tests.Runner;

/// <summary>A test method, with what its attributes declare.</summary>
internal sealed record TestMethod(TestProgram Program, string Class, string Method, Tier Tier, bool IsSample, Demand Demand)
{
    public string FullName => $"{Class}.{Method}";

    /// <summary>Reads one element of xunit's <c>-list full/json</c>.</summary>
    public static TestMethod Read(TestProgram program, JsonElement test)
    {
        string[] Traits(string name) =>
            test.TryGetProperty("Traits", out JsonElement traits) && traits.TryGetProperty(name, out JsonElement values)
                ? [.. values.EnumerateArray().Select(value => value.GetString()!)]
                : [];

        return new TestMethod(
            program, test.GetProperty(nameof(Class)).GetString()!, test.GetProperty(nameof(Method)).GetString()!,
            Traits(nameof(Tier)).Select(Enum.Parse<Tier>).DefaultIfEmpty().Max(), IsSample: Traits("Sample").Length > 0,
            Traits("Machine").Select(Enum.Parse<Demand>).DefaultIfEmpty().Max());
    }

    /// <summary>Whether a run of that tier includes it. <c>shipped</c> follows <c>default</c>, so it has only its own.</summary>
    public bool RunsIn(Tier run) => run switch
    {
        Tier.Default => Tier <= run || IsSample,
        Tier.Shipped => Tier == run,
        _ => Tier <= run,
    };
}
