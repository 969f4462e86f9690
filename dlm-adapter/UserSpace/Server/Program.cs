using System.CommandLine;
using System.CommandLine.Invocation;
using System.Net;
using System.Runtime.InteropServices;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The program. Exit codes: 0 left in order (SIGTERM, SIGINT, or its node is being drained); 1 could not start; 2 wrong usage; 3 the node's incarnation ended, or a replay met an older member, and everything
/// held is lost: the supervisor starts it again.
/// </summary>
internal static class Program
{
    private const int ExitCannotStart = 1;
    private const int ExitUsage = 2;
    private const int ExitIncarnationOver = 3;
    private const int ServeAgain = -1;
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan WaitLoggedEvery = TimeSpan.FromSeconds(30);

    // Signals are this program's own: the command line's handler would cut the orderly leave short.
    public static async Task<int> Main(string[] args)
    {
        // A script's & leaves SIGINT ignored, and .NET installs no handler for what it finds so when the console is first used.
        _ = Libc.signal(Libc.SIGINT, action: 0);
        ParseResult parsed = Command().Parse(args);
        int code = await parsed.InvokeAsync(new InvocationConfiguration { ProcessTerminationTimeout = null }).ConfigureAwait(false);
        return parsed.Action is ParseErrorAction ? ExitUsage : code;
    }

    internal static RootCommand Command()
    {
        Option<string> membershipSocket = new("--membership-socket")
        {
            Description = "The member socket of this node's clusterd.",
            Required = true,
        };
        Option<string> clientSocket = new("--client-socket")
        {
            Description = "The Unix socket for clients; its folder must exist.",
            Required = true,
        };
        Option<EndPoint> listen = new("--listen")
        {
            Description = "ADDRESS:PORT or NAME:PORT to listen on for the lockds of other nodes; port 0 picks a free port, and a wildcard advertises the node's address.",
            Required = true,
            CustomParser = result =>
            {
                if (HostText.Listener(result.Tokens.Single().Value) is { } parsed)
                {
                    return parsed;
                }

                result.AddError($"'{result.Tokens.Single().Value}' is not ADDRESS:PORT");
                return null;
            },
        };
        Option<string?> advertise = new("--advertise")
        {
            Description = "ADDRESS:PORT or NAME:PORT that other nodes connect to, if it differs from --listen.",
        };
        Option<string[]> space = new("--space")
        {
            Description = "A lock space to join at the start and never leave; repeat it for several. Others are joined on first use.",
        };
        WordOption<Evidence> evidence = new("--evidence", Evidence.ConfirmedByHuman)
        {
            Description = "The weakest fencing evidence on which a failed node's locks are released; the same on all nodes.",
        };
        Option<int> valueBlockSize = new("--value-block-size")
        {
            Description = "Size of a value block in bytes: a multiple of 8, from 8 to 256; the same on all nodes.",
            DefaultValueFactory = _ => 32,
        };
        valueBlockSize.Validators.Add(result =>
        {
            int bytes = result.GetValueOrDefault<int>();
            if (bytes is < 8 or > LockTableOptions.MaxValueBlockSize || bytes % 8 != 0)
            {
                result.AddError($"--value-block-size is a multiple of 8 from 8 to {LockTableOptions.MaxValueBlockSize}");
            }
        });
        DurationOption deadlockInterval = new("--deadlock-interval")
        {
            Description = "Seconds that a request waits before each deadlock search; 0 disables the search.",
            DefaultValueFactory = _ => 1,
            Max = TimeSpan.SecondsPerDay,
            AllowsThousands = true,
        };
        WordOption<LogLevel> logLevel = new("--log-level", LogLevel.Information, ("info", LogLevel.Information), ("warn", LogLevel.Warning))
        {
            Description = "Minimum log level. The log goes to standard error.",
        };
        RootCommand root = new("lockd, the user-space lock server. One runs on each node, and masters the resources that its clients use most.")
        {
            membershipSocket, clientSocket, listen, advertise, space, evidence, valueBlockSize, deadlockInterval, logLevel,
        };
        NetworksOption networks = new();
        root.Options.Insert(root.Options.IndexOf(advertise), networks);
        SpaceOptions spaces = new();
        ClientOptions clients = new();
        Array.ForEach([.. spaces.All, .. clients.All], root.Options.Add);
        Option<bool> stay = new("--stay")
        {
            Description = "For containers: wait for clusterd without a time limit, and wait out a drain instead of exiting.",
        };
        root.Options.Add(stay);
        root.Options.Add(HangProbe.Build());
        GrpcOptions grpc = new();
        grpc.AddTo(root);
        root.SetAction(async (parsed, cancellation) =>
        {
            IPEndPoint address;
            GrpcSettings? served;
            try
            {
                (address, served) = (HostText.Resolve(parsed.GetRequiredValue(listen)), grpc.Read(parsed));
            }
            catch (IOException error)
            {
                // The name server may be late, so this is no usage error, which systemd would not retry.
                Console.Error.WriteLine($"lockd can't listen: {error.Message}");
                return ExitCannotStart;
            }

            LockdSettings settings = new()
            {
                ClientSocket = parsed.GetRequiredValue(clientSocket),
                Listen = address,
                Scope = networks.Read(parsed, address),
                MemberSocket = parsed.GetRequiredValue(membershipSocket),
                Grpc = served,
                Advertise = parsed.GetValue(advertise),
                LingerTimeout = TimeSpan.FromSeconds(12),
                Spaces = parsed.GetValue(space) ?? [],
                RequiredEvidence = evidence.Read(parsed),
                ValueBlockSize = parsed.GetValue(valueBlockSize),
                DeadlockInterval = deadlockInterval.Read(parsed) is { Ticks: > 0 } every ? every : Timeout.InfiniteTimeSpan,
            };
            settings = spaces.Apply(parsed, settings);
            settings = clients.Apply(parsed, settings);
            if (LockSpaceRules.FindConflict(settings) is { } conflict)
            {
                Console.Error.WriteLine(conflict);
                return ExitUsage;
            }

            return await RunAsync(settings, parsed.GetValue(stay), logLevel.Read(parsed), cancellation).ConfigureAwait(false);
        });
        return root;
    }

