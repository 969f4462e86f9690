using System.CommandLine;
using System.Text.Json;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Recovery;
using Cluster.Consensus;
using Cluster.Recovery;

namespace Cluster.Api.Cli.Commands.Recovery;

/// <summary><c>clusterctl restore FILE --data-dir DIR --node NAME</c>: makes the data folder of a founder of a cluster that is gone altogether.</summary>
internal sealed class RestoreCommand(CommonOptions common, CliConsole console)
{
    private readonly Argument<string> _file = new("FILE") { Description = "The backup file, the same on every initial member." };

    private readonly Option<string> _directory = new("--data-dir")
    {
        Description = "The folder named by 'dataDirectory' in clusterd.yaml. It must be empty.",
        Required = true,
        HelpName = "DIR",
    };

    private readonly Option<string> _node = new("--node") { Description = "The node that will use the folder.", Required = true, HelpName = "NAME" };

    private readonly Option<string[]> _founders = Names("--founders", "The initial members, each of which needs a restored folder. Default: the voters at the time of the backup.");

    private readonly Option<string[]> _stopped = Names(
        "--stopped", "Nodes that you confirm were powered off or rebooted since the cluster stopped. All others count as running until they are fenced or confirmed.");

    private readonly Option<ulong> _after = new("--after")
    {
        Description =
            "The recovery number that the cluster's last 'restore' or 'recover' printed. Required if it was restored since "
            + "this backup was made; otherwise numbers and tokens repeat.",
        HelpName = "NUMBER",
    };

    private readonly Option<string?> _rename = new("--as") { Description = "Restore under another cluster name, e.g. for a test. This disables its fence devices.", HelpName = "CLUSTER" };

    private readonly Option<string?> _engine = new Option<string?>("--engine")
    {
        Description =
            "Check that this consensus engine can run the backup, and create the folder for it. Default: 'consensus.engine' "
            + "in clusterd.yaml decides at the first start.",
    }.AcceptOnlyFromAmong([.. EngineTraits.All.Select(engine => engine.Word)]);

    private readonly Option<string?> _who = CommonOptions.WhoOption();

    private readonly Option<string?> _yes = new("--yes") { Description = "Confirm with the cluster's name, as in the backup, instead of a prompt.", HelpName = "CLUSTER" };

    public Command Build()
    {
        var command = new Command(
            "restore", "Offline: bootstrap a cluster from a backup, when nothing else is left of it. Run it for each initial member, with the same options except --node and --data-dir.")
        {
            _file, _directory, _node, _founders, _stopped, _after, _rename, _engine, _who, _yes,
        };
        command.SetAction((result, cancellation) => OfflineGuard.RunAsync(() => RunAsync(result, cancellation)));
        return command;
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellation)
    {
        Backup backup = BackupFile.Read(result.GetRequiredValue(_file));
        EngineTraits? engine = result.GetValue(_engine) is { } word ? EngineTraits.Find(word) : null;
        if (engine is not null)
        {
            BackupFit.Require(backup, engine);
        }

        string who = CommonOptions.Who(result, _who, console);
        string[] stopped = result.GetValue(_stopped) ?? [];
        string cluster = backup.Head.Cluster;
        ulong after = result.GetValue(_after);
        string warning =
            $"Cluster {cluster} will be restored to its state at {backup.Head.TakenAt.UtcDateTime:yyyy-MM-dd HH:mm} UTC; all later changes are lost. You confirm that none of its data folders can be recovered, "
            + (after == 0 ? "that it was not restored since (otherwise give the last recovery number with --after)" : $"that {after} is the last recovery number that was used")
            + (stopped.Length == 0 ? "." : $", and that no process of the old cluster still runs on {string.Join(", ", stopped)}: their locks will be released.");
        string revived = RevivedAccess.Warning(BackupContents.Parse(backup.State), DateTimeOffset.UtcNow);
        console.Error.WriteLine(Words.Safe(revived));
        await TypedConfirmation.AskAsync(console, cluster, warning, OfflineGuard.IsConfirmed(result.GetValue(_yes), cluster), cancellation, "the cluster's name").ConfigureAwait(false);
        Restoration made = FreshFolder.Make(result.GetRequiredValue(_directory), backup, new RestoreOptions
        {
            Node = result.GetRequiredValue(_node),
            Founders = result.GetValue(_founders) ?? [],
            Stopped = stopped,
            Who = who,
            After = after,
            Cluster = result.GetValue(_rename),
            Engine = engine?.Engine,
        });
        console.Out.WriteLine(result.GetValue(common.Json) ? JsonSerializer.Serialize(made, RecoveryJson.Default.Restoration) : Text(result, made));
        return ExitCode.Ok;
    }

    private string Text(ParseResult result, Restoration made) => Words.Lines(
        $"{result.GetRequiredValue(_directory)} is ready for node {result.GetRequiredValue(_node)} of cluster {made.Cluster}.",
        result.GetValue(_engine) is { } engine
            ? $"Its consensus engine is {engine}; 'consensus.engine' in clusterd.yaml must agree."
            : "It gets the consensus engine that clusterd.yaml names at the first start.",
        $"Mark {made.Mark}: check that it is the same on every initial member ({string.Join(", ", made.Founders)}). The cluster starts once clusterd runs on all of them.",
        $"The recovery number is {made.Founding}. Write it down: a later restore from an older backup needs the last such number as --after.",
        made.Unproven.Count == 0
            ? "Nodes that were added after the backup are unknown to it: make sure that they are off."
            : $"These nodes must be fenced or confirmed before their locks are released: {string.Join(", ", made.Unproven)}. Nodes that were added after the backup are unknown to it: make sure that they are off.",
        "The folder is owned by you: change its owner to the user that clusterd runs as.");

    private static Option<string[]> Names(string name, string description) => new(name)
    {
        Description = description,
        HelpName = "NAME,...",
        CustomParser = static argument => [.. argument.Tokens.SelectMany(token => token.Value.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))],
    };
}
