using Cluster.Tests.DevCluster;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>The command line of <c>./cluster torture</c>, and the rounds that it selects.</summary>
public sealed record TortureOptions
{
    public const string Usage =
        """
        usage: ./cluster torture [--rounds N | --minutes M] [--seed S] [--jobs N] [--cell PATTERN]... [OPTIONS]

          Each round boots the shipped programs in namespaces, does one planned work, strikes a fault, and repairs nothing.
          Needs root. CLUSTER_PROGRAMS names a folder with other programs, and CLUSTER_FORMER_PROGRAMS those to upgrade from.

          --rounds N       how many rounds (default 10, or each selected cell once if they are fewer)
          --minutes M      begin new rounds for this long
          --seed S         decides the sample and its delays (default: random)
          --jobs N         rounds at once (default 2)
          --cell PATTERN   only these cells: SHAPE/WORK/FAULT/TARGET/PHASE/passing|permanent, as in 'two,three/*/cut'
          --with FAULT     a second, passing fault on another machine, or none (default: in a third of the rounds,
                           and none with --cell)
          --slow-devices   BMCs need 12 s to switch off, fall silent and refuse for a while (default: in a quarter of the
                           rounds with more than two nodes, and in none with --cell)
          --engine NAME    built-in or dotnext (default: both)
          --watch SECONDS  observe for at least this long after the work and the faults (default 40)
          --logs FOLDER    where failed rounds leave their logs (default artifacts/torture)
          --list           print the rounds, and run none

        exit code: 0 when all rounds passed, 1 when one failed or could not be set up, 2 when the command is not understood
        """;

    public bool Help { get; init; }

    public bool List { get; init; }

    public int? Rounds { get; init; }

    public int? Minutes { get; init; }

    public int Seed { get; init; } = Random.Shared.Next(1_000_000_000);

    public int Jobs { get; init; } = 2;

    public int WatchSeconds { get; init; } = 40;

    public string Logs { get; init; } = "artifacts/torture";

    private IReadOnlyList<Cell> Cells { get; init; } = [];

    private FaultKind? Second { get; init; }

    private string? Engine { get; init; }

    private bool SlowDevices { get; init; }

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static TortureOptions Parse(IReadOnlyList<string> args)
    {
        TortureOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            options = name switch
            {
                "--rounds" => options with { Rounds = OptionValues.Number(name, Value(), least: 1) },
                "--minutes" => options with { Minutes = OptionValues.Number(name, Value(), least: 1) },
                "--seed" => options with { Seed = OptionValues.Number(name, Value(), least: 0) },
                "--jobs" => options with { Jobs = OptionValues.Number(name, Value(), least: 1) },
                "--watch" => options with { WatchSeconds = OptionValues.Number(name, Value(), least: 0) },
                "--cell" => options with { Cells = [.. options.Cells.Union(Matching(Value()))] },
                "--with" => options with { Second = OneOf(name, Value(), RoundPlan.SecondFaults, kind => Cell.Word(kind)) },
                "--engine" => options with { Engine = OneOf(name, Value(), [Engines.BuiltIn, Engines.DotNext], each => each) },
                "--logs" => options with { Logs = Value() },
                "--slow-devices" => options with { SlowDevices = true },
                "--list" => options with { List = true },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options is { List: true, Minutes: not null, Rounds: null }
            ? throw new FormatException("--list needs --rounds in place of --minutes")
            : options;
    }

    /// <summary>The rounds in their order. When each cell has had its turn, they go on with the next seed.</summary>
    /// <exception cref="FormatException">The engine can run none of the cells.</exception>
    public IEnumerable<RoundPlan> Plans()
    {
        Cell[] cells =
            [.. (Cells.Count > 0 ? Cells : Cell.All).Where(cell => Engine is null || RoundPlan.Supports(Engine, cell))];
        if (cells.Length == 0)
        {
            throw new FormatException($"the engine {Engine} has neither two-node mode nor changes of votes; choose other cells");
        }

        return Enumerable.Range(0, int.MaxValue)
            .Select(turn => unchecked(Seed + turn) & int.MaxValue)
            .SelectMany(seed => Cell.Sample(cells, cells.Length, (ulong)seed).Select(cell => Plan(cell, seed)))
            .Take(Rounds ?? (Minutes is null ? Math.Min(10, cells.Length) : int.MaxValue));
    }

    private static IReadOnlyList<Cell> Matching(string pattern) => Cell.Matching(pattern) is { Count: > 0 } cells
        ? cells
        : throw new FormatException($"--cell {pattern} fits no cell; --list --rounds 100 shows some names");

    private static T OneOf<T>(string name, string text, IReadOnlyList<T> known, Func<T, string> word) =>
        known.Any(each => word(each) == text)
            ? known.First(each => word(each) == text)
            : throw new FormatException($"{name} {text}: choose from {string.Join(", ", known.Select(word))}");

    private RoundPlan Plan(Cell cell, int seed)
    {
        RoundPlan plan = new(cell, FaultKind.None, Engines.BuiltIn, seed);
        bool isPair = Cells.Count == 0 && plan.Draw("pair", 0, 3) == 0;
        bool isDotNext = RoundPlan.Supports(Engines.DotNext, cell) && plan.Draw("engine", 0, 2) == 0;
        FaultKind second = RoundPlan.SecondFaults[plan.Draw("second fault", 1, RoundPlan.SecondFaults.Count)];
        return plan with
        {
            Second = Second ?? (isPair ? second : FaultKind.None),
            HasSlowDevices = SlowDevices || (Cells.Count == 0 && cell.Shape != Shape.Two && plan.Draw("devices", 0, 4) == 0),
            Engine = Engine ?? (isDotNext ? Engines.DotNext : Engines.BuiltIn),
        };
    }
}
