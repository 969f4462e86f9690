namespace Cluster.Benchmarks.Disturbance;

/// <summary>The command line of <c>cluster-bench disturbance</c>.</summary>
internal sealed record DisturbanceOptions
{
    public const string Ours = "cluster";
    public const string Theirs = "corosync";

    public const string Usage =
        """
        usage: ./cluster bench disturbance [--json FILE] [--quick] [--only PART,...] [--tolerance TIME] [--seconds TIME,...]
                                           [--parallel N] [--seed N]

          What pauses, link cuts and other disturbances cost a cluster with default settings, and how soon a dead node fails
          over, beside corosync with its defaults. The nodes run in network namespaces. Needs root.

          --json FILE         write the results as JSON too (its form: tests/tools/Benchmarks/README.md)
          --quick             one short row of each kind; the numbers mean nothing
          --only PART,...     a system: cluster, corosync; and parts: pause, cut, ports, pages, non-voter, names, syncs, loss,
                              delay, cpu, random, failover
          --tolerance TIME    our timing.tolerance, in place of the default
          --seconds TIME,...  the lengths of the pauses and cuts (default 1,3,5,6,7,10)
          --parallel N        clusters side by side, except in cpu and failover (default 2 for each core, at most 9)
          --seed N            repeats the choices of the part random

        exit code: 0 when everything was measured, 1 when something failed, 2 when the command is not understood
        """;

    private static readonly string[] s_systems = [Ours, Theirs];

    private static readonly string[] s_parts =
        ["pause", "cut", "ports", "pages", "non-voter", "names", "syncs", "loss", "delay", "cpu", "random", "failover"];

    public string? JsonFile { get; init; }

    public bool Quick { get; init; }

    public bool Help { get; init; }

    public IReadOnlyList<string> Only { get; init; } = [];

    public TimeSpan? Tolerance { get; init; }

    public IReadOnlyList<double>? Seconds { get; init; }

    /// <summary>More clusters than the cores can serve would add CPU starvation to every row.</summary>
    public int Parallel { get; init; } = Math.Min(9, 2 * Environment.ProcessorCount);

    public int Seed { get; init; } = Random.Shared.Next();

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static DisturbanceOptions Parse(IReadOnlyList<string> args)
    {
        DisturbanceOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            TimeSpan Time(string text, double min) => DurationText.Parse(text, DurationText.Second, min, 30)
                ?? throw new FormatException($"{name} {text}: write {DurationText.Rule(DurationText.Second, min, 30)}");
            options = name switch
            {
                "--json" => options with { JsonFile = Value() },
                "--quick" => options with { Quick = true },
                "--only" => options with { Only = OptionValues.Parts(Value(), [.. s_systems, .. s_parts]) },
                "--tolerance" => options with { Tolerance = Time(Value(), 0) },
                "--seconds" => options with { Seconds = [.. Value().Split(',').Select(text => Time(text, 0.2).TotalSeconds)] },
                "--parallel" => options with { Parallel = OptionValues.Number(name, Value(), 1) },
                "--seed" => options with { Seed = OptionValues.Number(name, Value(), 0) },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options;
    }

    /// <summary>Whether a system or part is measured: it is named, or none of its kind is.</summary>
    public bool Has(string name) => Only.Contains(name) || !Only.Intersect(s_systems.Contains(name) ? s_systems : s_parts).Any();
}
