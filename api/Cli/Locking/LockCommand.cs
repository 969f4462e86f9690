using System.CommandLine;
using System.CommandLine.Parsing;
using Cluster.Api.Cli.Http;
using Cluster.Locks;

namespace Cluster.Api.Cli.Locking;

/// <summary><c>clusterctl lock NAME -- COMMAND</c>: runs a command under a lock of this node's lockd.</summary>
internal sealed class LockCommand(TextWriter errors, Func<string, string?> environment)
{
    public const string Name = "lock";
    public const string SpaceVariable = "CLUSTER_LOCK_SPACE";
    public const string SocketVariable = "CLUSTER_LOCKD_SOCKET";
    public const string DefaultShell = "/bin/sh";
    private const string DefaultSocket = "/run/lockd/lockd.sock";
    private const string DefaultSpace = "default";
    private const int MaxSeconds = 2_000_000;

    private readonly Argument<string> _name = new("name") { Description = "What to lock: any text.", HelpName = "NAME" };

    private readonly Argument<string[]> _command = new("command")
    {
        Description = "The command and its arguments. '--' before it is optional.",
        HelpName = "COMMAND",
        Arity = ArgumentArity.OneOrMore,
    };

    private readonly Option<string?> _mode = new("--mode")
    {
        Description = "The lock mode: null (NL), concurrent read (CR), concurrent write (CW), protected read (PR), "
            + "protected write (PW) or exclusive (EX). Default: EX.",
        HelpName = "MODE",
    };

    private readonly Option<bool> _shared = new("--shared", "-s") { Description = "The same as --mode PR." };
    private readonly Option<bool> _exclusive = new("--exclusive", "-x") { Description = "The same as --mode EX." };
    private readonly Option<bool> _inShell = new("--command", "-c") { Description = "COMMAND is one string, which $SHELL runs." };
    private readonly Option<bool> _noFork = new("--no-fork", "-F") { Description = "Accepted for flock(1); has no effect." };
    private readonly Option<bool> _verbose = new("--verbose") { Description = "Report the grant on standard error." };

    private readonly Option<bool> _noWait =
        new("--no-wait", "-n", "--nonblock", "--nonblocking", "--nb") { Description = "Fail if the lock is not free." };

    private readonly Option<bool> _close = new("--close", "-o")
    {
        Description = "Release the lock when the command exits, and let its other processes run on without it.",
    };

    private readonly DurationOption _linger = new("--linger")
    {
        Description = "How long processes that outlast the command may run on under the lock, before they are ended.",
        Max = MaxSeconds,
        DefaultValueFactory = _ => 10,
    };

    private readonly DurationOption _timeout = new("--timeout", "-w", "--wait")
    {
        Description = "Fail if the lock is not granted within this time. Default: no limit, but 30 s for lockd to start.",
        Max = MaxSeconds,
        AllowsThousands = true,
    };

    private readonly Option<int> _conflictCode = new("--conflict-exit-code", "-E")
    {
        Description = "The exit code when --no-wait or --timeout fails because the lock is held.",
        HelpName = "CODE",
        DefaultValueFactory = _ => ExitCode.Refused,
    };

    private readonly DurationOption _killAfter = new("--kill-after")
    {
        Description = "Time between SIGTERM and SIGKILL for processes that outlast --linger or the lock.",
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
            + "of the command's processes have ended. Exits with the command's code, or with 1 if the lock is held for too "
            + "long, 3 if lockd is unreachable or refuses the session, 125 if the lock space does not answer or the lock is "
            + "refused or lost, 126 or 127 if the command can't be run.")
        {
            _name, _command, _mode, _shared, _exclusive, _noWait, _timeout, _conflictCode, _inShell, _linger, _close, _killAfter,
            _pidNamespace, _stopOnDrain, _space, _socket, _verbose, _noFork,
        };
        command.Validators.Add(RefuseDescriptor);

