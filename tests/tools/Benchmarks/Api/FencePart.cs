using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Benchmarks.Detection;
using Cluster.Benchmarks.Fencing;
using Cluster.Benchmarks.Scale;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Api;

/// <summary>How long a fence order takes to the BMC, by the leader's own socket and by a follower's REST API.</summary>
internal static class FencePart
{
    private const string Device = "clocked";
    private static readonly TimeSpan s_settle = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(1);

    /// <returns>Null where there is no BMC to be had.</returns>
    public static async Task<FenceReport?> RunAsync(ApiOptions options, string folder, Action<string> tell)
    {
        if (!IpmiSimProcess.Installed)
        {
            tell($"left out: {Programs.Missing("ipmi_sim")}");
            return null;
        }

        await using LocalCluster cluster = await LocalCluster.StartAsync(
            new LocalClusterOptions { NodeCount = 3, Folder = Path.Combine(folder, "fence"), WithLockd = false }, CancellationToken.None);
        await using BenchApi api = new(cluster);
        ClusterDocument document = await api.UntilUpAsync();
        NodeDefinition leader = cluster.Nodes.Single(node => document.Nodes.Single(each => each.Name == node.Name).Leader);
        NodeDefinition[] others = [.. cluster.Nodes.Where(node => node != leader)];
        (NodeDefinition follower, NodeDefinition target) = (others[0], others[1]);
        await using IpmiSimProcess bmc = await IpmiSimProcess.StartAsync(new IpmiSimOptions { User = LocalCluster.BmcUser, Password = LocalCluster.BmcPassword, ChassisControl = target.Power.CommandLine });
        using AnswerClock clock = new(bmc.Port);
        using HttpClient byRest = new() { BaseAddress = follower.ApiUrl, Timeout = s_limit };
        using HttpClient bySocket = UnixHttp.Client(leader.ApiSocket, s_limit);
        await using EventEar ear = new(cluster, leader);
        await AddDeviceAsync(byRest, target, clock.Port);

        // The first order of each way compiles its code.
        List<(double Whole, double Way)> leaderMs = [];
        List<(double Whole, double Way)> followerMs = [];
        for (int round = 0; round <= options.Rounds; round++)
        {
            (double, double) one = await FenceAsync(bySocket, target, clock, ear);
            await api.UntilUpAsync();
            (double, double) other = await FenceAsync(byRest, target, clock, ear);
            await api.UntilUpAsync();
            if (round > 0)
            {
                leaderMs.Add(one);
                followerMs.Add(other);
            }
        }

        FenceReport report = new(
            Spread.Of(leaderMs.ConvertAll(ms => ms.Whole)),
            Spread.Of(followerMs.ConvertAll(ms => ms.Whole)),
            Spread.Of(leaderMs.ConvertAll(ms => ms.Way)),
            Spread.Of(followerMs.ConvertAll(ms => ms.Way)));
        tell(Text("order to the BMC", report.Leader, report.Follower));
        tell(Text("without the wait for the lease", report.LeaderWay, report.FollowerWay));
        return report;
    }

    private static string Text(string what, Spread leader, Spread follower) => string.Create(
        CultureInfo.InvariantCulture, $"{what}: leader's socket p50 {leader.P50Ms} ms, worst {leader.WorstMs} ms; follower by REST p50 {follower.P50Ms} ms, worst {follower.WorstMs} ms");

    /// <summary>Has the target fenced, and waits until that is over.</summary>
    /// <returns>Milliseconds from the request to the BMC's first packet: all of them, and those in which the end of the target's lease was not waited for.</returns>
    private static async Task<(double Whole, double Way)> FenceAsync(HttpClient http, NodeDefinition target, AnswerClock clock, EventEar ear)
    {
        // A life that has just begun has no lease yet, and its devices are probed anew: both would be taken for the order's way.
        await Task.Delay(s_settle);
        long asked = clock.Begin();
        using HttpResponseMessage answer = await http.PostAsJsonAsync(
            new Uri($"/v1/nodes/{target.Name}/fence", UriKind.Relative), new FenceRequest { Reason = "benchmark", Kind = FenceKind.Reboot }, ApiJson.Default.FenceRequest);
        string text = await answer.Content.ReadAsStringAsync();
        if (!answer.IsSuccessStatusCode)
        {
            throw new InvalidOperationException($"the fence order was refused: {text}");
        }

        FenceOperationDocument operation = (await answer.Content.ReadFromJsonAsync(ApiJson.Default.FenceOperationDocument))!;
        while (operation.Phase != FenceOperationPhase.Closed)
        {
            if (Stopwatch.GetElapsedTime(asked) > s_limit)
            {
                throw new TimeoutException($"fence operation {operation.Id} did not end: {(operation.Attempts.Count == 0 ? "no attempt was made" : operation.Attempts[^1].Detail)}");
            }

            await Task.Delay(50);
            operation = (await http.GetFromJsonAsync(new Uri(operation.Url, UriKind.Relative), ApiJson.Default.FenceOperationDocument))!;
        }

        long arrived = clock.FirstArrival ?? throw new InvalidOperationException($"fence operation {operation.Id} ended, and nothing reached the BMC");
        await Eventually.Holds(() => ear.HeardDown(target.Name, operation.Incarnation) is not null, $"the leader to report that {target.Name} is down");
        long opened = ear.Heard.First(heard => heard.Event.Data is FenceOpenedData data && data.Operation == operation.Id).At;
        TimeSpan whole = Stopwatch.GetElapsedTime(asked, arrived);
        TimeSpan lease = Stopwatch.GetElapsedTime(opened, ear.HeardDown(target.Name, operation.Incarnation)!.Value);
        return (whole.TotalMilliseconds, (whole - lease).TotalMilliseconds);
    }

    private static async Task AddDeviceAsync(HttpClient http, NodeDefinition target, int port)
    {
        FenceDeviceSpec device = new()
        {
            Agent = "ipmi",
            Targets = new FenceTargetsDocument { Names = [target.Name] },
            ProbeEveryMs = (long)TimeSpan.FromHours(1).TotalMilliseconds,
            Parameters = new Dictionary<string, string>
            {
                ["address"] = "127.0.0.1",
                ["port"] = port.ToString(CultureInfo.InvariantCulture),
                ["user"] = LocalCluster.BmcUser,
                ["password"] = "file:./secrets/bmc",
                ["cipherSuite"] = "3",
            },
        };
        using HttpResponseMessage answer = await http.PutAsJsonAsync(
            new Uri($"/v1/fencing/devices/{Device}", UriKind.Relative), new FenceDeviceRequest { Who = "benchmark", Device = device }, ApiJson.Default.FenceDeviceRequest);
        if (!answer.IsSuccessStatusCode)
        {
            throw new InvalidOperationException($"the device was refused: {await answer.Content.ReadAsStringAsync()}");
        }

        await Task.Delay(TimeSpan.FromSeconds(3)); // its first probes
    }
}
