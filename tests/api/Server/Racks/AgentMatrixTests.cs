using Cluster.Api.Server.Fencing;
using Cluster.Fencing.PoisonPill;
using Cluster.Membership.Protocol;
using Cluster.Tests.BmcSimulator;
using Cluster.Tests.KubernetesSimulator;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>S9 for every built-in agent, from the simulated device to the ledger of real nodes.</summary>
public sealed class AgentMatrixTests
{
    private static readonly Dictionary<string, Evidence> s_evidence = new()
    {
        ["ipmi"] = Evidence.ObservedOff,
        ["redfish"] = Evidence.ObservedOff,
        ["exec"] = Evidence.ObservedOff,
        ["stonith"] = Evidence.ObservedOff,
        ["webhook"] = Evidence.ObservedOff,
        ["kubernetes"] = Evidence.FabricCut,
        ["watchdog"] = Evidence.SelfFenced,
        ["poison-pill"] = Evidence.SelfFenced,
        ["manual"] = Evidence.None,
    };

    private enum Wiring
    {
        Right,
        Neighbour,
        AlwaysOff,
        NoEffect,
    }

    public static TheoryData<string> OtherAgents => [.. s_evidence.Keys.Where(agent => agent is not ("ipmi" or "webhook"))];

    [Fact]
    public void The_matrix_has_every_built_in_agent() =>
        Assert.Equal(FencePlugIns.With("c", "n", []).Words.Order(), s_evidence.Keys.Order());

    [Tier(Tier.Full)]
    [Theory]
    [MemberData(nameof(OtherAgents))]
    public Task Only_the_right_target_gives_evidence_to_the_other_agents(string agent) =>
        Only_the_right_target_gives_evidence(agent);

    /// <summary>One device that reports an identity, and one that does not.</summary>
    [Tier(Tier.Default)]
    [Theory]
    [InlineData("ipmi")]
    [InlineData("webhook")]
    public async Task Only_the_right_target_gives_evidence(string agent)
    {
        (Wiring Wiring, Evidence Evidence, string Detail)[] all =
            await Task.WhenAll(Enum.GetValues<Wiring>().Select(wiring => FenceAsync(agent, wiring)));

        Assert.All(all, each => Assert.True(
            each.Evidence == (each.Wiring == Wiring.Right ? s_evidence[agent] : Evidence.None),
            $"{each.Wiring} gave {each.Evidence}: {each.Detail}"));
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData("ipmi", "")]
    [InlineData("ipmi", "n2")]
    [InlineData("redfish", "")]
    [InlineData("exec", "")]
    public async Task The_topology_does_not_make_a_neighbours_machine_stand_for_the_target(string agent, string pattern)
    {
        await using var rack = new Rack();
        var neighbour = new MemoryPowerSwitch(on: true);
        await rack.StartAsync();
        FenceDeviceConfig device = agent switch
        {
            "ipmi" => RackDevices.Ipmi(rack, neighbour, Guid.Empty),
            "redfish" => await RackDevices.RedfishAsync(rack, neighbour, Guid.Empty),
            _ => await RackDevices.ExecAsync(rack, neighbour),
        };
        device.Targets = pattern.Length > 0 ? new() { Pattern = pattern } : new() { Names = { "n2" } };
        if (agent == "exec")
        {
            device.Parameters.Add(new DeviceParameter { Name = "plug", Value = "5" });
        }

        await rack.AddAsync(device);
        await rack.UseAsync(device.Name);

        rack.Target.Hang();

        (Membership.FenceAttempt last, Evidence evidence) = await rack.AttemptsAsync();
        Assert.Equal((Evidence.None, "configuration", true), (evidence, last.Failure, neighbour.IsOn()));
    }

