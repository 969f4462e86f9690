using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Recovery;
using Cluster.Api.Contract;
using Cluster.Recovery;

namespace Cluster.Api.Cli.Commands.Recovery;

/// <summary><c>clusterctl backup FILE</c>: the cluster's state as a file; <c>--check</c> tells offline what is in one.</summary>
internal sealed class BackupCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _file = new("FILE") { Description = "The backup file. An existing file is replaced only when the new backup is complete." };

    private readonly Option<bool> _check = new("--check") { Description = "Write nothing; verify FILE and summarize its contents. Needs no daemon." };

    private readonly Option<bool> _stale = new("--stale") { Description = "Back up even from a node without quorum. Its state may be stale or empty." };

    public Command Build()
    {
        var command = new Command(
            "backup", "Write the cluster's state to a file: nodes, settings, fence devices, tokens (hashes only), ledger, groups and events. Works on any node with quorum; requires the admin role.")
        {
            _file,
            _check,
            _stale,
        };
        command.SetAction((result, cancellation) => OfflineGuard.RunAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        string file = result.GetRequiredValue(_file);
        DateTime? former = !result.GetValue(_check) && new FileInfo(file) is { Exists: true, Length: > 0 } old ? old.LastWriteTimeUtc : null;
        Backup backup = result.GetValue(_check) ? BackupFile.Read(file) : await TakeAsync(file, result, cancellation).ConfigureAwait(false);
        if (former is { } written)
        {
            console.Error.WriteLine(Words.Safe(Line($"Replaced {file}, which was from {written:yyyy-MM-dd HH:mm:ss} UTC.")));
        }

        var document = new BackupDocument(file, backup.Head, BackupContents.Of(backup));
        console.Out.WriteLine(result.GetValue(common.Json) ? JsonSerializer.Serialize(document, RecoveryJson.Default.BackupDocument) : Text(document));
        if (document.Contents.FeatureLevel > Membership.FeatureLevels.Understood && !result.GetValue(common.Json))
        {
            console.Out.WriteLine(
                Line($"feature level {document.Contents.FeatureLevel}: restoring it needs the cluster's release of clusterctl"));
        }

        return ExitCode.Ok;
    }

    private async Task<Backup> TakeAsync(string file, ParseResult result, CancellationToken cancellation)
    {
        using ApiClient api = common.Connect(result, console);

        // A node that was wiped has a whole and empty state, which must not take the place of yesterday's backup.
        string path = result.GetValue(_stale) ? "/v1/backup" : "/v1/backup?consistency=linearizable";
        try
        {
            return await BackupFile.StoreAsync(file, target => api.DownloadAsync(path, target, cancellation)).ConfigureAwait(false);
        }
        catch (CliException error) when (error.ProblemType == ProblemTypes.NoQuorum)
        {
            throw new CliException(
                error.Code, $"No backup was written: {api.Endpoint.Text} has no quorum, so its state may be stale. Use another node, or back up to a separate file with --stale.")
            {
                Document = error.Document,
            };
        }
    }

    private static string Text(BackupDocument backup)
    {
        (BackupHead head, BackupContents contents) = (backup.Head, backup.Contents);
        return Words.Lines(
            Line($"{backup.File}: intact, cluster {head.Cluster}, from {head.Node} at {head.TakenAt.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC, as of index {head.Index}"),
            Line($"nodes {List(contents.Nodes)}; voters {List(contents.Voters)}"),
            Line($"settings version {contents.SettingsVersion}; fence devices {List(contents.Devices)}; {contents.Tokens} tokens"),
            Line($"groups {List(contents.Groups)}; {contents.FenceOperations} fence operations, {contents.Events} events"));
    }

    private static string List(IReadOnlyList<string> names) => names.Count == 0 ? "none" : string.Join(", ", names);

    private static string Line(FormattableString line) => line.ToString(CultureInfo.InvariantCulture);
}
