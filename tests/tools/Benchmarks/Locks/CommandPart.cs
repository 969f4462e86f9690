using System.Diagnostics;
using System.Globalization;
using Cluster.Benchmarks.Etcd;
using Cluster.Benchmarks.Locks.Servers;
using Cluster.Benchmarks.Report;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Locks;

/// <summary>What a script pays for one lock: <c>clusterctl lock</c> beside <c>etcdctl lock</c> and flock(1).</summary>
internal static class CommandPart
{
    public const string Method =
        "command: from the start to the exit of a program that runs 'true' under a free lock; three nodes of ours, three members "
        + "of etcd; the programs take turns, and the median counts";

    private const string Own = "clusterctl lock";
    private const string Rival = "etcdctl lock";
    private const string Etcdctl = "/usr/bin/etcdctl";

    public static async Task<IReadOnlyList<CommandRow>> RunAsync(LocksOptions options, string parent)
    {
        string folder = Directory.CreateDirectory(Path.Combine(parent, "command")).FullName;
        LocalClusterOptions nodes = new() { Folder = folder, WithFenceDevices = false, BmcTrouble = BmcTrouble.Unreachable };
        await using LocalCluster cluster = await LocalCluster.StartAsync(nodes, CancellationToken.None);
        await ServersPart.UntilGrantingAsync(cluster.Nodes[0].LockdSocket, LocalCluster.UserSpaceSpace, cluster.Nodes.Count);
        using EtcdCluster? etcd = File.Exists(Etcdctl) && await EtcdCluster.VersionAsync() is not null
            ? await EtcdCluster.StartAsync(folder)
            : null;
        Dictionary<string, string[]> lines = new()
        {
            [Own] =
            [
                ProgramPaths.Clusterctl, "lock", "--socket", cluster.Nodes[0].LockdSocket,
                "--space", LocalCluster.UserSpaceSpace, "job", "--",
            ],
            ["flock"] = ["flock", Path.Combine(folder, "job")],
        };
        if (etcd is not null)
        {
            lines[Rival] = [Etcdctl, $"--endpoints=127.0.0.1:{etcd.LeaderPort}", "lock", "job", "--"];
        }

        List<CommandRow> runs = [];
        for (int round = 0; round < (options.Quick ? 3 : 101); round++)
        {
            foreach ((string name, string[] line) in lines)
            {
                runs.Add(new CommandRow(name, Measure(line)));
            }
        }

        return [.. runs.GroupBy(run => run.Program).Select(same => same.OrderBy(run => run.Ms).ElementAt(same.Count() / 2))];
    }

    public static string Text(CommandRow row) =>
        string.Create(CultureInfo.InvariantCulture, $"{"command",-9} {row.Program,-36} {row.Ms,8:0.0} ms\n");

    public static IEnumerable<Verdict> Judge(IReadOnlyList<CommandRow> rows) => rows
        .Where(row => row.Program == Rival)
        .Select(rival => rows.Single(row => row.Program == Own).Ms / rival.Ms)
        .Select(times => new Verdict(
            $"{Own}, times as long as {Rival}", "<= 1", times.ToString("0.00", CultureInfo.InvariantCulture), times <= 1));

    private static double Measure(string[] line)
    {
        long began = Stopwatch.GetTimestamp();
        using Process process = Process.Start(line[0], line.Skip(1).Append("true"));
        if (!process.WaitForExit(TimeSpan.FromMinutes(1)))
        {
            process.Kill();
            throw new TimeoutException($"{line[0]} got no lock within a minute");
        }

        return process.ExitCode == 0
            ? Stopwatch.GetElapsedTime(began).TotalMilliseconds
            : throw new InvalidOperationException($"{line[0]} exited with {process.ExitCode}");
    }
}

/// <summary>How long a program takes to run <c>true</c> under a lock.</summary>
internal sealed record CommandRow(string Program, double Ms);
