using System.Globalization;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Cli;

/// <summary>The command line, understood.</summary>
internal sealed record Arguments
{
    public const string Usage =
        """
        usage: ./cluster sim [--seeds N | --minutes M] [--from S | --seed S] [--jobs J] [--mutant NAME | --mutants]
                             [--locks] [--tolerance] [--sessions] [--record] [--every N] [--check-determinism all|sample|none]
                             [--slow-devices] [--pairs] [--trace] [--list-mutants]
               ./cluster sim --matrix [--cells PATTERN] [--sample N] [--minutes M] [--seed S] [--jobs J] [--slow-devices] [--trace]
                             [--forecast] [--max-excused PERCENT]

          --seeds N              how many seeds to run (default 200; at most so many for each mutant, default 2000)
          --minutes M            run seeds for so long instead; without --from they begin at a random number
          --from S               the first seed (default 1)
          --seed S               the same as --from S --seeds 1
          --locks                run the real lock core in whole clusters: count the seeds from 10000000000000
          --tolerance            run whole clusters with a tolerance: add 5000000000000 to the seeds
          --sessions             run both, with clients that outlive their lock server: count from 25000000000000
          --slow-devices         fence devices take time, refuse and fall silent: add 1000000000000 to the seeds
          --pairs                run only the seeds of clusters in two-node mode
          --every N              run only every Nth seed; 24 from seed 20 gives the worlds with partial faults
          --jobs J               how many seeds run at once (default: one per CPU)
          --mutant NAME          run with this mutant, a deliberate bug; success means that it is caught
          --mutants              run each mutant, from its recorded seed on; success means that all are caught
          --record               with --mutants or --mutant: replace each record that no longer catches its mutant
          --check-determinism    which seeds are run twice and must give the same trace hash (default sample: one in ten)
          --trace                print the whole readable trace of each seed
          --matrix               run each planned work with each fault; the seed decides the schedules and the sample
          --cells PATTERN        only these cells: shape/work/fault/target/phase/duration, as in 'two,three/*/cut'; repeatable
          --sample N             only so many of the cells
          --forecast             with --matrix: compare the forecast with what a lasting hang, cut or loss of power leads to
          --max-excused PERCENT  with --matrix: fail if a greater share of the cells is excused
          --list-mutants         print the mutants
          --help                 print this

        exit code: 0 without a violation (with a mutant: when it was caught), 1 otherwise, 2 when the command is not understood
        """;

    public int? Seeds { get; init; }

    public double? Minutes { get; init; }

    public ulong? First { get; init; }

    /// <summary>Whether seeds count from <see cref="SeedRun.FirstWithLocks"/>.</summary>
    public bool Locks { get; init; }

    /// <summary>Whether seeds count from <see cref="SeedRun.FirstWithTolerance"/>.</summary>
    public bool Tolerance { get; init; }

    /// <summary>Whether seeds count from <see cref="SeedRun.FirstWithSessions"/>.</summary>
    public bool Sessions { get; init; }

    /// <summary>Whether seeds count from <see cref="SeedRun.FirstWithSlowDevices"/>.</summary>
    public bool SlowDevices { get; init; }

    public ulong Stride { get; init; } = 1;

    /// <summary>Whether only seeds with a cluster in two-node mode count.</summary>
    public bool Pairs { get; init; }

    public int Jobs { get; init; } = Environment.ProcessorCount;

    public Mutant Mutant { get; init; } = Mutant.None;

    /// <summary>All of them, one after the other.</summary>
    public bool Mutants { get; init; }

    /// <summary>Whether the seeds that catch mutants are written to <see cref="MutantSeeds"/>.</summary>
    public bool Record { get; init; }

    /// <summary>Each how manieth seed is run twice; 0 for none.</summary>
    public int DeterminismEvery { get; init; } = 10;

    public bool Matrix { get; init; }

    /// <summary>Null for the whole matrix.</summary>
    public IReadOnlyList<Cell>? Cells { get; init; }

    public bool Forecast { get; init; }

    public int MaxExcusedPercent { get; init; } = 100;

    public int? Sample { get; init; }

    public bool Trace { get; init; }

    public bool ListMutants { get; init; }

    public bool Help { get; init; }

    /// <summary>The first seed.</summary>
    public ulong From => SlowDevices ? SeedRun.WithSlowDevices(First ?? 1) : First ?? 1;

    /// <summary>How many seeds at most.</summary>
    public int SeedCount => Seeds ?? (Minutes is not null ? int.MaxValue : Mutants || Mutant != Mutant.None ? 2_000 : 200);

