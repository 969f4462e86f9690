using System.CommandLine;
using System.Globalization;
using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl history verify</c>: whether the archive is as it was written.</summary>
internal sealed class HistoryVerifyCommand(CommonOptions common, CliConsole console)
{
    private const int RowsAtOnce = 5000;

    /// <summary>How often a person who waits is told how far it is.</summary>
    private const int PagesBetweenWords = 20;

    private readonly Option<string?> _accept = new("--accept")
    {
        Description = "Accept a break in the hash chain whose cause you know, as the check reported it. It and earlier breaks are not treated as errors.",
        HelpName = "ROW-HASH",
    };

    public Command Build()
    {
        var command = new Command("verify", "Verify that no archive row was changed, removed or inserted. Reports the first bad row and exits with 1 if there is one.") { _accept };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);
        long? first = null;
        string after = "";
        string accept = result.GetValue(_accept) is { } note ? $"&accept={Uri.EscapeDataString(note)}" : "";
        for (int page = 1; ; page++)
        {
            (HistoryCheckDocument found, string text) = await api.GetAsync(
                string.Create(CultureInfo.InvariantCulture, $"/v1/history/check?limit={RowsAtOnce}{accept}{after}"), ApiJson.Default.HistoryCheckDocument, cancellation).ConfigureAwait(false);
            first ??= found.FirstRow;
            if (found.Bad is null && found.Next is { } next)
            {
                after = $"&after={next}";
                if (console.Interactive && page % PagesBetweenWords == 0)
                {
                    console.Error.WriteLine(string.Create(CultureInfo.InvariantCulture, $"verified so far: row {found.CheckedThrough} of {found.LastRow}"));
                }

                continue;
            }

            console.Out.WriteLine(result.GetValue(common.Json) ? text : Words(found, first.Value, accept.Length > 0));
            return found.Bad is null ? ExitCode.Ok : ExitCode.Refused;
        }
    }

    private static string Words(HistoryCheckDocument found, long first, bool accepts)
    {
        string good = found.CheckedThrough < first ? "There is no earlier row" : string.Create(CultureInfo.InvariantCulture, $"Rows {first} to {found.CheckedThrough} are intact");
        return found.Bad is { } bad
            ? string.Create(CultureInfo.InvariantCulture, $"BAD: row {bad.Row}{(bad.Position is { } position ? $" (event {position})" : "")} {bad.Detail}.{(found.CheckedThrough < bad.Row ? $"\n{good}." : "")}")
            : found.LastRow < first ? "The archive is empty."
            : $"{good}{(accepts ? ", or were accepted" : "")}: nothing was changed, removed or inserted{(accepts ? " since" : "")}.";
    }
}
