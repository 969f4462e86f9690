using Cluster.Api.Cli.Locking;
using Spectre.Console;

namespace Cluster.Api.Cli;

/// <summary>Where a command reads and writes. Tests give it their own.</summary>
/// <param name="Out">Results.</param>
/// <param name="Error">Complaints and questions.</param>
/// <param name="In">Answers.</param>
/// <param name="Interactive">Whether a person sits at both ends.</param>
/// <param name="Colours">Whether the output may carry colours.</param>
/// <param name="Width">Columns of the output.</param>
/// <param name="Environment">Reads an environment variable.</param>
/// <param name="Height">Lines of the terminal; 0 when there is no end to them.</param>
internal sealed record CliConsole(
    TextWriter Out,
    TextWriter Error,
    TextReader In,
    bool Interactive,
    bool Colours,
    int Width,
    Func<string, string?> Environment,
    int Height = 0)
{
    /// <summary>Without a terminal lines are as long as they need to be: a program that reads them wants them whole.</summary>
    private const int NoTerminalWidth = 240;

    /// <summary>Looks up the name of the account that runs the command; empty if it has none.</summary>
    public Func<string> Account { get; init; } = () => "";

    public static CliConsole ForProcess()
    {
        bool terminal = !Console.IsOutputRedirected;
        bool colours = terminal && string.IsNullOrEmpty(System.Environment.GetEnvironmentVariable("NO_COLOR"));
        return new CliConsole(
            Console.Out,
            Console.Error,
            Console.In,
            !Console.IsInputRedirected && terminal,
            colours,
            terminal && Console.WindowWidth > 0 ? Console.WindowWidth : NoTerminalWidth,
            System.Environment.GetEnvironmentVariable,
            terminal ? Console.WindowHeight : 0)
        {
            Account = () => System.Environment.UserName,
        };
    }

    /// <summary>For when the terminal is another program's: asking .NET about it switches its keypad mode.</summary>
    public static CliConsole WithoutTerminal() => new(
        StandardStreams.Open(1),
        StandardStreams.Open(2),
        TextReader.Null,
        Interactive: false,
        Colours: false,
        NoTerminalWidth,
        System.Environment.GetEnvironmentVariable);

    /// <summary>A console for tables and colours over <see cref="Out"/>.</summary>
    public IAnsiConsole Rich()
    {
        IAnsiConsole console = AnsiConsole.Create(new AnsiConsoleSettings
        {
            Ansi = Colours ? AnsiSupport.Yes : AnsiSupport.No,
            ColorSystem = Colours ? ColorSystemSupport.Standard : ColorSystemSupport.NoColors,
            Interactive = InteractionSupport.No,
            Out = new AnsiConsoleOutput(Out),

            // The default ones switch escape codes on under some CI services, even in a pipe.
            Enrichment = new ProfileEnrichment { UseDefaultEnrichers = false },
        });
        console.Profile.Width = Width;
        return console;
    }
}
