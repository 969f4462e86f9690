using System.CommandLine;
using Cluster.Api.Server.Configuration;
using Cluster.Membership;
using Cluster.Storage;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Hosting;

/// <summary>The command line: <c>clusterd --config FILE [--log-level LEVEL] [--check]</c>. Exit codes: 0 the node left in good order, 1 it could not run,
/// 2 wrong usage or configuration, 3 it was asked to end but could not leave, so the cluster declares the node down; 70 it ended itself because what is on disk, or its own
/// state, can't be trusted any more.</summary>
internal static class DaemonCommand
{
    private const int Failed = 1;
    public const int Usage = 2;
    private const int NotLeft = 3;

    public static RootCommand Build()
    {
        var config = new Option<string>("--config", "-c") { Description = "The configuration file (YAML).", Required = true, HelpName = "FILE" };
        var level = new Option<string?>("--log-level") { Description = "Minimum log level. Overrides logLevel in the file." };
        level.AcceptOnlyFromAmong([.. ConfigurationFile.LogLevelWords.Keys]);
        var check = new Option<bool>("--check") { Description = "Validate the configuration and exit." };
        var root = new RootCommand("clusterd: the cluster daemon of one node. Prints 'ready' once it is serving; SIGTERM or SIGINT stops it gracefully.")
        {
            config,
            level,
            check,
        };
        root.SetAction((result, _) => RunAsync(result.GetRequiredValue(config), result.GetValue(level), result.GetValue(check)));
        return root;
    }

    private static async Task<int> RunAsync(string file, string? level, bool check)
    {
        try
        {
            DaemonConfiguration configuration = ConfigurationFile.Load(file);
            if (level is not null)
            {
                configuration = configuration with { LogLevel = ConfigurationFile.LogLevelWords[level] };
            }

            await using Daemon daemon = Daemon.Create(configuration);
            if (check)
            {
                foreach (string warning in await daemon.CheckAsync().ConfigureAwait(false))
                {
                    await Console.Error.WriteLineAsync($"warning: {warning}").ConfigureAwait(false);
                }

                await Console.Out.WriteLineAsync($"{file}: good: node {configuration.Self.Name} of cluster {configuration.Cluster}").ConfigureAwait(false);
                return 0;
            }

            using var signals = new StopSignals(TimeProvider.System);
            bool left = await daemon.RunAsync(_ => Console.Out.WriteLine("ready"), signals.Stop, signals.Hurry).ConfigureAwait(false);
            if (!left)
            {
                await Console.Error.WriteLineAsync(
                    "clusterd exited without leaving the cluster, which will declare this node down and fence it; see the log for the cause").ConfigureAwait(false);
            }

            return left ? 0 : NotLeft;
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

    /// <summary>What an operator can put right from the message alone; anything else is a fault of the program and shows where.</summary>
    private static bool IsOrdinary(Exception error) => error
        is IOException or UnauthorizedAccessException or InvalidOperationException or ArgumentException
        or System.Net.Sockets.SocketException or LogInUseException or CorruptLogException or CertificateException or FeatureLevelException;
}
