using System.Globalization;
using Cluster.Benchmarks.Locks.Service;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Counts;

/// <summary>
/// The instructions that lockd's serving thread runs for a lock and its unlock on each path, counted by valgrind's callgrind.
/// They hardly depend on the machine's load. The work of timers grows with the time that valgrind takes, and is left out.
/// </summary>
internal static class InstructionsPart
{
    private const string Part = "instructions";
    private const double Margin = 1.03;
    private const int Burst = 100;

    // The directory of each lock space is on the node of that name. Lower a budget when a change has earned it.
    private static readonly (string What, string Space, bool IsNew, int Node, int Budget)[] s_paths =
    [
        ("a known name", "n1", false, 0, 12_700),
        ("a new name whose directory is here", "n1", true, 0, 21_600),
        ("a new name whose directory is on a peer", "n2", true, 0, 51_500),
        ("that look-up, at the peer", "n2", true, 1, 30_100),
    ];

    public static async IAsyncEnumerable<Figure> RunAsync(LocksOptions options, LockdRig own)
    {
        if (!ProgramPaths.AreNative || !Programs.Installed("valgrind", "vgdb"))
        {
            Console.WriteLine($"{Part}: not measured, because it needs valgrind and the NativeAOT programs");
            yield break;
        }

        double[] counts = await CountAsync(options, own.Cluster, "this", ProgramPaths.Lockd);
        double[]? former = options.Former is { } program ? await CountAsync(options, own.Cluster, "former", program) : null;
        foreach ((int at, var path) in s_paths.Index())
        {
            yield return new(Part, path.What, counts[at], "instructions", Math.Round(path.Budget * Margin));
            if (former is not null)
            {
                yield return new(Part, "that over former's", counts[at] / former[at], "x");
            }
        }
    }

    private static async Task<double[]> CountAsync(LocksOptions options, LocalCluster cluster, string side, string program)
    {
        // Away from its symbols, which valgrind 3.19 can't read.
        string folder = Directory.CreateDirectory(Path.Combine(cluster.Options.Folder, side)).FullName;
        string copy = Path.Combine(folder, "lockd");
        File.Copy(program, copy);

        // With one processor lockd does not poll, and with so large a generation no collection falls into a count.
        await using LockdRig rig = new(cluster, side)
        {
            Program = node => node == cluster.Nodes[2] ? [copy] :
            [
                "env", "DOTNET_PROCESSOR_COUNT=1", "DOTNET_GCgen0size=10000000", "valgrind", "-q", "--tool=callgrind",
                "--instr-atstart=no", "--separate-threads=yes", "--fair-sched=yes", $"--callgrind-out-file={folder}/%p", copy,
            ],
            Options = node =>
            [
                .. cluster.Nodes.Take(2).SelectMany(home => (string[])
                    ["--space", side + home.Name, "--per-space", $"{side}{home.Name}:weight={(home == node ? 1 : 0)}"]),
            ],
        };
        await rig.StartAsync();
        await Task.WhenAll(rig.Lockds.Take(2).Select(lockd => TellAsync(lockd, "instrumentation", "on")));
        List<double> counts = [];
        long taken = 0;

        // Both ends of a look-up are counted together, before its names expire and the peer has to forget them.
        foreach (var paths in s_paths.GroupBy(path => (path.Space, path.IsNew), path => rig.Lockds[path.Node]))
        {
            (string space, bool isNew) = paths.Key;
            await using LockdClient client = await LockdClient.ConnectAsync(rig.Socket, side + space);
            List<double[]> bursts = [];
            for (int round = 0; round < (options.Quick ? 2 : 8); round++)
            {
                for (int pair = 0; pair < Burst; pair++)
                {
                    HeldLock held = await client.LockAsync($"order-{(isNew ? ++taken : 0):D14}", LockMode.EX);
                    await held.UnlockAsync();
                }

                bursts.Add(await Task.WhenAll(paths.Select(lockd => DumpAsync(lockd, folder))));
            }

            // The first has the session's start, and any may have a heartbeat or a table that grows.
            counts.AddRange(paths.Select((_, at) => bursts.Skip(1).Select(burst => burst[at] / Burst).Order().Take(2).Last()));
        }

        return [.. counts];
    }

    // Of the busiest thread, since the last dump.
    private static async Task<double> DumpAsync(Child lockd, string folder)
    {
        await TellAsync(lockd, "dump");
        string[] threads = Directory.GetFiles(folder, $"{lockd.Id}.*");
        double most = threads.SelectMany(File.ReadLines)
            .Where(line => line.StartsWith("totals:", StringComparison.Ordinal))
            .Max(line => double.Parse(line.AsSpan("totals:".Length), CultureInfo.InvariantCulture));
        Array.ForEach(threads, File.Delete);
        return most;
    }

    private static async Task TellAsync(Child lockd, params string[] words)
    {
        ProcessResult told = await ProcessRunner.RunAsync(
            "vgdb", [$"--pid={lockd.Id}", "--max-invoke-ms=0", .. words], TimeSpan.FromMinutes(2));
        if (told.ExitCode != 0)
        {
            throw new InvalidOperationException($"vgdb has failed: {told.Error}");
        }
    }
}
