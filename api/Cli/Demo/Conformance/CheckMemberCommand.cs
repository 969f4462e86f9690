using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Tests.Support;

namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>The command line of <see cref="MemberTrial"/>.</summary>
internal sealed class CheckMemberCommand(CliConsole console)
{
    private const int MaxRounds = 1000;

    private readonly Argument<string[]> _command = new("command")
    {
        Description = "Your program and its arguments, after '--'. On each node, {node}, {socket}, {lockd}, {address} and "
            + "{shared} become its name, its member socket, its lockd's socket, an address to listen on, and a shared folder.",
        HelpName = "COMMAND",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string> _group =
        new("--group") { Description = "The group or lock space that the program joins.", HelpName = "NAME", Required = true };

    private readonly Option<string?> _faults = new("--faults")
    {
        Description = $"The faults in their order, with commas between them. Default: {string.Join(',', MemberFaults.Names)}.",
        HelpName = "FAULTS",
    };

    private readonly Option<int> _rounds = new("--rounds")
    {
        Description = "How often the faults are struck; after the first round in a random order.",
        HelpName = "COUNT",
        DefaultValueFactory = _ => 1,
    };

    private readonly Option<int?> _seed =
        new("--seed") { Description = "Chooses the delays and orders. Default: a random one.", HelpName = "NUMBER" };

    private readonly Option<bool> _noRecovery =
        new("--no-recovery") { Description = "The program leaves nothing to recover, so it prints no 'recovered'." };

    public Command Build()
    {
        Command command = new(
            "check-member",
            "Run your group member or lock manager on the demo cluster through faults, and judge the history that it prints. "
            + "Exits with 1 if it breaks a duty.")
        {
            _command, _group, _faults, _rounds, _seed, _noRecovery,
        };
        command.SetAction((arguments, _) =>
        {
            MemberCheck check = Read(arguments);
            return DemoCommands.UntilSignalAsync(ended => MemberTrial.RunAsync(check, console.Out, ended));
        });
        return command;
    }

    private MemberCheck Read(ParseResult arguments)
    {
        string[] command = arguments.GetRequiredValue(_command);
        string[] faults = arguments.GetValue(_faults)?.Split(',') ?? MemberFaults.Names;
        int rounds = arguments.GetValue(_rounds), seed = arguments.GetValue(_seed) ?? Random.Shared.Next(1_000_000);
        string? complaint = faults.Except(MemberFaults.Names).FirstOrDefault() is { } unknown
                ? $"--faults: '{unknown}' is no fault. Choose from {string.Join(", ", MemberFaults.Names)}."
            : rounds is < 1 or > MaxRounds ? $"--rounds must be from 1 to {MaxRounds}."
            : (command[0].Contains('/') ? !File.Exists(command[0]) : Programs.Find(command[0]) is null)
                ? $"Can't run '{command[0]}': there is no such program. Give its path."
            : null;
        if (complaint is not null)
        {
            throw new CliException(ExitCode.Usage, complaint);
        }

        Random random = new(seed);
        string[] all = [.. faults, .. Enumerable.Range(1, rounds - 1).SelectMany(_ => faults.OrderBy(_ => random.Next()))];
        return new MemberCheck(arguments.GetRequiredValue(_group), command, all, seed, !arguments.GetValue(_noRecovery));
    }
}
