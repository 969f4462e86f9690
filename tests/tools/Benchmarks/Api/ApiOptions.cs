namespace Cluster.Benchmarks.Api;

/// <summary>The command line of <c>cluster-bench api</c>, understood.</summary>
internal sealed record ApiOptions
{
    public const string Usage =
        """
        usage: ./cluster bench api [--json FILE] [--quick] [--streams N] [--reads N] [--seconds N] [--rounds N] [--only PART,PART]

          What the operators' surface costs the daemons: idle with their page open in a browser, commits while many read, and how much later a fence order
          reaches the BMC that was given to a follower by REST.

          --json FILE    write the results as JSON too (its form: tests/tools/Benchmarks/README.md)
          --quick        short and few; the numbers mean nothing
          --streams N    event streams beside the commits (default 1000)
          --reads N      requests a second beside the commits (default 200)
          --seconds N    how long each phase of commits lasts; the streams reconnect for each (default 15)
          --rounds N     fence requests of each kind (default 12)
          --only PART,...  only these parts: page, load, fence

        exit code: 0 when everything was measured, 1 when something failed, 2 when the command is not understood
        """;

    private static readonly string[] s_parts = ["page", "load", "fence"];

    public string? JsonFile { get; init; }

    public bool Quick { get; init; }

    public bool Help { get; init; }

    public int Streams { get; init; } = 1000;

    public int Reads { get; init; } = 200;

    public int Rounds { get; init; } = 12;

    public IReadOnlyList<string> Parts { get; init; } = s_parts;

    /// <summary>How long daemons are watched that have nothing to do.</summary>
    public TimeSpan IdleTime => TimeSpan.FromSeconds(Quick ? 3 : 60);

    /// <summary>How long each phase of commits lasts.</summary>
    public TimeSpan PhaseTime { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>How long the phases last that are not measured.</summary>
    public TimeSpan WarmUpTime => TimeSpan.FromSeconds(Quick ? 2 : 15);

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static ApiOptions Parse(IReadOnlyList<string> args)
    {
        ApiOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            options = name switch
            {
                "--json" => options with { JsonFile = Value() },
                "--quick" => options with { Quick = true, Streams = 50, Reads = 50, Rounds = 2, PhaseTime = TimeSpan.FromSeconds(2) },
                "--streams" => options with { Streams = OptionValues.Number(name, Value(), 1) },
                "--reads" => options with { Reads = OptionValues.Number(name, Value(), 1) },
                "--seconds" => options with { PhaseTime = TimeSpan.FromSeconds(OptionValues.Number(name, Value(), 1)) },
                "--rounds" => options with { Rounds = OptionValues.Number(name, Value(), 1) },
                "--only" => options with { Parts = OptionValues.Parts(Value(), s_parts) },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options;
    }

    /// <summary>True when a part is to be measured.</summary>
    public bool Has(string part) => Parts.Contains(part);
}
