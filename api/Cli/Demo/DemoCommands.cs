using System.CommandLine;
using System.Runtime.InteropServices;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Demo.Conformance;
using Cluster.Api.Cli.Demo.Gfs2;
using Cluster.Api.Cli.Demo.Workload;
using Cluster.Tests.BmcSimulator;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo;

/// <summary><c>clusterctl demo</c>, <c>demo up</c>, and the hidden commands that play a node's workload and BMC.</summary>
internal sealed class DemoCommands(CommonOptions common, CliConsole console, Func<string, IDemoGuests>? guestsWithKernel)
{
    private const string Name = "demo";

    private readonly Option<string> _timing = new Option<string>("--timing")
    {
        DefaultValueFactory = _ => "lan",
        Description = "The timing profile.",
    }.AcceptOnlyFromAmong("lan", "fast");

    private readonly DurationOption _tolerance = new("--tolerance")
    {
        Description = "How long a silent node is waited for; 0 waits only for its lease. Omit it for the profile's default.",
        Max = 300,
    };

    private readonly Option<string> _engine = new Option<string>("--engine")
    {
        DefaultValueFactory = _ => Engines.BuiltIn,
        Description = "The consensus engine.",
    }.AcceptOnlyFromAmong(Engines.BuiltIn, Engines.DotNext);

    private readonly Option<bool> _anonymousAdmin = new("--anonymous-admin")
    {
        Description = "Let every local user administer the demo cluster through its web pages. They are read-only otherwise.",
    };

    /// <summary>Whether the command handles signals itself, because it needs time to stop what it started.</summary>
    public static bool HandlesSignals(ParseResult parsed) =>
        parsed.CommandResult.Command is var command && (command.Name == Name || command.Parents.Any(each => each.Name == Name));

    public Command Build()
    {
        Option<FileInfo?> report = new("--report") { Description = "Write the result as JSON to this file.", HelpName = "FILE" };
        report.Validators.Add(result =>
        {
            FileInfo? file = result.GetValueOrDefault<FileInfo?>();
            if (file is not null && !Directory.Exists(file.DirectoryName))
            {
                result.AddError($"--report: the folder {file.DirectoryName} does not exist. Create it, or name another file.");
            }
            else if (file is not null && Directory.Exists(file.FullName))
            {
                result.AddError($"--report: {file.FullName} is a folder. Name a file.");
            }
        });
        Option<bool> keep = new("--keep") { Description = "Leave the cluster running at the end, and print its URLs." };
        Option<string> stop = new("--stop") { DefaultValueFactory = _ => "follower", Description = "The node that hangs." };
        stop.AcceptOnlyFromAmong("follower", "leader", "n1", "n2", "n3");
        Option<string?> breakage = new("--break")
        {
            Description = "Add a fault. bmc-password: all BMC passwords are wrong. bmc-lies: BMCs accept 'off' and stay on, "
                + "so level 2 fences. bmc-swapped: two BMC addresses are swapped, which is found without a power-off. "
                + "leader-dies-midway: of five nodes a follower hangs, and the leader dies while it is being fenced.",
        };
        breakage.AcceptOnlyFromAmong("bmc-password", "bmc-lies", "bmc-swapped", "leader-dies-midway");
        Option<bool> gfs2 = new("--gfs2")
        {
            Description = "Run the nodes in QEMU guests that also mount GFS2 from a shared disk. "
                + "Needs the guests' image, which './cluster demo --gfs2' builds in a checkout.",
        };
        Option<string> kernel = new("--kernel") { DefaultValueFactory = _ => "6.1", Description = "With --gfs2: the guests' kernel." };
        kernel.AcceptOnlyFromAmong([.. GuestLimits.Kernels]);

        Command demo = new(
            Name,
            "Show a failover on this machine: of three nodes one pauses, which costs nothing. Then it hangs, is fenced, "
            + "loses its locks and rejoins. Needs no root, and touches no real cluster or device.")
        {
            report, keep, stop, breakage, gfs2, kernel, _timing, _tolerance, _engine, _anonymousAdmin,
            Up(), new CheckMemberCommand(console).Build(), new CheckAgentCommand(console).Build(), WorkloadCommand.Build(), Bmc(),
        };
        demo.Validators.Add(result =>
        {
            bool IsGiven(Option option) => result.GetResult(option) is { Implicit: false };
            if (IsGiven(gfs2) && ((Option[])[keep, breakage, _timing]).FirstOrDefault(IsGiven) is { } other)
            {
                result.AddError($"{other.Name} applies only to the demo of processes. Omit it, or omit --gfs2.");
            }
            else if (IsGiven(kernel) && !IsGiven(gfs2))
            {
                result.AddError("--kernel applies only to guests. Add --gfs2.");
            }
        });
        demo.SetAction((arguments, _) =>
        {
            IDemoGuests? guests = null;
            if (arguments.GetValue(gfs2))
            {
                if (guestsWithKernel is null)
                {
                    GuestTool.ReplaceThisProcess();
                }

                guests = guestsWithKernel(arguments.GetRequiredValue(kernel));
            }

            DemoSettings settings = new(
                arguments.GetValue(report)?.FullName,
                arguments.GetValue(keep),
                arguments.GetRequiredValue(stop),
                arguments.GetValue(breakage) switch
                {
                    "bmc-password" => DemoBreak.BmcPassword,
                    "bmc-lies" => DemoBreak.BmcLies,
                    "bmc-swapped" => DemoBreak.BmcSwapped,
                    "leader-dies-midway" => DemoBreak.LeaderDiesMidway,
                    _ => DemoBreak.None,
                },
                Choices(arguments));
            bool json = arguments.GetValue(common.Json);
            return UntilSignalAsync(ended =>
                DemoCommand.RunAsync(settings, guests, json ? console.Error : console.Out, json ? console.Out : null, ended));
        });
        return demo;
    }

    private static Command Bmc()
    {
        Argument<string[]> options = new("options");
        Command bmc = new("bmc", "Simulate one IPMI BMC.") { options };
        bmc.Hidden = true;
        bmc.SetAction((arguments, _) => BmcProgram.RunAsync(arguments.GetValue(options) ?? []));
        return bmc;
    }

    /// <summary>Covers a closed terminal too: the nodes are sessions of their own and would outlive it.</summary>
    internal static async Task<int> UntilSignalAsync(Func<CancellationToken, Task<int>> run)
    {
        using CancellationTokenSource ended = new();
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, End);
        using PosixSignalRegistration term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, End);
        using PosixSignalRegistration hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, End);
        return await run(ended.Token).ConfigureAwait(false);

        void End(PosixSignalContext signal)
        {
            signal.Cancel = true;
            ended.Cancel();
        }
    }

    private Command Up()
    {
        Command up = new("up", "Run a three-node cluster on this machine to try things out, until Ctrl-C.")
        {
            _timing, _tolerance, _engine, _anonymousAdmin,
        };
        up.SetAction((arguments, _) => UntilSignalAsync(ended => UpCommand.RunAsync(Choices(arguments), console.Out, ended)));
        return up;
    }

    private ClusterChoices Choices(ParseResult arguments) => new(
        arguments.GetRequiredValue(_timing),
        arguments.GetValue(_tolerance) * _tolerance.Unit,
        arguments.GetRequiredValue(_engine),
        arguments.GetValue(_anonymousAdmin));
}
