using System.CommandLine;
using System.CommandLine.Parsing;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing.Watchdog;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Storage;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Hosting;

/// <summary>The command line: <c>clusterd --config FILE [--log-level LEVEL] [--check]</c>. Exit codes: 0 the node left in good order, 1 it could not run,
/// 2 wrong usage or configuration, 3 it was asked to end but could not leave, so the cluster declares the node down; 70 it ended itself because what is on disk, or its own
/// state, can't be trusted any more; 75 <c>--restart --check</c> is to be tried again later.</summary>
internal static class DaemonCommand
{
    private const int Failed = 1;
    public const int Usage = 2;
    private const int NotLeft = 3;
    private const int TooOld = 4;
    private const int TryAgain = 75;

    /// <summary>For all that follows the watchdog's last pet. What has not ended by then is cut off, as in a crash.</summary>
    private static readonly TimeSpan s_exitTimeout = TimeSpan.FromMilliseconds(500);

    public static RootCommand Build()
    {
        var config = new Option<string>("--config", "-c") { Description = "The configuration file (YAML).", Required = true, HelpName = "FILE" };
        var level = new Option<string?>("--log-level") { Description = "Minimum log level. Overrides logLevel in the file." };
        level.AcceptOnlyFromAmong([.. ConfigurationFile.LogLevelWords.Keys]);
        var check = new Option<bool>("--check") { Description = "Validate the configuration and exit." };
        var restart = new Option<bool>("--restart")
        {
            Description = "Restart the running daemon in place, keeping its members and their locks. With --check, only ask whether it can.",
        };
        var release = new Option<Version?>("--check-release")
        {
            Description = "Ask the running daemon whether this release could run in its cluster. Exits with 4 if it is too old.",
            HelpName = "VERSION",
            CustomParser = ParseRelease,
        };
        var afterExit = new Option<bool>(ExposureRule.AfterExitFlag)
        {
            Description = "For the service manager: reset this machine if a daemon has exited with its watchdog armed and "
                + "without leaving the cluster. Does not read the configuration.",
        };
        var handOver = new Option<bool>("--hand-over")
        {
            Description = "For containers: if locks are held on this node and it is not drained, a stop keeps them for the next "
                + "clusterd on this boot instead of leaving the cluster. Has no effect on a stop with a watchdog.",
        };
        var stopSocket = new Option<string?>("--stop-socket")
        {
            Description = "Where lockd's clients release locks while clusterd leaves. Default: members.socket plus '.stop'.",
            HelpName = "PATH",
        };
        var root = new RootCommand("clusterd: the cluster daemon of one node. Prints 'ready' once it is serving; SIGTERM or SIGINT stops it gracefully.")
        {
            config,
            level,
            check,
            restart,
            release,
            afterExit,
            handOver,
            stopSocket,
        };
        root.Validators.Add(result =>
        {
            if (result.GetResult(afterExit) is { Implicit: false }
                && (result.GetResult(check) is { Implicit: false } || result.GetResult(restart) is { Implicit: false }))
            {
                result.AddError("--after-exit can't be combined with --check or --restart.");
            }

            if (result.GetResult(release) is not null
                && (result.GetResult(afterExit) is { Implicit: false } || result.GetResult(restart) is { Implicit: false }))
            {
                result.AddError("--check-release can't be combined with --restart or --after-exit.");
            }
        });
        root.SetAction((result, _) =>
        {
            string file = result.GetRequiredValue(config);
            return result.GetValue(afterExit)
                ? Task.FromResult(GuardHost.AfterExit(GuardMeans.Machine, ReportCritical) ? 0 : Failed)
                : RunAsync(() => result.GetValue(release) is { } version ? CheckReleaseAsync(Load(), version)
                    : result.GetValue(restart) ? RestartAsync(Load(), isDry: result.GetValue(check))
                    : result.GetValue(check) ? CheckAsync(Load())
                    : ServeAsync(Load, FormerConfiguration.Take(text => WithOptions(ConfigurationFile.Parse(text, file)))));

            DaemonConfiguration Load() => WithOptions(ConfigurationFile.Load(file));

            DaemonConfiguration WithOptions(DaemonConfiguration loaded) => loaded with
            {
                LogLevel = result.GetValue(level) is { } word ? ConfigurationFile.LogLevelWords[word] : loaded.LogLevel,
                HandsOver = result.GetValue(handOver),
                StopSocket = result.GetValue(stopSocket) is { } path ? Path.GetFullPath(path) : null,
            };
        });
        return root;
    }

    private static Version? ParseRelease(ArgumentResult argument)
    {
        Version? release = ReleaseFit.Parse(argument.Tokens[0].Value);
        if (release is null)
        {
            argument.AddError("--check-release needs a version, such as 0.8.0.");
        }

        return release;
    }

    /// <summary>The prefix is a priority for the journal; sd-daemon(3).</summary>
    private static void ReportCritical(string line) =>
        Console.Error.WriteLine(Environment.GetEnvironmentVariable("JOURNAL_STREAM") is null ? line : $"<2>{line}");

