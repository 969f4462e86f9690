using System.CommandLine;
using System.CommandLine.Parsing;
using Cluster.Api.Cli.Http;
using Cluster.Locks;

namespace Cluster.Api.Cli.Locking;

/// <summary><c>clusterctl lock NAME -- COMMAND</c>: runs a command under a lock of this node's lockd.</summary>
internal sealed class LockCommand(CliConsole console)
{
    public const string Name = "lock";
    public const string SpaceVariable = "CLUSTER_LOCK_SPACE";
    private const string SocketVariable = "CLUSTER_LOCKD_SOCKET";
    private const string DefaultSocket = "/run/lockd/lockd.sock";
    private const string DefaultSpace = "default";
    private const int MaxSeconds = 2_000_000;

    private readonly Argument<string> _name = new("name") { Description = "What to lock: 1 to 64 bytes.", HelpName = "NAME" };

    private readonly Argument<string[]> _command = new("command")
    {
        Description = "The command and its arguments, after '--'. No shell is involved.",
        HelpName = "COMMAND",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string?> _mode = new("--mode") { Description = "The lock mode. Default: EX.", HelpName = "MODE" };
    private readonly Option<bool> _shared = new("--shared", "-s") { Description = "The same as --mode PR." };
    private readonly Option<bool> _noWait = new("--no-wait", "-n") { Description = "Fail if the lock is not free." };

    private readonly DurationOption _timeout = new("--timeout", "-w")
    {
        Description = "Fail if the lock is not granted within this time. Default: wait without limit.",
        Max = MaxSeconds,
        AllowsThousands = true,
    };

    private readonly Option<int> _conflictCode = new("--conflict-exit-code", "-E")
    {
        Description = "The exit code when --no-wait or --timeout fails.",
        HelpName = "CODE",
        DefaultValueFactory = _ => ExitCode.Refused,
    };

    private readonly DurationOption _killAfter = new("--kill-after")
    {
        Description = "Time between SIGTERM and SIGKILL for processes that outlast the command or the lock.",
        Max = MaxSeconds,
        AllowsThousands = true,
        DefaultValueFactory = _ => 1,
    };

    private readonly Option<bool> _pidNamespace = new("--pid-namespace")
    {
        Description = "Run the command in its own PID namespace, so that the kernel kills its processes with the lock's holder.",
    };

    private readonly Option<bool> _stopOnDrain =
        new("--stop-on-drain") { Description = "Send SIGTERM to the command when this node is drained." };

    private readonly Option<string?> _space = new("--space")
    {
        Description = $"The lock space. Default: {SpaceVariable} if set, else '{DefaultSpace}'.",
        HelpName = "SPACE",
    };

    private readonly Option<string?> _socket = new("--socket")
    {
        Description = $"The client socket of lockd. Default: {SocketVariable} if set, else {DefaultSocket}.",
        HelpName = "PATH",
    };

    public Command Build()
    {
        _mode.CompletionSources.Add(Enum.GetNames<LockMode>());
        var command = new Command(
            Name,
            "Run a command under a cluster-wide lock, with the fencing token in CLUSTER_LOCK_TOKEN. The lock passes on when all "
            + "of the command's processes have ended. Exits with the command's code, or with 1 if the lock is not granted in "
            + "time, 3 if lockd is unreachable, 125 if the lock is refused or lost, 126 or 127 if the command can't be run.")
        {
            _name, _command, _mode, _shared, _noWait, _timeout, _conflictCode, _killAfter, _pidNamespace, _stopOnDrain,
            _space, _socket,
        };

        // Synchronous, so that the parser installs no signal handlers.
        command.SetAction(result =>
        {
            LockJob job = Read(result);
            OwnProcess.RestartWithSignalsBlocked();
            return KeeperLink.Inherit() is { } link ? new LockKeeper(job, link, console.Error).Run() : LockFront.Run(job);
        });
        return command;
    }

    private LockJob Read(ParseResult result)
    {
        string name = result.GetRequiredValue(_name);
        string[] command = result.GetRequiredValue(_command);
        double? timeout = result.GetValue(_timeout);
        Require(
            result.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Count() == command.Length + 1,
            "Give one name, then '--', then the command: clusterctl lock NAME [OPTIONS] -- COMMAND");
        Require(
            ResourceName.TryCreate(name, out _) && !name.Contains('\uFFFD', StringComparison.Ordinal),
            $"The lock's name must be 1 to {ResourceName.MaxBytes} bytes of valid UTF-8. Choose another.");
        Require(timeout is null || !result.GetValue(_noWait), "--no-wait and --timeout exclude each other. Remove one.");
        Require(result.GetValue(_conflictCode) is >= 0 and <= 255, "--conflict-exit-code must be from 0 to 255.");
        return new LockJob(
            Choose(result.GetValue(_socket), SocketVariable, DefaultSocket),
            Choose(result.GetValue(_space), SpaceVariable, DefaultSpace),
            name,
            ReadMode(result),
            command)
        {
            Timeout = result.GetValue(_noWait) ? TimeSpan.Zero
                : timeout is not null ? _timeout.Read(result)
                : Timeout.InfiniteTimeSpan,
            KillAfter = _killAfter.Read(result),
            ConflictExitCode = result.GetValue(_conflictCode),
            InPidNamespace = result.GetValue(_pidNamespace),
            StopsOnDrain = result.GetValue(_stopOnDrain),
        };
    }

    private LockMode ReadMode(ParseResult result)
    {
        if (result.GetValue(_mode) is not { } word)
        {
            return result.GetValue(_shared) ? LockMode.PR : LockMode.EX;
        }

        string[] modes = Enum.GetNames<LockMode>();
        Require(!result.GetValue(_shared), "--shared and --mode exclude each other. Remove one.");
        Require(
            modes.Contains(word, StringComparer.OrdinalIgnoreCase),
            $"--mode: '{word}' is no lock mode. Choose from {string.Join(", ", modes)}.");
        return Enum.Parse<LockMode>(word, ignoreCase: true);
    }

    private string Choose(string? given, string variable, string otherwise) =>
        given ?? (console.Environment(variable) is { Length: > 0 } set ? set : otherwise);

    private static void Require(bool condition, string complaint)
    {
        if (!condition)
        {
            throw new CliException(ExitCode.Usage, complaint);
        }
    }
}
