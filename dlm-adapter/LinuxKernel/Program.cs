using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Net;
using System.Runtime.InteropServices;
using Cluster.Client;
using Cluster.Linux;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel;

/// <summary>
/// The program. Exit codes: 0 after SIGTERM or SIGINT; 1 after a failure; 2 for wrong usage, or when another controller is in
/// the way, so that a restart would not help.
/// </summary>
internal static class Program
{
    public const int ExitFailure = 1;
    public const int ExitUsage = 2;

    private const string Sctp = "sctp";

    public static async Task<int> Main(string[] args)
    {
        ParseResult parsed = Command().Parse(args);
        InvocationConfiguration ownSignals = new() { ProcessTerminationTimeout = null };
        int code = await parsed.InvokeAsync(ownSignals).ConfigureAwait(false);
        return parsed.Action is ParseErrorAction ? ExitUsage : code;
    }

    internal static RootCommand Command()
    {
        Option<string> socket = new("--membership-socket")
        {
            Description = "The member socket of this node's clusterd.",
            DefaultValueFactory = _ => MembershipClient.DefaultSocketPath,
        };
        Option<string> protocol = OneOf(
            "--protocol",
            "The kernel's transport; the same on all nodes. Only sctp uses several networks. "
                + "A change takes effect at a start without lock spaces.",
            ["tcp", Sctp]);
        Option<IPAddress[]> address = new("--address")
        {
            Description = "The IP address at which other nodes reach this kernel; with sctp, repeat it for up to three. Default: "
                + "the node's first peer address, or with sctp its first three. "
                + "A change takes effect at a start without lock spaces.",
            CustomParser = result => ParseAddresses(result, result.GetResult(protocol)?.Tokens is [{ Value: Sctp }]),
        };
        Option<string> evidence = OneOf(
            "--evidence",
            "The weakest fencing evidence on which a failed node's locks are released; the same on all nodes.",
            ["confirmed-by-human", "self-fenced", "fabric-cut", "observed-off"]);
        DurationOption joinTimeout = new("--join-timeout")
        {
            Description = "Seconds that a mount waits for quorum and for the fencing of failed members before it fails.",
            DefaultValueFactory = _ => 60,
            Min = 1,
            Max = 3600,
        };
        Option<string> moves = OneOf(
            "--moves",
            "Whether the POSIX locks of a file that this node masters move to the node that uses them most. "
                + "Set it to off on every node to stop all moves.",
            ["on", "off"]);
        Option<string> logLevel = OneOf(
            "--log-level", "Minimum log level. The log goes to standard error.", ["information", "debug", "warning", "error"]);
        RootCommand root = new("cluster-dlmd: controls the kernel's lock manager for GFS2, OCFS2, lvmlockd and md-cluster.")
        {
            socket, address, protocol, evidence, joinTimeout, moves, logLevel,
        };
        root.SetAction((parsed, _) => RunAsync(
            new DaemonSettings(
                parsed.GetRequiredValue(socket),
                new KernelAddress(parsed.GetValue(address) ?? [], parsed.GetRequiredValue(protocol) == Sctp),
                Read<Evidence>(parsed, evidence),
                joinTimeout.Read(parsed),
                MovesTrees: parsed.GetRequiredValue(moves) == "on"),
            Read<LogLevel>(parsed, logLevel)));
        return root;
    }

    private static IPAddress[] ParseAddresses(ArgumentResult result, bool isSctp)
    {
        List<IPAddress> all = [];
        foreach (string text in result.Tokens.Select(token => token.Value))
        {
            if (!IPAddress.TryParse(text, out IPAddress? parsed)
                || parsed.Equals(IPAddress.Any) || parsed.Equals(IPAddress.IPv6Any))
            {
                result.AddError($"--address: '{text}' is not an IP address that other nodes can reach");
            }
            else if (parsed is { IsIPv6LinkLocal: true, ScopeId: 0 })
            {
                result.AddError($"--address: '{text}' is link-local; add an interface of this node, as in fe80::1%eth0");
            }
            else
            {
                all.Add(parsed);
            }
        }

        if (all.Count > 0 && new KernelAddress(all, isSctp).Problem is { } problem)
        {
            result.AddError(problem);
        }

        return [.. all];
    }

    // The first word is the default.
    private static Option<string> OneOf(string name, string description, string[] words)
    {
        Option<string> option = new(name) { Description = description, DefaultValueFactory = _ => words[0] };
        option.CompletionSources.Add(words);
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ } token] && !words.Contains(token.Value))
            {
                result.AddError($"{name}: '{token.Value}' can't be used. Write one of: {string.Join(", ", words)}.");
            }
        });
        return option;
    }

    private static T Read<T>(ParseResult parsed, Option<string> option)
        where T : struct, Enum =>
        Enum.Parse<T>(parsed.GetRequiredValue(option).Replace("-", "", StringComparison.Ordinal), ignoreCase: true);

    private static async Task<int> RunAsync(DaemonSettings settings, LogLevel logLevel)
    {
        using ILoggerFactory loggers = ConsoleLog.Create(logLevel);
        ILogger logger = loggers.CreateLogger(Log.Category);
        CancellationTokenSource signal = new(); // Not disposed: a signal may come at any time.
        void Stop(PosixSignalContext context)
        {
            context.Cancel = true;
            signal.Cancel();
        }

        using PosixSignalRegistration term = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        MemoryLock.Engage();
        try
        {
            return await new Daemon(settings, loggers).RunAsync(signal.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (signal.IsCancellationRequested)
        {
            return 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or MembershipException or ArgumentException)
        {
            Log.CannotStart(logger, e.Message);
            return e is ArgumentException ? ExitUsage : ExitFailure;
        }
    }
}
