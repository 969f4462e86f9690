using System.Diagnostics;
using System.Text.Json.Nodes;
using Cluster.Benchmarks.Locks.Counts;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Membership;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>The parts that yield <see cref="Figure"/>s. Each gets a new cluster of three nodes.</summary>
internal static class ServiceParts
{
    private static readonly (string Name, Func<LocksOptions, LockdRig, IAsyncEnumerable<Figure>> Run)[] s_parts =
    [
        ("paired", PairedPart.NewNamesAsync),
        ("instructions", InstructionsPart.RunAsync),
        ("remaster", PairedPart.RemasteringAsync),
        ("killed", FailureParts.KilledAsync),
        (FailureParts.Silent, FailureParts.SilentAsync),
        ("redlock", RedlockPart.RunAsync),
        ("contended", ContendedPart.RunAsync),
        ("pause", IdleParts.PauseAsync),
        ("holders", IdleParts.HoldersAsync),
        ("join", BulkParts.JoinAsync),
        ("exit", BulkParts.ExitAsync),
        ("resident", BulkParts.ResidentAsync),
    ];

    public static IEnumerable<string> Names => s_parts.Select(part => part.Name);

    public static async Task RunAsync(LocksOptions options, string parent, LocksReport report)
    {
        foreach (var part in s_parts.Where(each => options.Has(each.Name)))
        {
            bool fences = part.Name == FailureParts.Silent;
            LocalClusterOptions nodes = new()
            {
                Folder = Directory.CreateDirectory(Path.Combine(parent, part.Name)).FullName,
                WithLockd = false,
                WithFenceDevices = fences,
                BmcTrouble = fences ? default : BmcTrouble.Unreachable,
                OnDown = "off",
            };
            await using LocalCluster cluster = await LocalCluster.StartAsync(nodes, CancellationToken.None);
            await UntilNewestLevelAsync(cluster);
            await using LockdRig rig = new(cluster);
            await rig.StartAsync();
            await foreach (Figure figure in part.Run(options, rig))
            {
                Add(report, figure);
            }
        }
    }

    /// <summary>Adds the times of <c>remote</c> and <c>recovery</c> over those in the report of another run.</summary>
    public static void Compare(LocksReport report, JsonNode? baseline)
    {
        if (report.Remote is { } remote && (double?)baseline?["remote"]?["lock"]?["p50Us"] is > 0 and double us)
        {
            Add(report, new("remote", "one remote lock, time over the baseline's", remote.Lock.P50Us / us, "x", AtMost: 1));
        }

        if (report.Recovery is [.., var most] && baseline?["recovery"] is JsonArray and [.., { } former]
            && (int?)former["locks"] == most.Locks && (double?)former["ms"] is > 0 and double ms)
        {
            Add(report, new("recovery", $"re-mastering {most.Locks} locks, time over the baseline's", most.Ms / ms, "x"));
        }
    }

    // A lockd goes by the level at which it connects, and a new cluster begins at a lower one.
    private static async Task UntilNewestLevelAsync(LocalCluster cluster)
    {
        using HttpClient http = cluster.NewHttpClient(TimeSpan.FromSeconds(30));
        foreach (NodeDefinition node in cluster.Nodes)
        {
            await Eventually.Holds(() => IsNewestAsync(node), $"the newest feature level on {node.Name}");
        }

        async Task<bool> IsNewestAsync(NodeDefinition node)
        {
            try
            {
                string state = await http.GetStringAsync(new Uri(node.ApiUrl, "/v1/cluster"));
                return (uint?)JsonNode.Parse(state)?["featureLevel"] == FeatureLevels.Understood;
            }
            catch (HttpRequestException)
            {
                return false;
            }
        }
    }

    /// <summary>Takes a lock and releases it; returns how many milliseconds the grant took.</summary>
    public static async Task<double> TimeAsync(LockdClient client, string name)
    {
        long began = Stopwatch.GetTimestamp();
        HeldLock held = await client.LockAsync(name, LockMode.EX).AsTask().WaitAsync(TimeSpan.FromMinutes(2));
        double ms = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        await held.UnlockAsync();
        return ms;
    }

    private static void Add(LocksReport report, Figure figure)
    {
        Console.Write(figure.ToText());
        report.Figures.Add(figure);
        if (figure.Judge() is { } verdict)
        {
            report.Verdicts.Add(verdict);
        }
    }
}