        // Synchronous, so that the parser installs no signal handlers.
        command.SetAction(result => Run(Read(result)));
        return command;
    }

    /// <summary>Null for a request for help, a mistake, and a line that may have an option of all commands.</summary>
    public LockJob? TryReadUsual(string[] words)
    {
        Command command = Build();
        RootCommand root = [command];
        ParseResult parsed = root.Parse(LockArguments.Separate(words, root));
        try
        {
            return parsed.Action == command.Action
                && Read(parsed) is { Command: [not ['-', ..], ..] } job
                && !parsed.GetRequiredValue(_name).StartsWith('-')
                ? job
                : null;
        }
        catch (CliException)
        {
            return null;
        }
    }

    public int Run(LockJob job)
    {
        OwnProcess.RestartWithSignalsBlocked();
        KeeperLink? link = KeeperLink.Inherit();
        return link is not null || LockTaker.EndsWithTree ? new LockKeeper(job, link, errors).Run() : LockFront.Run(job, errors);
    }

    // The form "flock 9".
    private void RefuseDescriptor(CommandResult result)
    {
        if (result.GetResult(_command) is not { Tokens.Count: > 0 }
            && result.GetResult(_name) is { Tokens: [{ Value: { Length: > 0 } name }] }
            && name.All(char.IsAsciiDigit))
        {
            result.AddError(
                $"Can't lock file descriptor {name}: a lock needs a name and a command. To lock a whole script, begin it with: "
                + "[ \"${CLUSTER_LOCK_NAME-}\" = NAME ] || exec clusterctl lock NAME \"$0\" \"$@\"");
        }
    }

    private LockJob Read(ParseResult result)
    {
        string name = result.GetRequiredValue(_name);
        string[] command = result.GetRequiredValue(_command);
        double? timeout = result.GetValue(_timeout);

        // LockArguments has put the name after the separator, unless it found a word that looks like an option and is none.
        Require(
            result.Tokens.SkipWhile(token => token.Type != TokenType.DoubleDash).Count() == command.Length + 2,
            $"Unknown option '{command.Prepend(name).FirstOrDefault(word => word.StartsWith('-'))}'. "
            + "Give one name, then '--', then the command: clusterctl lock NAME [OPTIONS] -- COMMAND");
        Require(name.Length > 0, "The lock's name is empty. Give one.");
        Require(!result.GetValue(_inShell) || command.Length == 1, "--command takes one string. Put the command in quotes.");
        Require(
            !result.GetValue(_close) || !result.GetValue(_pidNamespace),
            "--close and --pid-namespace exclude each other. Remove one.");
        Require(result.GetValue(_conflictCode) is >= 0 and <= 255, "--conflict-exit-code must be from 0 to 255.");
        string inherited = Choose(null, SpaceVariable, DefaultSpace);
        string space = result.GetValue(_space) ?? inherited;
        string? replaced = result.GetValue(_space) is null ? SpaceChange.Replaced(inherited, environment) : null;
        return new LockJob(
            Choose(result.GetValue(_socket), SocketVariable, DefaultSocket),
            space,
            LockNames.ResourceOf(name),
            ReadMode(result),
            command)
        {
            Timeout = result.GetValue(_noWait) ? TimeSpan.Zero
                : timeout is not null ? _timeout.Read(result)
                : Timeout.InfiniteTimeSpan,
            SpaceChange = SpaceChange.For(space, inherited, environment),
            Warning = replaced is null ? null
                : $"Locking in '{space}', the lock space of an enclosing 'clusterctl lock'. Without that, this command would "
                    + $"lock in '{replaced}', and not exclude this one. Give --space.",
            KillAfter = _killAfter.Read(result),
            Linger = _linger.Read(result),
            LeavesRest = result.GetValue(_close),
            Shell = result.GetValue(_inShell) ? Choose(null, "SHELL", DefaultShell) : null,
            IsVerbose = result.GetValue(_verbose),
            ConflictExitCode = result.GetValue(_conflictCode),
            InPidNamespace = result.GetValue(_pidNamespace),
            StopsOnDrain = result.GetValue(_stopOnDrain),
        };
    }

    private LockMode ReadMode(ParseResult result)
    {
        bool[] given = [result.GetValue(_shared), result.GetValue(_exclusive), result.GetValue(_mode) is not null];
        Require(given.Count(each => each) <= 1, "--shared, --exclusive and --mode exclude each other. Give one.");
        if (result.GetValue(_mode) is not { } word)
        {
            return result.GetValue(_shared) ? LockMode.PR : LockMode.EX;
        }

        string[] modes = Enum.GetNames<LockMode>();
        Require(
            modes.Contains(word, StringComparer.OrdinalIgnoreCase),
            $"--mode: '{word}' is no lock mode. Choose from {string.Join(", ", modes)}.");
        return Enum.Parse<LockMode>(word, ignoreCase: true);
    }

    private string Choose(string? given, string variable, string otherwise) =>
        given ?? (environment(variable) is { Length: > 0 } set ? set : otherwise);

    private static void Require(bool condition, string complaint)
    {
        if (!condition)
        {
            throw new CliException(ExitCode.Usage, complaint);
        }
    }
}
