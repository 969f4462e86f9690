using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace Cluster.Api.Cli.Help;

/// <summary>
/// The library's help with another list of commands: the program's own are in groups, and optional arguments are in brackets.
/// Each heading begins with "Commands", by which the man pages find it.
/// </summary>
internal sealed class GroupedHelp(CliConsole console) : SynchronousCommandLineAction
{
    private const int MinTextWidth = 30;

    private static readonly (string Heading, string Names)[] s_groups =
    [
        ("Commands to see what is going on", "status watch doctor forecast quorum links events history report"),
        ("Commands for services and locks", "service drbd lock locks groups purge-orphans"),
        ("Commands for planned work", "drain maintenance leave shutdown upgrade"),
        ("Commands for fencing", "readiness fence unfence confirm device topology disk"),
        ("Commands to set a cluster up", "init install share join nodes settings import export kubernetes"),
        ("Commands for access", "token pki"),
        ("Commands for recovery", "backup restore recover wal"),
    ];

    public override bool ClearsParseErrors => true;

    public static void AddTo(RootCommand root, CliConsole console) =>
        root.Options.OfType<HelpOption>().Single().Action = new GroupedHelp(console);

    public override int Invoke(ParseResult parseResult)
    {
        InvocationConfiguration invocation = parseResult.InvocationConfiguration;
        TextWriter output = invocation.Output;
        using var plain = new StringWriter();
        invocation.Output = plain;
        int code = new HelpAction().Invoke(parseResult);
        invocation.Output = output;
        output.Write(plain.ToString().Split("\nCommands:\n") is [var head, _] ? $"{head}\n" : plain.ToString());

        Command command = parseResult.CommandResult.Command;
        Command[] shown = [.. command.Subcommands.Where(each => !each.Hidden)];
        int width = shown.Select(each => UsageOf(each).Length).DefaultIfEmpty().Max();
        foreach ((string heading, Command[] commands) in command is RootCommand ? Grouped(shown) : [("Commands", shown)])
        {
            if (commands.Length > 0)
            {
                output.WriteLine($"{heading}:");
                Array.ForEach(commands, each => WriteRow(output, each, width, isBrief: command is RootCommand));
                output.WriteLine();
            }
        }

        return code;
    }

    private static List<(string Heading, Command[] Commands)> Grouped(Command[] all)
    {
        List<(string Heading, Command[] Commands)> groups =
        [
            .. s_groups.Select(group => (
                group.Heading, group.Names.Split(' ').SelectMany(name => all.Where(each => each.Name == name)).ToArray())),
        ];
        groups.Add(("Commands for other tasks", [.. all.Except(groups.SelectMany(group => group.Commands))]));
        return groups;
    }

    private static string UsageOf(Command command) => string.Join(
        ' ',
        command.Arguments.Where(each => !each.Hidden)
            .Select(each => (Name: $"<{each.HelpName ?? each.Name.ToUpperInvariant()}>", each.Arity.MinimumNumberOfValues))
            .Select(each => each.MinimumNumberOfValues == 0 ? $"[{each.Name}]" : each.Name)
            .Prepend(string.Join(", ", command.Aliases.Prepend(command.Name))));

    private void WriteRow(TextWriter output, Command command, int width, bool isBrief)
    {
        string text = command.Description ?? "";
        text = isBrief && text.IndexOf(". ", StringComparison.Ordinal) is > 0 and int end ? text[..(end + 1)] : text;
        int room = console.Interactive ? Math.Max(MinTextWidth, console.Width - width - 5) : int.MaxValue;
        for (string left = UsageOf(command); text.Length > 0; left = "")
        {
            int length = text.Length > room && text.LastIndexOf(' ', room) is > 0 and int space ? space : text.Length;
            output.WriteLine($"  {left.PadRight(width)}  {text[..length]}");
            text = text[length..].TrimStart();
        }
    }
}