    private static async Task<int> RunAsync(Func<Task<int>> run)
    {
        try
        {
            return await run().ConfigureAwait(false);
        }
        catch (ConfigurationException error)
        {
            await Console.Error.WriteLineAsync(error.Message).ConfigureAwait(false);
            return Usage;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync("clusterd exited immediately, without leaving the cluster").ConfigureAwait(false);
            return Failed;
        }
        catch (Exception error) when (IsOrdinary(error))
        {
            await Console.Error.WriteLineAsync($"clusterd could not run: {error.Message}").ConfigureAwait(false);
            return Failed;
        }
        catch (Exception error)
        {
            await Console.Error.WriteLineAsync($"clusterd exited with an internal error, please report it: {error}").ConfigureAwait(false);
            return Failed;
        }
    }

    private static async Task<int> CheckAsync(DaemonConfiguration configuration)
    {
        await using Daemon daemon = Daemon.Create(configuration);
        foreach (string warning in await daemon.CheckAsync().ConfigureAwait(false))
        {
            await Console.Error.WriteLineAsync($"warning: {warning}").ConfigureAwait(false);
        }

        await Console.Out.WriteLineAsync($"{configuration.File}: good: node {configuration.Self.Name} of cluster {configuration.Cluster}").ConfigureAwait(false);
        return 0;
    }

    private static async Task<int> CheckReleaseAsync(DaemonConfiguration configuration, Version release)
    {
        uint level = await RestartClient.ReadLevelAsync(configuration.MemberSocket).ConfigureAwait(false);
        string? objection = ReleaseFit.Objection(release, level);
        await Console.Out.WriteLineAsync(objection ?? $"release {release} can run at feature level {level}").ConfigureAwait(false);
        return objection is null ? 0 : TooOld;
    }

    private static async Task<int> RestartAsync(DaemonConfiguration configuration, bool isDry)
    {
        if (isDry && RefusedPackage.IsBeingInstalled())
        {
            await Console.Error.WriteLineAsync($"clusterd: {RefusedPackage.Reason}").ConfigureAwait(false);
            return TryAgain;
        }

        // This is the program that the daemon will execute: it must be able to start with this configuration.
        await Daemon.Create(configuration).DisposeAsync().ConfigureAwait(false);
        if (await new Prerequisites(configuration, GuardMeans.Machine).MissingAsync().ConfigureAwait(false) is { } missing)
        {
            await Console.Error.WriteLineAsync(
                $"clusterd can't restart and keep its members: the next one would wait for {missing}").ConfigureAwait(false);
            return isDry ? TryAgain : Failed;
        }

        if (await RestartClient.RunAsync(configuration.MemberSocket, configuration.RestartGrace, isDry).ConfigureAwait(false) is { } problem)
        {
            await Console.Error.WriteLineAsync(problem.Reason).ConfigureAwait(false);
            return isDry && problem.IsTemporary ? TryAgain : Failed;
        }

        if (!isDry && !await ReloadOutcome.ReportAsync(configuration, Console.Error).ConfigureAwait(false))
        {
            return Failed;
        }

        await Console.Out.WriteLineAsync(isDry ? "clusterd can restart and keep its members" : "clusterd has restarted and kept its members").ConfigureAwait(false);
        return 0;
    }

    private static async Task<int> ServeAsync(Func<DaemonConfiguration> load, DaemonConfiguration? former)
    {
        // A reload keeps the watchdog as it is.
        DaemonConfiguration configuration = former ?? load();
        var program = new OwnProgram();
        using var signals = new StopSignals(TimeProvider.System);
        OwnProgram.AcceptSignals();
        if (configuration.Watchdog is { } watchdog)
        {
            WatchdogFile.KeepFromChildren(watchdog.Device);
        }

        MemoryLock.Engage();
        Daemon daemon = former is null ? Daemon.Create(configuration) : Daemon.CreateAfter(former, load, GuardMeans.Machine);
        signals.RestartAsked = daemon.AskForRestart;
        Task<bool> running = RunToEndAsync(daemon, signals);
        await Task.WhenAny(running, daemon.HandedOver).ConfigureAwait(false);
        if (daemon.HandedOver.IsCompleted)
        {
            await ((Task)running).WaitAsync(s_exitTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            FormerConfiguration.Leave(daemon.InUse);
            program.ExecuteAgain(signals.Stop);
        }

        if (await running.ConfigureAwait(false))
        {
            return 0;
        }

        await Console.Error.WriteLineAsync(
            "clusterd exited without leaving the cluster, which will declare this node down and fence it; see the log for the cause").ConfigureAwait(false);
        return NotLeft;
    }

    private static async Task<bool> RunToEndAsync(Daemon daemon, StopSignals signals)
    {
        await using (daemon.ConfigureAwait(false))
        {
            return await daemon.RunAsync(_ => Console.Out.WriteLine("ready"), signals.Stop, signals.Hurry).ConfigureAwait(false);
        }
    }

    /// <summary>What an operator can put right from the message alone; anything else is a fault of the program and shows where.</summary>
    private static bool IsOrdinary(Exception error) => error
        is IOException or UnauthorizedAccessException or InvalidOperationException or ArgumentException
        or System.Net.Sockets.SocketException or LogInUseException or CorruptLogException or CertificateException or FeatureLevelException;
}
