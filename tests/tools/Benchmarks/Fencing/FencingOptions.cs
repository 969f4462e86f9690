using System.Globalization;

namespace Cluster.Benchmarks.Fencing;

/// <summary>The command line of <c>cluster-bench fencing</c>, understood.</summary>
internal sealed record FencingOptions
{
    public const string Usage =
        """
        usage: ./cluster bench fencing [--json FILE] [--quick] [--rounds N] [--targets N]

          Power by IPMI, beside ipmitool and fence_ipmilan, each against the same real ipmi_sim in one run: status, off until observed off, and several
          targets at once.

          --json FILE    write the results as JSON too (its form: tests/tools/Benchmarks/README.md)
          --quick        three rounds; the numbers mean little
          --rounds N     rounds (default 30; fence_ipmilan, which takes seconds for each off, gets a fifth of them)
          --targets N    targets fenced at once (default 3)

        exit code: 0 when everything was measured, 1 when something failed, 2 when the command is not understood
        """;

    public string? JsonFile { get; init; }

    public bool Quick { get; init; }

    public bool Help { get; init; }

    public int Rounds { get; init; } = 30;

    public int Targets { get; init; } = 3;

    /// <exception cref="FormatException">The command line is not understood.</exception>
    public static FencingOptions Parse(IReadOnlyList<string> args)
    {
        FencingOptions options = new();
        for (int i = 0; i < args.Count; i++)
        {
            string name = args[i];
            string Value() => ++i < args.Count ? args[i] : throw new FormatException($"{name} needs a value");
            options = name switch
            {
                "--json" => options with { JsonFile = Value() },
                "--quick" => options with { Quick = true, Rounds = 3 },
                "--rounds" => options with { Rounds = Positive(name, Value()) },
                "--targets" => options with { Targets = Positive(name, Value()) },
                "--help" or "-h" => options with { Help = true },
                _ => throw new FormatException($"{name} is not known"),
            };
        }

        return options;
    }

    private static int Positive(string name, string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int value) && value is > 0 and <= 1000
            ? value
            : throw new FormatException($"{name} {text}: write a whole number from 1 to 1000");
}
