using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;
using System.Globalization;
using System.Text;

namespace Cluster.Tests.Support;

/// <summary>A page of <c>docs/reference</c> that is generated from a program's commands and options.</summary>
public static class CommandPage
{
    private const string Mark =
        "<!-- generated from the program's command line; CLUSTER_GOLDEN=write rewrites the rest of this page -->\n";

    /// <summary>Compares the program's page with its command line; <c>CLUSTER_GOLDEN=write</c> rewrites the page.</summary>
    /// <returns>What is wrong, or null.</returns>
    public static string? Check(string program, Command root)
    {
        string page = ReferencePage.PathOf(program);
        string kept = File.ReadAllText(page);
        int mark = kept.IndexOf(Mark, StringComparison.Ordinal);
        if (mark < 0)
        {
            return $"{page} lacks the line {Mark}";
        }

        var text = new StringBuilder(kept[..(mark + Mark.Length)]);
        Describe(text, root, "", []);
        return ReferencePage.Check(program, text.ToString());
    }

    private static void Describe(StringBuilder text, Command command, string path, Dictionary<string, string> anchors)
    {
        if (path.Length > 0)
        {
            text.Append('\n').Append(path.Contains(' ', StringComparison.Ordinal) ? "### " : "## ").Append(path).Append('\n');
        }

        text.Append('\n').Append(Escape(command.Description)).Append('\n');
        List<string> rows = [.. command.Arguments.Where(argument => !argument.Hidden).Select(Row)];
        List<string> shared = [];
        foreach (Option option in command.Options.Where(each => !each.Hidden && each is not (HelpOption or VersionOption)))
        {
            // An option that several commands have is described at the first, to which the others link.
            string row = Row(option);
            if (path.Length == 0 || anchors.TryAdd(row, path.Replace(' ', '-')))
            {
                rows.Add(row);
            }
            else
            {
                shared.Add($"[`{option.Name}`](#{anchors[row]})");
            }
        }

        if (rows.Count > 0)
        {
            text.Append("\n| argument | meaning |\n|---|---|\n").AppendJoin('\n', rows).Append('\n');
        }

        if (shared.Count > 0)
        {
            text.Append("\nShared options: ").AppendJoin(", ", shared).Append(".\n");
        }

        foreach (Command below in command.Subcommands.Where(below => !below.Hidden))
        {
            Describe(text, below, $"{path} {below.Name}".TrimStart(), anchors);
        }
    }

    private static string Row(Argument argument)
    {
        string name = argument.Name.ToUpperInvariant() + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return Row(argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name, argument, Choices(argument));
    }

    private static string Row(Option option)
    {
        string names = string.Join(", ", option.Aliases.Order(StringComparer.Ordinal).Prepend(option.Name));
        if (option.ValueType == typeof(bool))
        {
            return Row(names, option, option.Required ? " Required." : "");
        }

        string? value = option.HasDefaultValue ? Convert.ToString(option.GetDefaultValue(), CultureInfo.InvariantCulture) : null;
        string notes = option.Required ? " Required." : string.IsNullOrEmpty(value) ? "" : $" Default: `{value}`.";
        return Row($"{names} {option.HelpName ?? "VALUE"}", option, Choices(option) + notes);
    }

    private static string Row(string usage, Symbol symbol, string notes) =>
        $"| `{ReferencePage.Cell(usage)}` | {ReferencePage.Cell(Escape(symbol.Description))}{notes} |";

    private static string Choices(Symbol symbol)
    {
        string[] words =
            [.. symbol.GetCompletions(CompletionContext.Empty).Select(item => $"`{item.Label}`").Order(StringComparer.Ordinal)];
        return words.Length == 0 ? "" : $" One of {string.Join(", ", words)}.";
    }

    private static string Escape(string? text) => (text ?? "").Replace("<", "&lt;", StringComparison.Ordinal);
}
