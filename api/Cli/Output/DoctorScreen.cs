using Cluster.Api.Cli.Doctor;
using Cluster.Api.Planning;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>Findings: how serious, about what, and below it what to do.</summary>
internal static class DoctorScreen
{
    private const int SeverityWidth = 9;
    private const int CheckWidth = 14;

    public static void Write(IAnsiConsole console, DoctorDocument document)
    {
        console.MarkupLine($"[bold]{Screen.Text(document.Cluster)}[/], as reported by {Screen.Text(string.Join(", ", document.Asked))}");
        Write(console, document.Findings);
    }

    public static void WriteSummary(IAnsiConsole console, DoctorDocument document, IEnumerable<string> nodes)
    {
        string asked = LargeCluster.Few(document.Asked);
        console.MarkupLine($"[bold]{Screen.Text(document.Cluster)}[/], as reported by {Screen.Text(asked)}");
        IEnumerable<string> counts = document.Findings.CountBy(finding => finding.Severity)
            .OrderByDescending(each => each.Key).Select(each => $"{each.Value} {Words.Of(each.Key)}");
        console.WriteLine($"findings: {string.Join(", ", counts.DefaultIfEmpty("none"))}; --all shows each in full");
        Write(console, FindingSummary.Of(document.Findings, [.. nodes]));
    }

    private static void Write(IAnsiConsole console, IEnumerable<Finding> findings)
    {
        console.WriteLine();
        foreach (Finding finding in findings)
        {
            string word = Words.Of(finding.Severity);
            string coloured = finding.Severity == Severity.Notice ? word : Screen.Coloured(word, finding.Severity == Severity.Ok, finding.Severity == Severity.Serious);
            console.MarkupLine($"{coloured}{new string(' ', SeverityWidth - word.Length)}{finding.Check.PadRight(CheckWidth)}{Screen.Text(finding.What)}");
            if (finding.Remedy is { } remedy)
            {
                console.MarkupLine($"{new string(' ', SeverityWidth + CheckWidth)}→ {Screen.Text(remedy)}");
            }
        }
    }
}
