using System.CommandLine;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Http;
using Cluster.Fencing;
using Cluster.Fencing.Exec;
using Cluster.Fencing.Exec.External;
using Cluster.Fencing.Ipmi;
using Cluster.Fencing.PlugIns;
using Cluster.Fencing.Redfish;
using Cluster.Fencing.Webhook;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>The command line of <see cref="AgentTrial"/>.</summary>
internal sealed class CheckAgentCommand(CliConsole console)
{
    private readonly Option<string> _agent = new("--agent")
    {
        Description = "The agent, as in 'device add': a plug-in's name, or exec:PROGRAM.",
        HelpName = "AGENT",
        Required = true,
    };

    private readonly Option<string> _target =
        new("--target") { Description = "The name of the machine that is switched.", HelpName = "NAME", Required = true };

    private readonly Option<string> _witness = new("--witness")
    {
        Description = "A shell command that succeeds only while the target runs or has access, and does not ask the agent.",
        HelpName = "COMMAND",
        Required = true,
    };

    private readonly Option<string[]> _parameters = new("--param", "-p")
    {
        Description = "An agent parameter; may be repeated. Give secrets as references: file:PATH, env:NAME.",
        HelpName = "NAME=VALUE",
    };

    private readonly Option<string[]> _unreachable = new("--unreachable")
    {
        Description = "A parameter with which the device does not answer, for a further step; may be repeated.",
        HelpName = "NAME=VALUE",
    };

    private readonly Option<string?> _plug =
        new("--plug") { Description = "The target's name at the device: 3, or 3,4 for two power supplies.", HelpName = "PLUGS" };

    private readonly Option<string?> _plugIns =
        new("--plug-ins") { Description = "The folder of plug-ins, as in fencing.plugIns.", HelpName = "DIR" };

    private readonly DurationOption _timeout = new("--timeout")
    {
        Description = "The deadline of each action, and of the target's boot.",
        Min = 1,
        Max = 3600,
        DefaultValueFactory = _ => 120,
    };

    private readonly Option<bool> _yes = new("--yes", "-y") { Description = "Do not ask for confirmation." };

    public Command Build()
    {
        Command command = new(
            "check-agent",
            "Test a fencing plug-in or fence_* program against its contract. This switches the target off and on, so use a "
            + "simulator or a spare machine. Exits with 1 if the agent breaks a duty.")
        {
            _agent, _target, _witness, _parameters, _unreachable, _plug, _plugIns, _timeout, _yes,
        };
        command.SetAction((arguments, _) => DemoCommands.UntilSignalAsync(async ended =>
        {
            try
            {
                await using PlugInProcess? plugIns = arguments.GetValue(_plugIns) is { } folder
                    ? await PlugInProcess.StartAsync(OptionsOf(folder)).ConfigureAwait(false)
                    : null;
                FenceAgentRegistry registry = new(
                [
                    new ExecAgentFactory(), new StonithAgentFactory(), new IpmiAgentFactory(), new RedfishAgentFactory(),
                    new WebhookAgentFactory(), .. plugIns?.PlugIns ?? [],
                ]);
                return await RunAsync(arguments, registry, ended).ConfigureAwait(false);
            }
            catch (Exception error) when (error is FenceConfigurationException or TimeoutException or FileNotFoundException)
            {
                throw new CliException(ExitCode.Refused, error.Message);
            }
        }));
        return command;
    }

    private static PlugInOptions OptionsOf(string folder) => new(Path.GetFullPath(folder))
    {
        Program = Path.Combine(Path.GetDirectoryName(ProgramPaths.Clusterd)!, PlugInOptions.ProgramName),
    };

    private async Task<int> RunAsync(ParseResult arguments, FenceAgentRegistry registry, CancellationToken cancellation)
    {
        string target = arguments.GetRequiredValue(_target);
        FenceDevice device = await DeviceAsync([]).ConfigureAwait(false);
        FenceDevice? unreachable = arguments.GetValue(_unreachable) is [_, ..] changes
            ? await DeviceAsync(changes).ConfigureAwait(false)
            : null;
        IFenceAgentFactory factory = registry.Find(device)!;
        if (await factory.DescribeAsync(device, cancellation).ConfigureAwait(false)
            is not { Kind: FenceAgentKind.Power or FenceAgentKind.Fabric, IsPassive: false })
        {
            throw new CliException(ExitCode.Usage, "Only an agent that switches power, or cuts a target off, can be tested.");
        }

        await TypedConfirmation.AskAsync(
            console, target, $"This switches {target} off, whatever runs on it.", arguments.GetValue(_yes), cancellation)
            .ConfigureAwait(false);
        AgentTrial trial =
            new(factory, device, arguments.GetRequiredValue(_witness), _timeout.Read(arguments), console.Out, cancellation);
        try
        {
            await trial.RunAsync(unreachable).ConfigureAwait(false);
            console.Out.WriteLine("Every duty was kept.");
            return ExitCode.Ok;
        }
        catch (BrokenDutyException broken)
        {
            throw new CliException(ExitCode.Refused, $"With {target}, {broken.Message}.\nThe same command replays it.");
        }
        finally
        {
            if (trial.MayBeOff)
            {
                console.Error.WriteLine($"{target} may have been left off.");
            }
        }

        async Task<FenceDevice> DeviceAsync(string[] replaced)
        {
            SortedDictionary<string, string> parameters = DeviceOptions.Pairs(arguments.GetValue(_parameters) ?? [], "--param");
            foreach ((string name, string value) in DeviceOptions.Pairs(replaced, "--unreachable"))
            {
                parameters[name] = value;
            }

            FenceDevice made = new("tested", arguments.GetRequiredValue(_agent), [target], parameters);
            made = arguments.GetValue(_plug) is { } plugs
                ? made with { Plugs = new Dictionary<string, IReadOnlyList<string>> { [target] = plugs.Split(',') } }
                : made;
            SecretSource secrets = new(Environment.CurrentDirectory);
            FenceDeviceFindings found = await registry.CheckAsync(made, secrets, cancellation).ConfigureAwait(false);
            return found.IsGood
                ? registry.WrittenOut(made)
                : throw new CliException(ExitCode.Usage, string.Join('\n', found.Errors));
        }
    }
}
