using System.Globalization;

namespace Cluster.Tests.Runner;

/// <summary>The runner's command line.</summary>
internal sealed record Options
{
    public const string Usage = """
        usage: cluster-test [OPTIONS] quick|default|shipped|full FILTER PROGRAM... [-- XUNIT_OPTIONS]
          FILTER                a part of Namespace.Class.Method; empty for every test
          --part NAME           run only this part of the full tier
          --without-quick       leave out the tests of the quick tier
          --with-shipped        add the tests of the shipped tier
          --passed FOLDER       record there each part that passes whole; without --part, skip the recorded ones
          --changed FILE        run the suites of the paths in FILE, and others that they can affect while --limit allows
          --check PROGRAM       also run this program, as one test
          --phase NAME=SECONDS  a phase before the tests, for the summary
          --limit MINUTES       report it if all phases together take longer
          --results FILE        write each test's seconds, outcome and name, and its output to the .log file of that name
        """;

    public Tier Tier { get; init; }

    public string Filter { get; init; } = "";

    public string[] Programs { get; init; } = [];

    public string[] XunitOptions { get; init; } = [];

    public string? Part { get; init; }

    public bool WithoutQuick { get; init; }

    public bool WithShipped { get; init; }

    public string? PassedFolder { get; init; }

    public string? ChangesFile { get; init; }

    public string[] Checks { get; init; } = [];

    public (string Name, TimeSpan Took)[] Phases { get; init; } = [];

    public TimeSpan? Limit { get; init; }

    public string? ResultsFile { get; init; }

    /// <returns>Null if the arguments do not fit <see cref="Usage"/>.</returns>
    public static Options? Parse(string[] arguments) => new Options().With(arguments);

    private Options? With(string[] arguments) => arguments switch
    {
        ["--part", string part, .. string[] rest] when Tables.Parts.Contains(part) => (this with { Part = part }).With(rest),
        ["--without-quick", .. string[] rest] => (this with { WithoutQuick = true }).With(rest),
        ["--with-shipped", .. string[] rest] => (this with { WithShipped = true }).With(rest),
        ["--passed", string folder, .. string[] rest] => (this with { PassedFolder = folder }).With(rest),
        ["--changed", string file, .. string[] rest] => (this with { ChangesFile = file }).With(rest),
        ["--check", string check, .. string[] rest] => (this with { Checks = [.. Checks, check] }).With(rest),
        ["--results", string file, .. string[] rest] => (this with { ResultsFile = file }).With(rest),
        ["--limit", string text, .. string[] rest] when Number(text) is int minutes =>
            (this with { Limit = TimeSpan.FromMinutes(minutes) }).With(rest),
        ["--phase", string text, .. string[] rest]
            when text.Split('=') is [string name, string took] && Number(took) is int seconds =>
            (this with { Phases = [.. Phases, (name, TimeSpan.FromSeconds(seconds))] }).With(rest),
        [string name, string filter, _, ..] when Enum.TryParse(name, ignoreCase: true, out Tier tier) => this with
        {
            Tier = tier,
            Filter = filter,
            Programs = [.. arguments.Skip(2).TakeWhile(argument => argument != "--")],
            XunitOptions = [.. arguments.Skip(2).SkipWhile(argument => argument != "--").Skip(1)],
        },
        _ => null,
    };

    private static int? Number(string text) => int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number : null;
}
