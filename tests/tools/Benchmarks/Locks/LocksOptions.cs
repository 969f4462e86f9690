using System.Text.Json;
using System.Text.Json.Nodes;

namespace Cluster.Benchmarks.Locks;

/// <summary>The command line of <c>cluster-bench locks</c>, understood.</summary>
internal sealed record LocksOptions
{
    public const string Usage =
        """
        usage: ./cluster bench locks [--json FILE] [--quick] [--only PART,PART]

          The in-process lock manager: locks on the local master, locks on another member over TCP, what each operation costs with 10,000 locks, how long
          recovery takes by the number of locks, the same work on etcd, PostgreSQL and Redis, and many members that die one after the other.
          And lockd on each node of a real cluster, beside Redis and PostgreSQL, with clients in processes of their own.

          --json FILE      write the results as JSON too (its form: tests/tools/Benchmarks/README.md)
          --quick          little of everything; the numbers mean nothing
          --members N      members in the last part (default 64, at least 3)
          --resources N    resources there, and locks in join, exit and resident (default 1000000)
          --deaths N       deaths there, one a second (default 60)
          --seed N         of the random numbers there
          --mutant         there too: give away what a dead member held without waiting for the proof that it is stopped; violations must be found
          --only PART,...  only these: paired, instructions, remaster, killed, silent, redlock, contended, pause, holders, join,
                           exit, resident, lockd, command, local, cached, remote, memory, table, ranges, recovery, others, deaths
          --former FILE    another build's lockd, which paired, instructions and remaster compare with this one
          --check          fail if a budget is missed, or none was measured
          --baseline FILE  compare remote and recovery with what another run, such as a former release's, wrote with --json

        exit code: 0 when everything was measured, 1 when something failed, 2 when the command is not understood
        """;

    private static readonly string[] s_parts =
    [
        "local", "cached", "remote", "memory", "table", "ranges", "recovery", "others", "lockd", "command", "deaths",
        .. Service.ServiceParts.Names,
    ];

    public string? JsonFile { get; init; }

    public JsonNode? Baseline { get; init; }

    /// <summary>The path of another build's lockd.</summary>
    public string? Former { get; init; }

    public bool Checks { get; init; }

    public bool Quick { get; init; }

    public bool Help { get; init; }

    public int Members { get; init; } = 64;

    public int Resources { get; init; } = 1_000_000;

    public int Deaths { get; init; } = 60;

    public int Seed { get; init; } = 1;

    public bool Mutant { get; init; }

    public IReadOnlyList<string> Parts { get; init; } = s_parts;

    /// <summary>How long one figure is measured.</summary>
    public TimeSpan Each => TimeSpan.FromSeconds(Quick ? 0.2 : 2);

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static LocksOptions Parse(IReadOnlyList<string> args)
    {
        LocksOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            options = name switch
            {
                "--json" => options with { JsonFile = Value() },
                "--baseline" => options with { Baseline = ReadReport(Value()) },
                "--former" => options with
                {
                    Former = Value() is var path && File.Exists(path)
                        ? Path.GetFullPath(path)
                        : throw new FormatException($"--former needs the path of a lockd, but {path} is no file"),
                },
                "--check" => options with { Checks = true },
                "--quick" => options with { Quick = true, Members = 8, Resources = 10_000, Deaths = 5 },
                "--members" => options with { Members = OptionValues.Number(name, Value(), 3) },
                "--resources" => options with { Resources = OptionValues.Number(name, Value(), 1) },
                "--deaths" => options with { Deaths = OptionValues.Number(name, Value(), 1) },
                "--seed" => options with { Seed = OptionValues.Number(name, Value(), 0) },
                "--mutant" => options with { Mutant = true },
                "--only" => options with { Parts = OptionValues.Parts(Value(), s_parts) },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options;
    }

    /// <summary>True when a part is to be measured.</summary>
    public bool Has(string part) => Parts.Contains(part);

    private static JsonObject ReadReport(string path)
    {
        try
        {
            return JsonNode.Parse(File.ReadAllText(path)) as JsonObject ?? throw new JsonException("it holds no object");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            throw new FormatException($"--baseline needs a file that --json wrote: {e.Message}", e);
        }
    }
}
