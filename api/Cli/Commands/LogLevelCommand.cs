using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl log-level</c>: what the answering node logs.</summary>
internal sealed class LogLevelCommand(CommonOptions common, CliConsole console)
{
    private const string Path = "/v1/log-level";
    private static readonly string[] s_levels = [.. Enum.GetNames<LogThreshold>().Select(name => name.ToLowerInvariant())];

    public Command Build()
    {
        var level = new Argument<string?>("level") { Description = "Minimum log level. Omit to show the current level.", Arity = ArgumentArity.ZeroOrOne };
        level.AcceptOnlyFromAmong([.. s_levels, "info", "warn"]);
        var minutes = new DurationOption("--minutes")
        {
            Description = "Revert to the configured level after this many minutes, or a duration such as 2h. "
                + "Default: when the daemon restarts.",
            HelpName = "N",
            Unit = TimeSpan.FromMinutes(1),
            IsWhole = true,
        };
        Option<string?> who = CommonOptions.WhoOption();
        var command = new Command("log-level", "Show or change the answering node's log level, without a restart. Each node has its own level.") { level, minutes, who };
        command.SetAction(async (result, cancellation) =>
        {
            using ApiClient api = common.Connect(result, console);
            api.ActAs(CommonOptions.WhoIfNamed(result, who, console));
            (LogLevelDocument document, string text) = result.GetValue(level) is { } word
                ? await api.SendAsync(
                    HttpMethod.Put,
                    Path,
                    new LogLevelRequest { Level = Enum.Parse<LogThreshold>(s_levels.First(name => name.StartsWith(word, StringComparison.Ordinal)), ignoreCase: true), Minutes = (int?)result.GetValue(minutes) },
                    ApiJson.Default.LogLevelRequest,
                    ApiJson.Default.LogLevelDocument,
                    cancellation).ConfigureAwait(false)
                : await api.GetAsync(Path, ApiJson.Default.LogLevelDocument, cancellation).ConfigureAwait(false);
            console.Out.WriteLine(result.GetValue(common.Json) ? text : Sentence(document));
            return ExitCode.Ok;
        });
        return command;
    }

    private static string Sentence(LogLevelDocument document)
    {
        string now = $"{document.Node} logs at level {Word(document.Level)}";
        return document.Until is { } until ? string.Create(CultureInfo.InvariantCulture, $"{now} until {until:HH:mm:ss} UTC, then {Word(document.Configured)}.")
            : document.Level == document.Configured ? $"{now}."
            : $"{now} until its daemon restarts, then {Word(document.Configured)}.";
    }

    private static string Word(LogThreshold level) => level.ToString().ToLowerInvariant();
}
