using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed class DoctorTests
{
    [Fact]
    public async Task A_cluster_in_good_order_is_told_so_and_ends_with_0()
    {
        await using Trio trio = await Trio.StartAsync();
        var terminal = new Terminal(trio.First.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("doctor"));
        Assert.Equal(
            """
            test, as reported by n1, n2, n3

            ok       cluster       quorate, 3 of 3 votes up, 2 needed; leader n1; no node is down and no group waits
            ok       votes         3 nodes vote; any 1 of them may fail at once
            ok       lease         every node has quorum and a lease, and renews it in time
            ok       tolerance     a node may be silent for 6 s
            ok       links         the leader and the other nodes reach each other
            ok       clock         clocks run at the right rate, and no daemon was paused for long
            ok       disk          there is room for the logs, and they are written in time
            ok       certificates  none expires soon
            ok       fencing       every node could be fenced now
            ok       versions      all run 0.1.0
            ok       settings      no configuration file differs from the settings in force
            ok       set-aside     no node is in maintenance or draining
            ok       reach         every node that is up answered

            """,
            terminal.Out);
    }

    [Fact]
    public async Task What_is_wrong_is_told_with_what_to_do_and_ends_with_4()
    {
        await using Trio trio = await Trio.StartAsync();
        trio.Second.Cluster.Version = "0.2.0";
        trio.Third.Cluster.LeaseHeld = false;
        PathDocument good = new() { Address = "10.0.0.2:7100", Connected = true, Used = true, BytesSent = 1000, Connects = 1, Errors = 0 };
        PathDocument bad = new() { Address = "10.1.0.2:7100", Connected = false, Used = false, BytesSent = 0, Connects = 0, Errors = 3, LastError = "refused" };
        trio.First.Cluster.Links = [new LinkDocument { Node = "n2", Connected = true, Heard = true, MessagesReceived = 5, PulsesReceived = 6, Paths = [good, bad] }];
        trio.Change(2, node => node with { Readiness = FenceReadiness.NotReady, ReadinessBecause = "bmc-n3: authentication" });
        trio.Change(1, node => node with { Maintenance = true });
        var terminal = new Terminal(trio.First.Address.ToString());
        Assert.Equal(4, await terminal.RunAsync("doctor"));
        string[] expected =
        [
            "serious  lease         n3 has no lease: nothing is granted there",
            "warning  links         n1 reaches n2, but not over 10.1.0.2:7100: refused",
            "warning  fencing       n3 could not be fenced: bmc-n3: authentication",
            "                       → see the result of each probe: clusterctl readiness n3",
            "warning  versions      versions differ: n1, n3 run 0.1.0; n2 runs 0.2.0",
            "notice   set-aside     n2 is in maintenance (start unknown): if it fails, the cluster does not power it off automatically",
            "                       → when the work is done: clusterctl maintenance n2 --end",
        ];
        Assert.All(expected, line => Assert.Contains($"{line}\n", terminal.Out, StringComparison.Ordinal));
        Assert.Equal(2, terminal.Out.Split("could not be fenced").Length);
    }

    [Fact]
    public async Task Nodes_that_can_not_be_asked_are_named_and_the_rest_is_checked_all_the_same()
    {
        await using Trio trio = await Trio.StartAsync();
        trio.Change(1, node => node with { ApiUrl = "http://127.0.0.1:1" });
        trio.Change(2, node => node with { ApiUrl = trio.First.Address.ToString() });
        var terminal = new Terminal(trio.First.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("doctor", "--json"));
        using JsonDocument document = JsonDocument.Parse(terminal.Out);
        Assert.True(document.RootElement.GetProperty("healthy").GetBoolean());
        Assert.Equal("n1", Assert.Single(document.RootElement.GetProperty("asked").EnumerateArray()).GetString());
        JsonElement[] silent = [.. document.RootElement.GetProperty("findings").EnumerateArray().Where(each => each.GetProperty("check").GetString() == "reach")];
        Assert.All(silent, each => Assert.Equal("notice", each.GetProperty("severity").GetString()));
        Assert.Contains("none expires soon (checked on n1 only)", terminal.Out, StringComparison.Ordinal);
        Assert.Contains("can't be reached", silent[0].GetProperty("what").GetString(), StringComparison.Ordinal);
        Assert.Contains("leads to n1 of cluster test", silent[1].GetProperty("what").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Warnings_come_from_each_daemon_and_leave_the_cluster_healthy()
    {
        await using Trio trio = await Trio.StartAsync();
        trio.First.Cluster.Readings = new() { HasPlainLinks = true, DiskBytes = (5_000_000_000, 100_000_000_000) };
        trio.Second.Cluster.Readings = new() { PeerCertificateNotAfter = DateTimeOffset.UtcNow.AddDays(1), LateRenewals = 2 };
        trio.Third.Cluster.Readings = new() { HasPlainLinks = true };
        var terminal = new Terminal(trio.First.Address.ToString());
        Assert.Equal(0, await terminal.RunAsync("status"));
        Assert.Equal(4, await terminal.RunAsync("doctor"));
        string[] expected =
        [
            "notice   lease         since its start n2 has renewed its lease 2 times",
            "warning  disk          5.0 % of the disk of n1's data folder are free (5.0 GB)",
            "serious  certificates  the certificate of n2 expires in 1.0 days",
            "notice   certificates  links of n1, n3 are neither encrypted nor authenticated",
        ];
        Assert.All(expected, line => Assert.Equal(2, terminal.Out.Split(line).Length));
    }

    /// <summary>Three daemons that know each other's addresses.</summary>
    private sealed record Trio(ApiFixture First, ApiFixture Second, ApiFixture Third) : IAsyncDisposable
    {
        public static async Task<Trio> StartAsync()
        {
            ApiFixture[] each = await Task.WhenAll(Enumerable.Range(1, 3).Select(number => ApiFixture.StartAsync(new FakeCluster { Self = $"n{number}" })));
            var trio = new Trio(each[0], each[1], each[2]);
            for (int at = 0; at < each.Length; at++)
            {
                var settings = each[at].Cluster.Settings;
                settings[0] = settings[0] with { Values = new() { Groups = new() { KillAfter = TimeSpan.FromSeconds(15) } } };
                string url = each[at].Address.ToString();
                trio.Change(at, node => node with { ApiUrl = url, Readiness = FenceReadiness.Ready, FenceLevels = [1] });
            }

            return trio;
        }

        public void Change(int at, Func<NodeDocument, NodeDocument> change)
        {
            foreach (FakeCluster cluster in new[] { First.Cluster, Second.Cluster, Third.Cluster })
            {
                cluster.Nodes[at] = change(cluster.Nodes[at]);
            }
        }

        public async ValueTask DisposeAsync()
        {
            await First.DisposeAsync();
            await Second.DisposeAsync();
            await Third.DisposeAsync();
        }
    }
}
