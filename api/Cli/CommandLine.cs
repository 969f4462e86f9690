using System.CommandLine;
using System.CommandLine.Invocation;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Commands.Pki;
using Cluster.Api.Cli.Commands.Quorum;
using Cluster.Api.Cli.Commands.Recovery;
using Cluster.Api.Cli.Commands.Settings;
using Cluster.Api.Cli.Completion;
using Cluster.Api.Cli.Demo;
using Cluster.Api.Cli.Demo.Gfs2;
using Cluster.Api.Cli.Help;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Import;
using Cluster.Api.Cli.Kubernetes;
using Cluster.Api.Cli.Locking;
using Cluster.Api.Cli.Output;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Cli.Supervision;

namespace Cluster.Api.Cli;

/// <summary>The command line as a whole.</summary>
internal static class CommandLine
{
    public static RootCommand Build(CommonOptions common, CliConsole console, Func<string, IDemoGuests>? guestsWithKernel = null)
    {
        var switches = new SwitchCommand(common, console);
        var root = new RootCommand(
            "clusterctl: inspect and manage a cluster.\n\n"
            + "Exit codes: 0 success; 1 refused, or the awaited operation did not succeed; 2 usage error; "
            + "3 the daemon is unreachable; 4 status, doctor, forecast, readiness or quorum found a problem.")
        {
            new StatusCommand(common, console).Build(),
            new WatchCommand(common, console).Build(),
            new DoctorCommand(common, console).Build(),
            new ForecastCommand(common, console).Build(),
            new Reports.ReportCommand(common, console).Build(),
            new InitCommand(common, console).Build(),
            new ShareCommand(common, console).Build(),
            new ShareCommand(common, console).BuildStep(),
            new InstallCommand(common, console).Build(),
            new NodesCommand(common, console).Build(),
            new JoinCommand(common, console).Build(),
            switches.Leave(),
            switches.Drain(),
            switches.Maintenance(),
            new ShutdownCommand(common, console).Build(),
            new UpgradeCommand(common, console).Build(),
            new TokenCommand(common, console).Build(),
            new FenceCommand(common, console).Build(),
            new UnfenceCommand(common, console).Build(),
            new ConfirmCommand(common, console).Build(),
            new DeviceCommand(common, console).Build(),
            new TopologyCommand(common, console).Build(),
            new ReadinessCommand(common, console).Build(),
            new QuorumCommand(common, console).Build(),
            new ServiceCommand(common, console).Build(),
            new Drbd.DrbdCommand(common, console).Build(),
            new GroupsCommand(common, console).Build(),
            new LockCommand(console.Error, console.Environment).Build(),
            new LocksCommand(common, console).Build(),
            new PurgeOrphansCommand(common, console).Build(),
            new SettingsCommand(common, console).Build(),
            new LinksCommand(common, console).Build(),
            new EventsCommand(common, console).Build(),
            new HistoryCommand(common, console).Build(),
            new Export.ExportCommand(common, console).Build(),
            new BackupCommand(common, console).Build(),
            new RestoreCommand(common, console).Build(),
            new RecoverCommand(common, console).Build(),
            new LogLevelCommand(common, console).Build(),
            new WalCommand(common, console).Build(),
            new PkiCommand(common, console).Build(),
            new RenewAllCommand(common, console).BuildStep(),
            new DiskCommand(common, console).Build(),
            new ImportCommand(common, console).Build(),
            new KubernetesCommand(console).Build(),
            new DemoCommands(common, console, guestsWithKernel).Build(),
            new CompletionCommand(console).Build(),
        };
        common.AddTo(root);
        GroupedHelp.AddTo(root, console);

        // Alone, they list what they manage, as 'nodes' does.
        foreach (Command noun in root.Subcommands.Where(each => each.Name is "service" or "device" or "topology" or "token"))
        {
            noun.Action = noun.Subcommands.Single(each => each.Name == (noun.Name == "topology" ? "show" : "list")).Action;
        }

        return root;
    }

    public static async Task<int> RunAsync(string[] args, CliConsole console, Func<string, IDemoGuests>? guestsWithKernel = null)
    {
        var common = new CommonOptions();
        RootCommand root = Build(common, console, guestsWithKernel);
        new NodeNames(common, console).AddTo(root);
        if (Flags.IsQuestion(args))
        {
            Flags.TakeNoValue(root);
        }

        ParseResult parsed = root.Parse(LockArguments.Separate(args, root));
        InvocationConfiguration invocation = new() { Output = console.Out, Error = console.Error, EnableDefaultExceptionHandler = false };
        if (DemoCommands.HandlesSignals(parsed) || parsed.CommandResult.Command.Name == SuperviseCommand.Name)
        {
            invocation.ProcessTerminationTimeout = null;
        }

        try
        {
            if (PcsHints.For(parsed) is [_, ..] hints)
            {
                throw new CliException(ExitCode.Usage, Words.Lines([.. hints, "'clusterctl --help' lists the commands."]));
            }

            await MisplacedOptions.CheckAsync(parsed, console).ConfigureAwait(false);
            int code = await parsed.InvokeAsync(invocation).ConfigureAwait(false);
            return parsed.Action is ParseErrorAction ? ExitCode.Usage : code;
        }
        catch (DryRunException dry)
        {
            if (!parsed.GetValue(common.Json))
            {
                await console.Out.WriteLineAsync("Nothing was changed. The request would succeed, with this response:").ConfigureAwait(false);
            }

            await console.Out.WriteLineAsync(parsed.GetValue(common.Json) ? dry.Answer : JsonText.Indented(dry.Answer)).ConfigureAwait(false);
            return ExitCode.Ok;
        }
        catch (CliException error)
        {
            if (parsed.GetValue(common.Json) && error.Document is { } document)
            {
                await console.Out.WriteLineAsync(document).ConfigureAwait(false);
            }
            else
            {
                await console.Error.WriteLineAsync(Words.Lines(error.Message.Split('\n'))).ConfigureAwait(false);
                if (parsed.GetValue(common.Json))
                {
                    await console.Out.WriteLineAsync(error.AsProblem()).ConfigureAwait(false);
                }
            }

            return error.Code;
        }
        catch (OperationCanceledException)
        {
            await console.Error.WriteLineAsync("Interrupted or timed out.").ConfigureAwait(false);
            return ExitCode.Refused;
        }
    }
}
