using System.Globalization;
using System.Text.RegularExpressions;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Languages;

/// <summary>The examples of the manual's page on gRPC, against real daemons.</summary>
[Tier(Tier.Shipped)]
public sealed class GrpcPageTests
{
    private const string Page = "developing/grpc.md";

    [Fact]
    public async Task Grpcurl_and_Python_take_a_lock_on_the_Unix_socket()
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(options => options with { NodeCount = 1 });
        using Workplace place = await Workplace.CreateAsync("grpcurl", "grpc_python_plugin");
        await place.StartLockdAsync(cluster.Nodes[0], "--space default --grpc-socket grpc.sock");
        await place.RunAsync(place.Example(Page, "--grpc_out"));
        File.WriteAllText(place["example.py"], place.Example(Page, "import grpc"));

        Script grpcurl = place.Start(place.Example(Page, "grpcurl"));
        await grpcurl.UntilAsync("\"token\"");
        Script python = place.Start("python3 -u example.py");
        await grpcurl.UntilAsync("\"blocking\"");
        Assert.DoesNotContain("token", python.ToString(), StringComparison.Ordinal);
        grpcurl.Kill();

        Assert.True(await python.ExitAsync() == 0, python.ToString());
        Assert.True(TokenIn(python) > TokenIn(grpcurl), $"{grpcurl}\n{python}");
    }

    [Exclusive]
    [Theory]
    [InlineData("lockd is killed")]
    [InlineData("lockd and clusterd are killed")]
    [InlineData("clusterd hangs")]
    public async Task A_client_off_the_node_has_stopped_before_its_lock_passes_on(string failure)
    {
        // Its leases are the longest, so a lock that passes on early is far from a near miss.
        await using RunningCluster cluster = await RunningCluster.StartStrictAsync(options => options with { Timing = "wan" });
        using Workplace place = await Workplace.CreateAsync("grpc_python_plugin");
        await place.RunAsync(place.Example(Page, "--grpc_out") + place.Example(Page, "pki init"));
        string spaces = $"--space default {place.Example(Page, "--per-space").Trim()}";
        await place.StartLockdAsync(cluster.Nodes[1], spaces);
        Script lockd = await place.StartLockdAsync(cluster.Nodes[0], $"{spaces} {place.Example(Page, "--grpc-listen").Trim()}");
        string example = place.Example(Page, "python3 remote_lock.py").Trim();
        Assert.Equal(5, Regex.Count(await place.RunAsync(example), "writing with token"));

        Script client = place.Start(example + "000");
        await client.UntilAsync("writing");
        await using LockdClient rival = await LockdClient.ConnectAsync(cluster.Nodes[1].LockdSocket, "jobs");
        Task<(HeldLock Held, MonotonicTime At)> granted = GrantedAsync(rival);
        if (failure == "clusterd hangs")
        {
            cluster.Nodes[0].Power.Hang(); // lockd is no process of the machine, so it survives the fence and answers on.
        }
        else
        {
            lockd.Kill();
            Assert.True(failure == "lockd is killed" || cluster.Nodes[0].Power.KillProgram("clusterd"));
        }

        (HeldLock held, MonotonicTime at) = await Eventually.Ends(granted, "the rival's grant", client.ToString);
        Assert.Equal(1, await client.ExitAsync());
        double allowedUntil = Regex.Matches(client.ToString(), @"allowed until (\S+)")
            .Max(line => double.Parse(line.Groups[1].Value, CultureInfo.InvariantCulture));
        Assert.True(at.Nanoseconds / 1e9 >= allowedUntil, $"granted at {at}\n{client}");
        Assert.True(held.Token.Value > TokenIn(client));
    }

    private static async Task<(HeldLock, MonotonicTime)> GrantedAsync(LockdClient client) =>
        (await client.LockAsync("volume-7", LockMode.EX), BootTime.Now);

    private static ulong TokenIn(Script script) =>
        ulong.Parse(Regex.Match(script.ToString(), @"token\W+(\d+)").Groups[1].Value, CultureInfo.InvariantCulture);
}
