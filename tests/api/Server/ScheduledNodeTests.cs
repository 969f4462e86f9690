using System.Text.Json;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Tests.FenceNames;
using Cluster.Api.Server.Tests.Racks;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;
using Cluster.Tests.BmcSimulator;

namespace Cluster.Api.Server.Tests;

/// <summary>Daemons as pods, whose machines a scheduler chooses. The BMC of worker-c is configured for n3.</summary>
[Tier(Tier.Default)]
public sealed class ScheduledNodeTests : IAsyncLifetime
{
    private readonly MemoryPowerSwitch _workerC = new(on: true);
    private readonly string[] _machines = ["worker-a", "worker-b", "worker-c"];
    private readonly Rack _rack = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _rack.DisposeAsync();

    [Fact]
    public async Task With_the_pods_in_the_opposite_order_no_machine_is_switched_off()
    {
        Array.Reverse(_machines);
        await using ProcessNodes nodes = await StartAsync("{ nodes: { n1: '', n2: '', n3: '' } }");
        Assert.Contains("Set machines.nodes", await ReadinessAsync(nodes, "not-ready"), StringComparison.Ordinal);

        nodes[2].Crash();

        await AttemptAsync(nodes, "unbound");
        Assert.True(_workerC.IsOn());
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_pod_is_fenced_on_its_machine_and_not_after_it_has_moved()
    {
        await using ProcessNodes nodes = await StartAsync("{ nodes: { n1: worker-a, n2: worker-b, n3: worker-c } }");
        await ReadinessAsync(nodes, "ready");
        nodes[2].Crash();
        await AttemptAsync(nodes, "observed-off");
        Assert.False(_workerC.IsOn());

        // The former machine returns with other work.
        _workerC.Set(true);
        _machines[2] = "worker-d";
        await nodes.StartAsync(2);
        await nodes.AllUpAsync(0);
        nodes[2].Crash();

        await AttemptAsync(nodes, "unbound");
        Assert.True(_workerC.IsOn());
        Assert.Contains("n3 runs on worker-d", await ReadinessAsync(nodes, "not-ready"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_device_that_is_added_later_needs_the_machines_identity(bool isReported)
    {
        _rack.Target.ScheduledOn = MachineName.Of("worker-c");
        await _rack.StartAsync();
        await _rack.AddAsync(RackDevices.Ipmi(_rack, _workerC, isReported ? _rack.Target.Uuid : Guid.Empty));
        await _rack.UntilAsync(isReported ? Readiness.Ready : Readiness.NotReady);

        _rack.Target.Hang();

        (Membership.FenceAttempt last, Evidence evidence) = await _rack.AttemptsAsync();
        Assert.Equal(isReported ? (Evidence.ObservedOff, "") : (Evidence.None, "unbound"), (evidence, last.Failure));
        Assert.Equal(!isReported, _workerC.IsOn());
    }

    private async Task<ProcessNodes> StartAsync(string placement)
    {
        FenceDeviceConfig bmc = RackDevices.Ipmi(_rack, _workerC, Guid.Empty);
        string parameters = string.Join(", ", bmc.Parameters.Select(each => $"{each.Name}: '{each.Value}'"))
            .Replace("file:", $"file:{_rack.Folder.Path}/", StringComparison.Ordinal);
        var nodes = new ProcessNodes(3)
        {
            Extra = $$"""
                timing: { profile: wan, tolerance: 0s, startupGrace: 10s }
                fencing:
                  onDown: "off"
                  probeEvery: 1s
                  devices: [{ name: bmc, agent: ipmi, targets: [n3], parameters: { {{parameters}} } }]
                """,
            EnvironmentOf = at => new()
            {
                [PodEnvironment.MachineVariable] = _machines[at],
                [PodEnvironment.PlacementVariable] = placement,
                [Daemon.BootIdVariable] = $"boot-{_machines[at]}",
            },
        };
        try
        {
            await FencingNodes.StartAsync(nodes);
            return nodes;
        }
        catch
        {
            await nodes.DisposeAsync();
            throw;
        }
    }

    /// <returns>The reason that is given for it.</returns>
    private static async Task<string> ReadinessAsync(ProcessNodes nodes, string wanted)
    {
        JsonElement n3 = default;
        await Eventually.Holds(
            async () =>
            {
                n3 = JsonElement.Parse(await nodes.GetAsync(0, "/v1/fencing/readiness")).GetProperty("nodes")[2];
                return n3.GetProperty("readiness").GetString() == wanted;
            },
            $"n3 to be {wanted}",
            () => n3.GetRawText());
        return n3.TryGetProperty("because", out JsonElement because) ? because.GetString()! : "";
    }

    private static async Task AttemptAsync(ProcessNodes nodes, string outcome)
    {
        string seen = "";
        await Eventually.Holds(
            async () =>
            {
                using HttpResponseMessage response = await nodes.SendAsync(0, HttpMethod.Get, "/v1/fencing/operations");
                seen = await response.Content.ReadAsStringAsync();
                return response.IsSuccessStatusCode && seen.Contains($"\"{outcome}\"", StringComparison.Ordinal);
            },
            $"an attempt that ends as {outcome}",
            () => seen);
    }
}
