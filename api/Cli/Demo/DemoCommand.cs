using System.Diagnostics;
using Cluster.Api.Cli.Demo.Gfs2;
using Cluster.Api.Cli.Http;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Api.Cli.Demo;

/// <summary><c>clusterctl demo</c>: runs a failover, audits the counters, reports.</summary>
internal static class DemoCommand
{
    /// <summary>Prints the steps to <paramref name="output"/>, and the report to <paramref name="json"/> if there is one.</summary>
    public static async Task<int> RunAsync(
        DemoSettings settings, IDemoGuests? guests, TextWriter output, TextWriter? json, CancellationToken cancellation)
    {
        if (guests?.Missing() is { } missing)
        {
            throw new CliException(ExitCode.Refused, $"The demo can't start: {missing}.");
        }

        string folder = DemoFolder.Create("cluster-demo-");
        ISharedFileSystem? fileSystem = null;
        LocalCluster? cluster = null;
        Failover? failover = null;
        List<string> problems = [];
        bool left = false;
        bool interrupted = false;
        try
        {
            Stopwatch clock = Stopwatch.StartNew();
            if (guests is not null)
            {
                fileSystem = await guests.BootAsync(settings.Cluster.In(folder), output, cancellation).ConfigureAwait(false);
            }

            cluster = fileSystem?.Local
                ?? await LocalCluster.StartAsync(Processes(settings, folder), cancellation).ConfigureAwait(false);
            output.WriteLine($"starting {cluster.Nodes.Count} nodes on the {settings.Cluster.Engine} engine; BMCs: {cluster.BmcKind}");
            failover = new Failover(cluster, settings, output, fileSystem);
            await failover.RunAsync(clock, cancellation).ConfigureAwait(false);
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            // A terminal's Ctrl-C also ends the BMCs under the command's hands, so that anything may fail then.
            interrupted = true;
        }
        catch (Exception failure) when (DemoFailedException.Covers(failure))
        {
            problems.Add(failure.Message);
        }
        finally
        {
            if (cluster is not null)
            {
                bool good = problems.Count == 0 && !interrupted;
                try
                {
                    if (!interrupted)
                    {
                        await StopWorkloadsAsync(cluster).ConfigureAwait(false);
                    }

                    left = settings.Keep && good;
                    if (!left)
                    {
                        await cluster.ShutdownAsync(TimeSpan.FromSeconds(good ? 8 : 1)).ConfigureAwait(false);
                    }
                }
                catch (Exception) when (cancellation.IsCancellationRequested)
                {
                    // Ctrl-C also kills a power script that is running.
                    interrupted = true;
                }
                finally
                {
                    if (!left)
                    {
                        await (fileSystem ?? (IAsyncDisposable)cluster).DisposeAsync().ConfigureAwait(false);
                    }
                }
            }
        }

        if (interrupted)
        {
            Directory.Delete(folder, recursive: true);
            output.WriteLine("interrupted; the cluster is stopped and its files are removed");
            return 1;
        }

        DemoReport? report = cluster is null || failover is null ? null : Judge(cluster, failover, fileSystem, problems);
        Summary.Print(output, report, problems);
        bool ok = report is { Ok: true };
        if (left)
        {
            output.WriteLine($"the cluster keeps running; its files are in {folder}; stop it with:");
            output.WriteLine($"  kill -9 {string.Join(' ', cluster!.BmcProcesses)}; kill -9 -- {Groups(cluster)}");
            UpCommand.PrintAddresses(cluster, output);
        }
        else if (ok)
        {
            Directory.Delete(folder, recursive: true);
        }
        else
        {
            output.WriteLine($"logs and data are kept in {folder}");
        }

        if (report is null)
        {
            throw new CliException(ExitCode.Refused, $"The demo cluster did not start: {string.Join("; ", problems)}");
        }

        json?.Write(report.ToJson());
        if (settings.Report is not null)
        {
            Save(report, settings.Report);
        }

        return ok ? 0 : 1;
    }

    private static LocalClusterOptions Processes(DemoSettings settings, string folder) => settings.Cluster.In(folder) with
    {
        WithWorkload = true,
        NodeCount = settings.Break == DemoBreak.LeaderDiesMidway ? 5 : 3,
        BmcTrouble = settings.Break switch
        {
            DemoBreak.BmcPassword => BmcTrouble.WrongPassword,
            DemoBreak.BmcLies => BmcTrouble.StaysOn,
            DemoBreak.LeaderDiesMidway => BmcTrouble.Slow,
            DemoBreak.BmcSwapped => BmcTrouble.Swapped,
            _ => BmcTrouble.None,
        },
        WithIdentities = settings.Break == DemoBreak.BmcSwapped,
        WithSecondLevel = settings.Break == DemoBreak.BmcLies,
        AttemptDeadline = settings.Break == DemoBreak.BmcLies ? "3s" : "20s",
    };

    private static void Save(DemoReport report, string path)
    {
        try
        {
            File.WriteAllText(path, report.ToJson());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Refused, $"The report was not written: {error.Message} Name another file with --report.");
        }
    }

    private static DemoReport Judge(LocalCluster cluster, Failover failover, ISharedFileSystem? fileSystem, List<string> problems)
    {
        CounterAudit audit = CounterAudit.Run(cluster.SharedFolder, cluster.Nodes.Select(node => node.Journal));
        problems.AddRange(audit.Problems);
        problems.AddRange(failover.CheckOrder());
        problems.AddRange(fileSystem?.Problems() ?? []);
        return new DemoReport
        {
            Ok = problems.Count == 0 && audit.Exact && audit.TokensIncreasing,
            Evidence = failover.Evidence,
            CountersExact = audit.Exact,
            TokensIncreasing = audit.TokensIncreasing,
            Timeline = failover.Timeline.Steps,
            Operations = CamelCase(audit.Operations),
            GreatestTokens = CamelCase(audit.GreatestToken),
            StoppedNode = failover.StoppedNode,
            StoppedNodeLed = failover.StoppedNodeLed,
            InDoubt = audit.InDoubt,
            Engine = cluster.Options.Engine,
            Bmc = cluster.BmcKind,
            ToleranceMs = failover.ToleranceMs,
            Pause = failover.Pause,
            Gfs2 = fileSystem?.Report,
            Problems = problems,
        };
    }

    private static Dictionary<string, T> CamelCase<T>(IReadOnlyDictionary<string, T> perManager) =>
        perManager.ToDictionary(entry => entry.Key == "in-process" ? "inProcess" : "userSpace", entry => entry.Value);

    /// <summary>Asks the workloads to end, and waits until they have: only then may the counters be read.</summary>
    private static async Task StopWorkloadsAsync(LocalCluster cluster)
    {
        await File.WriteAllTextAsync(cluster.StopFile, "").ConfigureAwait(false);
        long deadline = Environment.TickCount64 + (cluster.IsInGuests ? 60_000 : 10_000);
        while (Environment.TickCount64 < deadline && cluster.Nodes.Any(node => node.Power.IsOn && !File.Exists(node.WorkloadEnded)))
        {
            await Task.Delay(50).ConfigureAwait(false);
        }
    }

    private static string Groups(LocalCluster cluster) =>
        string.Join(' ', cluster.Nodes.Select(node => "-" + File.ReadAllText(Path.Combine(node.Folder, "pgid")).Trim()));
}