    /// <exception cref="FormatException">The command line is not understood; the message says what and how.</exception>
    public static Arguments Parse(IReadOnlyList<string> args)
    {
        Arguments parsed = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            parsed = name switch
            {
                "--seeds" => parsed with { Seeds = (int)Number(name, Value(), 1, 100_000_000) },
                "--minutes" => parsed with { Minutes = MinutesOf(Value()) },
                "--from" => parsed with { First = Number(name, Value(), 0, ulong.MaxValue / 2) },
                "--seed" => parsed with { First = Number(name, Value(), 0, ulong.MaxValue / 2), Seeds = 1 },
                "--every" => parsed with { Stride = Number(name, Value(), 1, 1_000_000) },
                "--jobs" => parsed with { Jobs = (int)Number(name, Value(), 1, 1_024) },
                "--mutant" => parsed with { Mutant = FindMutant(Value()) },
                "--mutants" => parsed with { Mutants = true },
                "--pairs" => parsed with { Pairs = true },
                "--locks" => parsed with { Locks = true },
                "--tolerance" => parsed with { Tolerance = true },
                "--sessions" => parsed with { Sessions = true },
                "--slow-devices" => parsed with { SlowDevices = true },
                "--record" => parsed with { Record = true },
                "--check-determinism" => parsed with { DeterminismEvery = Every(Value()) },
                "--matrix" => parsed with { Matrix = true },
                "--forecast" => parsed with { Forecast = true },
                "--max-excused" => parsed with { MaxExcusedPercent = (int)Number(name, Value(), 0, 100) },
                "--cells" => parsed with { Cells = [.. (parsed.Cells ?? []).Union(FindCells(Value()))] },
                "--sample" => parsed with { Sample = (int)Number(name, Value(), 1, 1_000_000) },
                "--trace" => parsed with { Trace = true },
                "--list-mutants" => parsed with { ListMutants = true },
                "--help" or "-h" => parsed with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        if (!parsed.Matrix && (parsed.Cells is not null || parsed.Sample is not null || parsed.Forecast
            || parsed.MaxExcusedPercent < 100))
        {
            throw new FormatException("--cells, --sample, --forecast and --max-excused are about the matrix: add --matrix");
        }

        string[] ofMatrix =
        [
            "--matrix", "--forecast", "--cells", "--sample", "--minutes", "--seed", "--jobs", "--slow-devices", "--trace",
            "--max-excused", "--help", "-h",
        ];
        if (parsed.Matrix && args.Except(ofMatrix).FirstOrDefault(each => each.StartsWith('-')) is { } foreign)
        {
            throw new FormatException($"{foreign} can't be used with --matrix: leave it out");
        }

        if (parsed is { Matrix: false, Seeds: not null, Minutes: not null })
        {
            throw new FormatException("--minutes and --seeds exclude each other: give one of them");
        }

        if (parsed.Stride > 1 && (parsed.Mutants || parsed.Mutant != Mutant.None))
        {
            throw new FormatException("--every can't be used with a mutant, which chooses its own seeds: leave one out");
        }

        if (parsed.Mutants && (parsed.Mutant != Mutant.None || parsed.Minutes is not null || parsed.Trace))
        {
            throw new FormatException("--mutants runs all mutants by itself: leave out --mutant, --minutes and --trace");
        }

        if (parsed.Record && ((!parsed.Mutants && parsed.Mutant == Mutant.None) || parsed.Minutes is not null || parsed.Trace))
        {
            throw new FormatException("--record needs --mutants or --mutant, and excludes --minutes and --trace");
        }

        if ((parsed.Locks || parsed.Tolerance || parsed.Sessions || parsed.SlowDevices) && (parsed.Mutants || parsed.Record))
        {
            string flag = args.First(each => each is "--locks" or "--tolerance" or "--sessions" or "--slow-devices");
            throw new FormatException($"{flag} can't be used with --mutants or --record, which use recorded seeds: leave it out");
        }

        return parsed;
    }

    private static ulong Number(string name, string text, ulong min, ulong max) =>
        ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out ulong number) && number >= min && number <= max
            ? number
            : throw new FormatException($"{name} {text}: give a number from {min} to {max}");

    private static double MinutesOf(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double minutes) && minutes is > 0 and <= 100_000
            ? minutes
            : throw new FormatException($"--minutes {text}: give a number of minutes above 0, for example 30 or 0.5");

    private static int Every(string text) => text switch
    {
        "all" => 1,
        "sample" => 10,
        "none" => 0,
        _ => throw new FormatException($"--check-determinism {text}: choose all, sample or none"),
    };

    private static IReadOnlyList<Cell> FindCells(string pattern) => Cell.Matching(pattern) is { Count: > 0 } cells
        ? cells
        : throw new FormatException(
            $"--cells {pattern}: no such cell; the parts are {Words<Shape>()} / {Words<Work>()} / {Words<FaultKind>()} / "
            + $"{Words<Target>()} / {Words<Phase>()} / passing,permanent");

    private static string Words<T>()
        where T : struct, Enum => string.Join(',', Enum.GetValues<T>().Select(value => Cell.Word(value)));

    private static Mutant FindMutant(string name) =>
        Mutant.Find(name)
        ?? throw new FormatException($"--mutant {name}: no such mutant; there are {string.Join(", ", Mutant.All.Select(mutant => mutant.Name))}");
}
