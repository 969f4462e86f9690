using System.Diagnostics;
using System.Net.Sockets;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Disturbances of the network. Each returns its measured <see cref="Effect"/>.</summary>
internal static class NetworkFaults
{
    public static async Task<string> CutAsync(Rig rig, int node, double seconds)
    {
        await using LinkProbe probe = new(rig, node, rig.Healthy.First(other => other != node));
        await probe.PassesAsync();
        rig.Isolate(node);
        await rig.WaitAsync(seconds);
        rig.Network.Heal();
        await probe.PassesAsync();
        return Effect.Require(probe.OutageSeconds > 0.9 * seconds, $"nothing passed for {probe.OutageSeconds:0.00} s");
    }

    /// <summary>The switch of five nodes reboots. Three ports return after 10 s, and the others 2 s apart.</summary>
    public static async Task<string> RebootSwitchAsync(Rig rig)
    {
        await using LinkProbe third = new(rig, 3, 1), fourth = new(rig, 4, 1), fifth = new(rig, 5, 1);
        await Task.WhenAll(third.PassesAsync(), fourth.PassesAsync(), fifth.PassesAsync());
        rig.Isolate([.. rig.Healthy]);
        await rig.WaitAsync(10);
        rig.Isolate(4, 5);
        await rig.WaitAsync(2);
        rig.Isolate(5);
        await rig.WaitAsync(2);
        rig.Network.Heal();
        await fifth.PassesAsync();
        (double first, double second, double last) = (third.OutageSeconds, fourth.OutageSeconds, fifth.OutageSeconds);
        return Effect.Require(
            first > 9 && second > first + 1 && last > second + 1, $"ports were down for {first:0.0}, {second:0.0}, {last:0.0} s");
    }

    public static async Task<string> LoseAsync(Rig rig, int percent, double seconds)
    {
        rig.Network.Apply(rig.Healthy.Aggregate(LinkCuts.None, (cuts, node) => cuts.WithLoss(node, 0, percent)));
        await using LinkProbe probe = new(rig, 1, 2);
        string grants = await rig.EndureAsync(seconds);
        double lost = probe.LossPercent;
        rig.Network.Heal();
        return Effect.Require(lost > percent / 3.0 && lost < percent * 3, $"{lost:0.0} % of the probes were lost{grants}");
    }

    public static async Task<string> DelayAsync(Rig rig, int delayMs, double seconds)
    {
        (double measuredMs, double connectMs, string grants) = (0, 0, "");
        await rig.Network.DelayAsync(TimeSpan.FromMilliseconds(delayMs), async () =>
        {
            await using LinkProbe probe = new(rig, 1, 2);
            connectMs = await ConnectAsync(rig, 1, 2);
            grants = await rig.EndureAsync(seconds);
            measuredMs = probe.MedianDelayMs;
        });
        return Effect.Require(
            measuredMs >= delayMs && connectMs >= 2 * delayMs,
            $"a probe took {measuredMs:0} ms, a connect {connectMs:0} ms{grants}");
    }

    /// <summary>The leader loses its power, and for 0.9 s no TCP handshake with a non-voter completes.</summary>
    public static async Task<string> DelayNonVotersAsync(OwnRig rig)
    {
        IReadOnlyList<int> nonVoters = rig.NonVoters;
        Effect.Require(nonVoters.Count > 0, "all nodes vote");
        void Apply(string rules) => Parallel.ForEach(nonVoters, node => rig.Network.Node(node).Exec("nft", [rules]));

        Apply("table ip syn { chain in { type filter hook input priority 0; iifname c0 tcp flags & syn == syn drop; }; }");
        Task<double> connect = ConnectAsync(rig, rig.Followers.Except(nonVoters).First(), nonVoters[0]);
        Task over = rig.WaitAsync(0.9);
        rig.PowerOff(rig.Leader);
        await over;
        Apply("delete table ip syn");
        double connectMs = await connect;
        return Effect.Require(connectMs >= 900, $"a connect to one of {nonVoters.Count} non-voters took {connectMs:0} ms");
    }

    /// <summary>The leader loses its power together with the first name server, which stays silent.</summary>
    public static Task<string> SilenceNameServerAsync(Rig rig)
    {
        string name = NameServers.NameOf(NamespaceNetwork.Address(1, 0));
        rig.Names!.SilenceFirst();
        rig.PowerOff(rig.Leader);
        long asked = Stopwatch.GetTimestamp();
        rig.Network.Node(rig.Followers[0]).Exec("sh", ["-c", $"{rig.Names.CommandPrefix} getent ahostsv4 {name}"]);
        double seconds = Stopwatch.GetElapsedTime(asked).TotalSeconds;
        return Task.FromResult(Effect.Require(seconds > 4, $"a lookup took {seconds:0.0} s"));
    }

    /// <returns>The milliseconds of a TCP handshake.</returns>
    private static async Task<double> ConnectAsync(Rig rig, int from, int to)
    {
        Socket Open(int node) =>
            rig.Network.Node(node).Enter(() => new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
        using Socket listener = Open(to), client = Open(from);
        listener.Bind(LinkProbe.AnyPortOf(to));
        listener.Listen();
        long began = Stopwatch.GetTimestamp();
        await client.ConnectAsync(listener.LocalEndPoint!).WaitAsync(TimeSpan.FromSeconds(20), rig.Cancellation);
        return Stopwatch.GetElapsedTime(began).TotalMilliseconds;
    }
}
