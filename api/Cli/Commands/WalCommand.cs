using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Wal;
using Cluster.Storage;

namespace Cluster.Api.Cli.Commands;

/// <summary><c>clusterctl wal check|dump DIR</c>: looks at a data folder without a daemon, and changes nothing in it.</summary>
internal sealed class WalCommand(CommonOptions common, CliConsole console)
{
    private const string Codes = "Exits with 0 if the log is intact, 1 if it is damaged, and 2 if it is missing or unreadable.";

    private readonly Argument<string> _directory = new("DIR") { Description = "A daemon's data folder, or the log folder in it." };

    private readonly Option<ulong?> _from = new("--from") { Description = "Only records at or after this index.", HelpName = "INDEX" };

    private readonly Option<ulong?> _to = new("--to") { Description = "Only records at or before this index.", HelpName = "INDEX" };

    public Command Build()
    {
        var check = new Command("check", $"Summarize a log, and report any damage and how to fix it. {Codes}") { _directory };
        check.SetAction(result => Guard(() => Check(result)));
        var dump = new Command("dump", $"Print a log's records in write order, with any damage between them. {Codes}")
        {
            _directory,
            _from,
            _to,
        };
        dump.SetAction(result => Guard(() => Dump(result)));
        return new Command("wal", "Inspect the log in a data folder. Offline and read-only; also works while a daemon has the log open.") { check, dump };
    }

    private int Check(ParseResult result)
    {
        WalReport report = WalInspector.Inspect(result.GetValue(_directory)!);
        if (result.GetValue(common.Json))
        {
            console.Out.WriteLine(WalJson.Of(report));
        }
        else
        {
            WalScreen.Write(console.Out, report);
        }

        return report.IsSound ? ExitCode.Ok : ExitCode.Refused;
    }

    private int Dump(ParseResult result)
    {
        ulong from = result.GetValue(_from) ?? 0;
        ulong to = result.GetValue(_to) ?? ulong.MaxValue;
        if (from > to)
        {
            throw new CliException(ExitCode.Usage, $"--from must not be greater than --to, but the range is {from} to {to}.");
        }

        bool all = from == 0 && to == ulong.MaxValue;
        bool json = result.GetValue(common.Json);
        bool damaged = false;
        foreach (WalRecord record in WalInspector.Read(result.GetValue(_directory)!))
        {
            damaged |= record.Kind == WalRecordKind.Unreadable;
            bool hasIndex = record.Kind is WalRecordKind.Entry or WalRecordKind.Truncate or WalRecordKind.UseSnapshot;
            if (all || record.Kind == WalRecordKind.Unreadable || (hasIndex && record.Index.Value >= from && record.Index.Value <= to))
            {
                console.Out.WriteLine(json ? WalJson.Of(record) : WalScreen.Line(record));
            }
        }

        return damaged ? ExitCode.Refused : ExitCode.Ok;
    }

    private static int Guard(Func<int> action)
    {
        try
        {
            return action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"The log can't be read: {e.Message}.");
        }
    }
}
