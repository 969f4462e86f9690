namespace Cluster.Benchmarks.Services;

/// <summary>The command line of <c>cluster-bench services</c>, understood.</summary>
internal sealed record ServicesOptions
{
    public const string Ours = "cluster";
    public const string Theirs = "pacemaker";
    public const string Keepalived = "keepalived";
    public const string Cable = "cable";
    public const string PowerOff = "power-off";
    public const string Hang = "hang";

    public const string Usage =
        """
        usage: ./cluster bench services [--json FILE] [--quick] [--rounds N] [--only PART,PART]

          From the failure of a node until its floating address answers from another: three nodes in network namespaces,
          beside Pacemaker with the same agent and BMCs, and beside keepalived, all with their defaults. A cable to the
          clients is also pulled, and flaps, beside keepalived. Then a table of disturbances of a service, beside Pacemaker:
          the machines that each system powers off, and the seconds without the service. Needs root.

          --json FILE        write the results as JSON too (its form: tests/tools/Benchmarks/README.md)
          --quick            one round, and disturbances of half the length; the numbers mean nothing
          --rounds N         failovers of each kind (default 3); every second one fails the leader
          --only PART,...    only these parts: cluster, pacemaker, keepalived, power-off, hang, cable, flapping,
                             disturbances, or of those: stalled-disk, slow-checks, overload, failing-stop, failing-start

        exit code: 0 when everything was measured, 1 when something failed, 2 when the command is not understood
        """;

    private const string Flapping = "flapping";
    private const string AllDisturbances = "disturbances";

    private static readonly string[] s_disturbances =
    [
        DisturbedWriter.StalledDisk, DisturbedWriter.SlowChecks, DisturbedWriter.Overload, DisturbedWriter.FailingStop,
        DisturbedWriter.FailingStart,
    ];

    private static readonly string[] s_rows = [PowerOff, Hang, Cable, Flapping, AllDisturbances, .. s_disturbances];
    private static readonly string[] s_parts = [Ours, Theirs, Keepalived, .. s_rows];

    public string? JsonFile { get; init; }

    public bool Quick { get; init; }

    public bool Help { get; init; }

    public int Rounds { get; init; } = 3;

    public IReadOnlyList<string> Only { get; init; } = [];

    /// <summary>The chosen systems that take part in a chosen row.</summary>
    public string[] Systems => [.. Chosen(s_rows).SelectMany(SystemsFor).Distinct()];

    public string[] FlappingSystems => Chosen(s_rows).Contains(Flapping) ? SystemsFor(Flapping) : [];

    public string[] Faults => [.. Chosen(s_rows).Where(row => row is PowerOff or Hang or Cable)];

    public string[] Disturbances =>
        [.. s_disturbances.Where(each => Chosen(s_rows).Any(row => row == each || row == AllDisturbances))];

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static ServicesOptions Parse(IReadOnlyList<string> args)
    {
        ServicesOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            options = name switch
            {
                "--json" => options with { JsonFile = Value() },
                "--quick" => options with { Quick = true, Rounds = 1 },
                "--rounds" => options with { Rounds = OptionValues.Number(name, Value(), least: 1) },
                "--only" => options with { Only = OptionValues.Parts(Value(), s_parts) },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options;
    }

    /// <summary>By default Pacemaker ignores a lost carrier, and keepalived runs no agent.</summary>
    public string[] SystemsFor(string row)
    {
        string absent = row is (Cable or Flapping) ? Theirs : Keepalived;
        return [.. Chosen(Ours, Theirs, Keepalived).Where(system => system != absent || row is PowerOff or Hang)];
    }

    /// <summary>Those that are named, or all if none is.</summary>
    private string[] Chosen(params string[] parts) => parts.Intersect(Only).ToArray() is { Length: > 0 } named ? named : parts;
}
