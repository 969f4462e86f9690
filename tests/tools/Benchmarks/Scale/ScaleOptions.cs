using Cluster.Benchmarks.Scale.Rigs;

namespace Cluster.Benchmarks.Scale;

/// <summary>The command line of <c>cluster-bench scale</c>, understood.</summary>
internal sealed record ScaleOptions
{
    public const string Usage =
        """
        usage: ./cluster bench scale [--json FILE] [--quick] [--members N] [--subscribers N] [--processes N] [--only PART,PART]
                                     [--seconds N] [--sizes N,N]

          Many members: a thousand cores in one process over an in-memory transport (join storm, events, deaths), ten thousand subscribers of one daemon's
          events, real daemons with a fence device each through failures, Serf and corosync beside ours, and an idle daemon.

          --json FILE        write the results as JSON too (its form: tests/tools/Benchmarks/README.md)
          --quick            few of everything; the numbers mean nothing
          --members N        cores in one process (default 1000, at least 7)
          --space-members N  members of each of their lock spaces (default 25)
          --subscribers N    subscribers (default 10000, at most what a daemon allows)
          --processes N      daemons at most (default 100, at least 3; no more than 150 are started)
          --seconds N        how long those run with their devices (default 600)
          --sizes N,...      nodes of each system in the part rivals (default 3,16; 3 to 150, corosync up to 32)
          --profile NAME     timing of the cores in one process and of the idle daemons: lan (default), fast
          --seed N           of their random numbers
          --only PART,...    only these parts: memory, fan-out, processes, rivals, idle

        exit code: 0 when everything was measured, 1 when something failed, 2 when the command is not understood
        """;

    private static readonly string[] s_parts = ["memory", "fan-out", "processes", "rivals", "idle"];

    public string? JsonFile { get; init; }

    public bool Quick { get; init; }

    public bool Help { get; init; }

    public uint Members { get; init; } = 1000;

    public int SpaceMembers { get; init; } = 25;

    public int Subscribers { get; init; } = 10_000;

    public int Processes { get; init; } = 100;

    public int Seconds { get; init; } = 600;

    public IReadOnlyList<int> Sizes { get; init; } = [3, 16];

    public string Profile { get; init; } = "lan";

    public int Seed { get; init; } = 1;

    public IReadOnlyList<string> Parts { get; init; } = s_parts;

    public TimeSpan SteadyTime => TimeSpan.FromSeconds(Quick ? 2 : 10);

    public TimeSpan IdleTime => TimeSpan.FromSeconds(Quick ? 5 : 60);

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static ScaleOptions Parse(IReadOnlyList<string> args)
    {
        ScaleOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            options = name switch
            {
                "--json" => options with { JsonFile = Value() },
                "--quick" =>
                    options with { Quick = true, Members = 50, Subscribers = 100, Processes = 5, Seconds = 20, Sizes = [3] },
                "--members" => options with { Members = (uint)OptionValues.Number(name, Value(), 7) },
                "--space-members" => options with { SpaceMembers = OptionValues.Number(name, Value(), 2) },
                "--subscribers" => options with { Subscribers = OptionValues.Number(name, Value(), 1) },
                "--processes" => options with { Processes = OptionValues.Number(name, Value(), 3) },
                "--seconds" => options with { Seconds = OptionValues.Number(name, Value(), 10) },
                "--sizes" => options with { Sizes = [.. Value().Split(',').Select(SizeOf)] },
                "--profile" => options with { Profile = Value() is var profile && profile is "lan" or "fast" ? profile : throw new FormatException($"--profile {profile}: choose lan or fast") },
                "--seed" => options with { Seed = OptionValues.Number(name, Value(), 0) },
                "--only" => options with { Parts = OptionValues.Parts(Value(), s_parts) },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options;
    }

    /// <summary>True when a part is to be measured.</summary>
    public bool Has(string part) => Parts.Contains(part);

    private static int SizeOf(string text) => OptionValues.Number("--sizes", text, 3) is <= ScaleRig.MaxSize and int size
        ? size
        : throw new FormatException($"--sizes {text}: write at most {ScaleRig.MaxSize}");
}
