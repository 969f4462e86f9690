using System.Text.RegularExpressions;

namespace Cluster.Api.Supervision;

/// <summary>Separates the product's own words about a service from what its programs were given or have printed.</summary>
/// <remarks>Journals and the history outlast an upgrade, so the wording of every release stays listed.</remarks>
internal static partial class ServiceTexts
{
    public const string Mask = "***";

    /// <summary>The supervisor's identifier in the journal.</summary>
    public const string SupervisorSource = "clusterctl";

    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.Singleline;

    // Any part of a name may be masked already, because it equals a secret of the node.
    private const string Name = @"[\w*-]{1,64}";

    // As ServiceFailures.Describe words it.
    private const string Failure =
        $"the (start|stop|check|check after the stop) of {Name} (failed|timed out|found it (not )?running|found a leftover)";

    private const string ExitCode = @"( exit code \d{1,3}\b)?";

    /// <summary>Whether <see cref="WithoutQuotes"/> leaves only the product's words of a reported problem.</summary>
    public static bool IsFailure(string problem) => WholeFailure().IsMatch(problem);

    /// <summary>Cuts a text where it begins to quote a service. The end of a quotation can't be recognized.</summary>
    public static string WithoutQuotes(string text) => Quotation().Replace(text, $"${{keep}} {Mask}");

    /// <summary>The known beginning of a line of the supervisor, which also logs the output of agents and commands.</summary>
    public static string OfSupervisor(string line) =>
        OwnWords().Match(line).Value is var known && known.Length == line.Length ? line : $"{known} {Mask}".TrimStart();

    [GeneratedRegex($@"^{Failure}(:|\z)", Options)]
    private static partial Regex WholeFailure();

    // The kernel's audit records can have a program's arguments.
    [GeneratedRegex(
        $"(?<keep>(?>{Failure}:{ExitCode})"
        + $@"|service {Name} can't be stopped:(?! {Failure}([:;]|\z))"
        + @"|audit\([\d.:]+\):).+",
        Options)]
    private static partial Regex Quotation();

    [GeneratedRegex(
        "^(This node takes (services|no services: .*)"
        + "|Exiting: (the services keep running|no service runs on this node|this node holds no service)"
        + "|Exiting, although this node may still hold services; they move only once it is fenced or rebooted"
        + $"|{Name}: (is (starting|running|stopping|stopped on this node)|can't be stopped"
        + $"|is unmanaged|is tried again|this node (meets|does not meet) the condition {Name}"
        + $"|may be running, although this node does not hold it|{Failure}(:{ExitCode})?)"
        + $@"|{Name}\.{Name}:(?= ))",
        Options)]
    private static partial Regex OwnWords();
}