    private static async Task<(Wiring, Evidence, string)> FenceAsync(string agent, Wiring wiring)
    {
        await using var rack = new Rack();
        RackMachine machine = wiring == Wiring.Neighbour ? rack.Neighbour : rack.Target;
        bool hasNoIdentity = agent is "exec" or "stonith" or "webhook";
        IPowerSwitch power = wiring switch
        {
            Wiring.AlwaysOff or Wiring.NoEffect => new StuckSwitch(wiring == Wiring.NoEffect),

            // This neighbour will be switched off. It is outside the cluster, or the quorum would go with it.
            Wiring.Neighbour when hasNoIdentity => new MemoryPowerSwitch(on: true),
            _ => machine,
        };
        bool isSelfFencing = s_evidence[agent] == Evidence.SelfFenced;
        if (isSelfFencing)
        {
            // The wait for the reset grows with the lease, and must fit into an attempt.
            rack.Timing = Membership.MembershipTiming.Lan with { Lease = TimeSpan.FromMilliseconds(1500) };
        }

        rack.Guarded = agent == "watchdog" && wiring != Wiring.AlwaysOff ? machine : null;
        await rack.StartAsync();
        await rack.AddAsync(agent switch
        {
            "ipmi" => RackDevices.Ipmi(rack, power, machine.Uuid),
            "redfish" => await RackDevices.RedfishAsync(rack, power, machine.Uuid),
            "exec" => await RackDevices.ExecAsync(rack, power),
            "stonith" => await RackDevices.StonithAsync(rack, power),
            "webhook" => await RackDevices.WebhookAsync(rack, _ => power),
            "kubernetes" => await KubernetesAsync(rack, machine, wiring),
            "poison-pill" => PoisonPill(rack, wiring == Wiring.AlwaysOff ? null : machine, power),
            _ => RackDevices.Config(agent),
        });
        await rack.UntilAsync(wiring == Wiring.Right && agent != "manual"
            ? [Readiness.Ready]
            : [Readiness.Ready, Readiness.Degraded, Readiness.NotReady]);

        // Where the device reports no identity, or reads no state, only the target's own answers can reveal the mistake.
        bool onlyAnswersReveal = (isSelfFencing && wiring == Wiring.NoEffect) || (hasNoIdentity && wiring == Wiring.Neighbour);
        if (onlyAnswersReveal)
        {
            await rack.FenceAsync();
        }
        else
        {
            rack.Target.Hang();
        }

        (Membership.FenceAttempt last, Evidence evidence) = await rack.AttemptsAsync();
        Assert.True(rack.Neighbour.IsOn(), "the neighbour was switched off");
        return (wiring, evidence, last.Detail);
    }

    private static async Task<FenceDeviceConfig> KubernetesAsync(Rack rack, RackMachine machine, Wiring wiring)
    {
        SimulatedApiServer server = await SimulatedApiServer.StartAsync();
        rack.AtEnd(server.DisposeAsync);
        server.AddNode(
            "worker", machine.Uuid.ToString(), wiring == Wiring.AlwaysOff ? ["node.kubernetes.io/out-of-service"] : []);
        server.AddPod("worker", "db-0", "StatefulSet");
        server.AddAttachment("worker", "csi-aaa");
        server.Faults.NeverDetaches = wiring == Wiring.NoEffect;
        return RackDevices.Config(
            "kubernetes",
            ("server", server.Address),
            ("fingerprint", server.Fingerprint),
            ("token", RackDevices.Secret(rack, server.Token)),
            ("node", "worker"),
            ("pollMs", 100),
            ("cuttingDrivers", "csi.example"),
            ("evidence", "volumes-detached"));
    }

    /// <param name="rack">The rack.</param>
    /// <param name="reader">The machine that reads the disk; null for none.</param>
    /// <param name="power">What a pill switches off.</param>
    private static FenceDeviceConfig PoisonPill(Rack rack, RackMachine? reader, IPowerSwitch power)
    {
        string disk = rack.Folder["pills"];
        File.WriteAllBytes(disk, new byte[1 << 20]);
        PillDisk.Initialise([disk], Rack.ClusterName, slots: 8, TimeSpan.FromSeconds(2), force: false);
        if (reader is not null)
        {
            var options = new PillWatcherOptions
            {
                Devices = [disk],
                Cluster = Rack.ClusterName,
                Slot = reader.Name[1] - '0',
                Node = reader.Name,
                Guard = TimeSpan.FromSeconds(1),
                Interval = TimeSpan.FromMilliseconds(100),
            };
            PillWatcher watcher = PillWatcher.Open(
                options, new Stopper(power), () => TimeSpan.FromMilliseconds(Environment.TickCount64), NullLogger.Instance);
            watcher.Follow(() => reader.Runtime.Vitals.Life.Value);
            watcher.Start();
            rack.AtEnd(() =>
            {
                watcher.Dispose();
                return ValueTask.CompletedTask;
            });
        }

        return RackDevices.Config("poison-pill", ("devices", disk));
    }

    private sealed class StuckSwitch(bool isOn) : IPowerSwitch
    {
        public bool IsOn() => isOn;

        public void Set(bool on)
        {
        }
    }

    private sealed class Stopper(IPowerSwitch power) : ISelfStopper
    {
        public void Stop(PillAction action) => power.Set(false);
    }
}