    private static async Task<int> RunAsync(LockdSettings settings, bool stays, LogLevel logLevel, CancellationToken cancellation)
    {
        string membershipSocket = settings.MemberSocket!;
        using ILoggerFactory loggers = ConsoleLog.Create(logLevel);
        ILogger logger = loggers.CreateLogger("lockd");
        if (!ProcessIdentity.IsProcOwn)
        {
            Log.CannotStart(logger, "/proc belongs to another PID namespace, so lockd would miss its clients' exits; mount its own");
            return ExitCannotStart;
        }

        TaskCompletionSource<string> signal = new(TaskCreationOptions.RunContinuationsAsynchronously);
        CancellationTokenSource left = new(); // Not disposed: a signal may come at any time.
        using PosixSignalRegistration term = OnSignal(PosixSignal.SIGTERM, signal, left);
        using PosixSignalRegistration interrupt = OnSignal(PosixSignal.SIGINT, signal, left);
        MemoryLock.Engage();
        try
        {
            bool isPatient = stays || Environment.GetEnvironmentVariable("LOCKD_WAIT") == "forever";
            while (true)
            {
                using CancellationTokenSource start = CancellationTokenSource.CreateLinkedTokenSource(cancellation, left.Token);
                start.CancelAfter(isPatient ? Timeout.InfiniteTimeSpan : StartTimeout);
                int code = await ServeAsync(membershipSocket, settings, logger, signal.Task, start.Token).ConfigureAwait(false);
                if (code == ServeAgain)
                {
                    continue;
                }

                if (code != 0 || !stays || signal.Task.IsCompleted)
                {
                    return code;
                }

                Log.AwaitsEndOfDrain(logger);
                await WaitOutDrainAsync(membershipSocket, start.Token).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or MembershipException or ArgumentException or OperationCanceledException)
        {
            if (signal.Task.IsCompleted)
            {
                return 0; // Asked to go before it was up.
            }

            Log.CannotStart(logger, e is OperationCanceledException
                ? $"clusterd at {membershipSocket} did not let it join within {StartTimeout.TotalSeconds:0} s; check that clusterd is running, and read its log"
                : e.Message);
            return e is ArgumentException ? ExitUsage : ExitCannotStart;
        }
    }

    private static async Task<int> ServeAsync(
        string membershipSocket, LockdSettings settings, ILogger logger, Task<string> signal, CancellationToken start)
    {
        bool IsForGood() => signal is { IsCompleted: true, Result: nameof(PosixSignal.SIGINT) };

        Log.Connecting(logger, membershipSocket);
        MembershipClient membership = await LoggingWaitAsync(
            MembershipClient.ConnectAsync(membershipSocket, start), $"clusterd at {membershipSocket}", logger).ConfigureAwait(false);
        await using (membership.ConfigureAwait(false))
        {
            _ = membership.ReportUntilDisposedAsync();
            Lockd lockd = await LoggingWaitAsync(
                Lockd.StartAsync(membership, settings, logger, IsForGood, start), "the join of its lock spaces", logger)
                .ConfigureAwait(false);
            await using (lockd.ConfigureAwait(false))
            {
                Console.Out.WriteLine("ready");
                await Console.Out.FlushAsync(CancellationToken.None).ConfigureAwait(false);
                await Task.WhenAny(signal, lockd.Ended, lockd.Drained).ConfigureAwait(false);
                if (lockd.IsSetAside && !signal.IsCompleted)
                {
                    Log.Leaving(logger, await lockd.Ended.ConfigureAwait(false));
                    await lockd.HandOverAsync().ConfigureAwait(false);
                    return ServeAgain;
                }

                if (lockd.Ended.IsCompleted && !lockd.IsSetAside)
                {
                    return lockd.IsMisconfigured ? ExitUsage : ExitIncarnationOver;
                }

                Log.Leaving(logger, signal.IsCompleted ? await signal.ConfigureAwait(false) : "the node is being drained, and no locks are left here");
                if (signal.IsCompleted && await signal.ConfigureAwait(false) == nameof(PosixSignal.SIGTERM))
                {
                    await lockd.HandOverAsync().ConfigureAwait(false); // SIGINT says that no next lockd will come.
                }

                return 0;
            }
        }
    }

    private static async Task<T> LoggingWaitAsync<T>(Task<T> awaited, string what, ILogger logger)
    {
        using Timer reminder = new(_ => Log.StillWaiting(logger, what), null, WaitLoggedEvery, WaitLoggedEvery);
        return await awaited.ConfigureAwait(false);
    }

    private static async Task WaitOutDrainAsync(string membershipSocket, CancellationToken cancellation)
    {
        MembershipClient membership = await MembershipClient.ConnectAsync(membershipSocket, cancellation).ConfigureAwait(false);
        await using (membership.ConfigureAwait(false))
        {
            await membership.SnapshotsAsync(cancellation)
                .AnyAsync(seen => seen.Find(seen.Self) is { IsDraining: false }, cancellation).ConfigureAwait(false);
        }
    }

    private static PosixSignalRegistration OnSignal(PosixSignal which, TaskCompletionSource<string> signal, CancellationTokenSource left) =>
        PosixSignalRegistration.Create(which, context =>
        {
            context.Cancel = true; // Leaving in order ends the process.
            signal.TrySetResult(which.ToString());
            left.Cancel();
        });
}
