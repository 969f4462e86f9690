using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Benchmarks.Kernel;

/// <summary>The command line of <c>cluster-bench kernel</c>.</summary>
internal sealed record KernelOptions
{
    public const string Ours = "cluster";
    public const string Theirs = "corosync";

    public const string Usage =
        """
        usage: ./cluster bench kernel [--json FILE] [--quick] [--only SYSTEM] [--kernel VERSION] [--timing PROFILE]
                                      [--kills N] [--seconds N]

          GFS2 in three emulated guests, on this membership and on corosync with dlm_controld, with the same fence devices:
          the rate of CTDB's ping_pong, and the time from a guest's death until a waiting flock is granted.

          --json FILE       write the results as JSON too (its form: tests/tools/Benchmarks/README.md)
          --quick           one kill, and three seconds for each rate; the numbers mean little
          --only SYSTEM     cluster or corosync
          --kernel VERSION  6.1 (default), 6.12 or 7.3
          --timing PROFILE  lan (default), fast or wan; or a YAML map, as for `timing` in clusterd.yaml
          --kills N         kills of each system (default 3)
          --seconds N       how long each rate is measured (default 10)

        exit code: 0 when everything was measured, 1 when something failed, 2 when the command is not understood
        """;

    public string? JsonFile { get; init; }

    public bool Quick { get; init; }

    public bool Help { get; init; }

    public IReadOnlyList<string> Systems { get; init; } = [Ours, Theirs];

    public string Kernel { get; init; } = "6.1";

    public string Timing { get; init; } = "lan";

    public int Kills { get; init; } = 3;

    public int Seconds { get; init; } = 10;

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static KernelOptions Parse(IReadOnlyList<string> args)
    {
        KernelOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            options = name switch
            {
                "--json" => options with { JsonFile = Value() },
                "--quick" => options with { Quick = true, Kills = 1, Seconds = 3 },
                "--only" => options with { Systems = [.. OptionValues.Parts(Value(), [Ours, Theirs]).Distinct()] },
                "--kernel" => options with { Kernel = Known(Value()) },
                "--timing" => options with { Timing = Value() },
                "--kills" => options with { Kills = OptionValues.Number(name, Value(), 1) },
                "--seconds" => options with { Seconds = OptionValues.Number(name, Value(), 1) },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options.Seconds <= 120 ? options : throw new FormatException($"--seconds {options.Seconds}: write at most 120");
    }

    private static string Known(string kernel) => GuestImage.Kernels.Contains(kernel)
        ? kernel
        : throw new FormatException($"--kernel {kernel}: choose from {string.Join(", ", GuestImage.Kernels)}");
}
