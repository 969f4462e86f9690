using System.Text.Json;
using Cluster.Benchmarks.Consensus;
using Cluster.Benchmarks.Detection;
using Cluster.Benchmarks.Locks.Deaths;
using Cluster.Benchmarks.Locks.Others;
using Cluster.Benchmarks.Locks.Servers;
using Cluster.Benchmarks.Locks.Service;

namespace Cluster.Benchmarks.Locks;

/// <summary><c>cluster-bench locks</c>: one part after the other, printed as they come.</summary>
internal static class LocksBenchmark
{
    /// <summary>Runs it.</summary>
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(LocksOptions options)
    {
        string folder = MachineFacts.MakeFolder(null);
        try
        {
            LocksReport report = new() { Machine = MachineFacts.Read(folder, etcd: null, options.Quick) };
            report.Method.AddRange(s_method);
            Console.WriteLine(LocksText.Head(report.Machine));
            await ServiceParts.RunAsync(options, folder, report);
            await MeasureAsync(options, folder, report);
            ServiceParts.Compare(report, options.Baseline);
            LocksTargets.Judge(report);
            Console.Write(DetectionText.Tail(report.Verdicts, report.Method));
            if (options.JsonFile is { } file)
            {
                await File.WriteAllTextAsync(file, JsonSerializer.Serialize(report, LocksJson.Default.LocksReport));
            }

            return options.Checks && (report.Verdicts.Count == 0 || !report.Verdicts.TrueForAll(each => each.Met)) ? 1 : 0;
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    private static readonly string[] s_method =
    [
        "local, remote: members of one lock space in one process, each on a node of its own, linked by mutual TLS 1.3 on loopback; membership comes from memory instead of a daemon, the lease is checked against the real clock; the process has server garbage collection, as ASP.NET Core hosts have",
        "local: a resource that one process uses; medians of batches of a thousand on one thread; LockAsync is what costs more and can everything (waiting, notices, other members)",
        "remote: the resource is mastered by the other member; from the call to the continuation of its caller; many at once: so many callers, each with a resource of its own",
        MemoryLinkPart.Method,
        "table: the mean of 10,000 locks, one after the other, all of them held in the end; locks of another member in a space of three; Linux: its lock manager's own figures on the machines of 2001",
        RangesPart.Method,
        "recovery: three members; one dies that mastered all of so many resources, on each of which a survivor holds a lock; from the proof that it is stopped until the survivors have the locks for which they waited; all members share the CPUs and one heap",
        "others: clients with a connection and a lock of their own each; etcd: one member, its lock service through the JSON gateway, synced to disk; PostgreSQL: session advisory locks, prepared statements; "
            + "Redis: SET NX PX and DEL, no persistence; only etcd's locks, and ours, survive a failure of the server",
        ServersPart.Method,
        "deaths: the members' cores in one thread, messages handed over in memory, a virtual clock; a member dies every second of it under users' work, and another takes its place; every grant is checked against all holders and the tokens before",
    ];

    private static async Task MeasureAsync(LocksOptions options, string folder, LocksReport report)
    {
        if (options.Has("lockd"))
        {
            report.Lockd = await ServersPart.RunAsync(options, folder);
            Console.Write(string.Concat(report.Lockd.Select(row => row.ToText())));
        }

        if (options.Has("command"))
        {
            report.Method.Add(CommandPart.Method);
            report.Command = await CommandPart.RunAsync(options, folder);
            report.Verdicts.AddRange(CommandPart.Judge(report.Command));
            Console.Write(string.Concat(report.Command.Select(CommandPart.Text)));
        }

        if (options.Has("local"))
        {
            report.Local = await LocalPart.RunAsync(options);
            Console.Write(LocksText.Of(report.Local));
        }

        if (options.Has("cached"))
        {
            report.Method.Add(CachedPart.Method);
            report.Cached = await CachedPart.RunAsync(options, folder);
            Console.Write(CachedPart.Text(report.Cached));
        }

        if (options.Has("remote"))
        {
            report.Remote = await RemotePart.RunAsync(options);
            Console.Write(LocksText.Of(report.Remote));
        }

        if (options.Has("memory"))
        {
            report.Memory = await MemoryLinkPart.RunAsync(options);
            Console.Write(report.Memory.ToText());
        }

        if (options.Has("table"))
        {
            report.Table = await TablePart.RunAsync(options);
            Console.Write(LocksText.Of(report.Table));
        }

        if (options.Has("ranges"))
        {
            report.Ranges = await RangesPart.RunAsync(options);
            Console.Write(RangesPart.Describe(report.Ranges));
        }

        if (options.Has("recovery"))
        {
            report.Recovery = await RecoveryPart.RunAsync(options, row => Console.Write(LocksText.Of(row)));
        }

        if (options.Has("others"))
        {
            report.Services = await OthersPart.RunAsync(options, folder, row => Console.Write(LocksText.Of(row)));
        }

        if (options.Has("deaths"))
        {
            report.Deaths = DeathsPart.Run(options);
            Console.Write(LocksText.Of(report.Deaths));
        }
    }
}
