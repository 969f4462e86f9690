namespace Cluster.Fencing.Exec.Tests;

/// <summary>A missing key is a cut only while its disk is reserved (S9). Each disk is a file with its keys and holder.</summary>
public sealed class ReservationTests : IDisposable
{
    private const string Reserved = "  Key = 0xb2\n";
    private const string Registered = "    0xa1\n";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fence_scsi", Reserved, "Already OFF", FenceFailure.None)]
    [InlineData("fence_mpath", Reserved, "Already OFF", FenceFailure.None)]
    [InlineData("fence_scsi", "", "Already OFF", FenceFailure.NotEnforced)]
    [InlineData("fence_mpath", "", "Already OFF", FenceFailure.NotEnforced)]
    [InlineData("fence_scsi", Registered, "Powered OFF", FenceFailure.NotEnforced)]
    [InlineData("fence_scsi", null, "Already OFF", FenceFailure.Device)]
    [InlineData("fence_scsi", null, "Powered OFF", FenceFailure.None)]
    public async Task A_cut_needs_a_reservation_on_every_disk(string name, string? second, string answer, FenceFailure expected)
    {
        using var agent = Agent(name, $"echo {answer}");

        var off = await agent.RunAsync(Device(agent, second), FenceAction.Off);

        Assert.Equal((expected, false), (off.Failure, off.IsOffUnfinished));
        Assert.Equal(expected == FenceFailure.None ? FenceEvidence.FabricCut : FenceEvidence.None, off.Evidence);
        Assert.Equal(expected == FenceFailure.NotEnforced, agent.Input("off").Length == 0);
    }

    [Fact]
    public async Task A_node_without_the_disk_gives_no_order_that_would_leave_a_doubt()
    {
        using var agent = Agent("fence_scsi", "exit 1", status: 1);

        var off = await agent.RunAsync(Device(agent, null), FenceAction.Off);

        Assert.Equal((false, false), (off.Succeeded, off.IsOffUnfinished));
        Assert.Empty(agent.Input("off"));
    }

    [Fact]
    public async Task A_reservation_that_is_lost_during_the_order_is_noticed()
    {
        using var agent = Agent("fence_scsi", $"echo Powered OFF; : > {_folder["b"]}");

        Assert.Equal(FenceFailure.NotEnforced, (await agent.RunAsync(Device(agent, Reserved), FenceAction.Off)).Failure);
    }

    [Theory]
    [InlineData("fence_scsi", "Powered OFF", FenceFailure.None)]
    [InlineData("fence_scsi", "Already OFF", FenceFailure.Unproven)]
    [InlineData("fence_scsi", "", FenceFailure.Unproven)]
    [InlineData("fence_brocade", "Already OFF", FenceFailure.None)]
    public async Task Without_named_disks_the_order_must_have_removed_the_key(string name, string answer, FenceFailure expected)
    {
        using var agent = Agent(name, $"echo {answer}");

        Assert.Equal(expected, (await agent.RunAsync(agent.Device("n1", "key=a1"), FenceAction.Off)).Failure);
    }

    [Theory]
    [InlineData(Reserved + Registered, FenceFailure.None, false)]
    [InlineData(Reserved, FenceFailure.None, true)]
    [InlineData(Registered, FenceFailure.NotEnforced, false)]
    public async Task A_probe_checks_every_disk_although_the_agent_reads_on(string second, FenceFailure expected, bool lacksKey)
    {
        using var agent = Agent("fence_scsi", ":", status: 0);
        await using var prober = agent.Create(Device(agent, second));

        var probe = await prober.ProbeAsync(new("n1", TimeSpan.FromMinutes(1)), TestContext.Current.CancellationToken);

        Assert.Equal((expected, lacksKey), (probe.Failure, probe.HasSupplyOff));
    }

    [Theory]
    [InlineData("fence_scsi", "", "-n -o -I -S 00a1 -d")]
    [InlineData("fence_mpath", "", "-o --register --param-sark=00a1 -d")]
    [InlineData("fence_scsi", Reserved, null)]
    [InlineData("fence_scsi", null, null)]
    public async Task A_member_registers_and_waits_for_the_others_before_it_reserves(string name, string? second, string? order)
    {
        var log = _folder["log"];
        var tool = _folder.Script("persist", $"#!/bin/sh\n[ $1 = -i ] && exec cat $4\necho \"$*\" >> {log}\n");
        var parameter = name == "fence_mpath" ? "mpathpersist_path" : "sg_persist_path";
        using StandIn agent = new(name, $"key devices {parameter}:string:{tool}", $"[ $action != on ] || echo on >> {log}");
        var watch = System.Diagnostics.Stopwatch.StartNew();

        var on = await agent.RunAsync(Device(agent, second), FenceAction.On);

        Assert.True(on.Succeeded, on.Detail);
        Assert.Equal(order is null ? ["on"] : [$"{order} {_folder["b"]}", "on"], File.ReadAllLines(log));
        Assert.True(order is null || watch.Elapsed > TimeSpan.FromSeconds(2.5), $"it waited only {watch.Elapsed}");
    }

    // Every other command meets a unit attention.
    private StandIn Agent(string name, string off, int status = 2)
    {
        var tool = _folder.Script("persist", "#!/bin/sh\nmkdir $0.attention && exit 6\nrmdir $0.attention\ncat $4\n");
        var parameter = name == "fence_mpath" ? "mpathpersist_path" : "sg_persist_path";
        return new(name, $"key devices {parameter}:string:{tool}", $"case $action in off) {off} ;; *) exit {status} ;; esac");
    }

    private FenceDevice Device(StandIn agent, string? second)
    {
        File.WriteAllText(_folder["a"], Reserved + Registered);
        if (second is not null)
        {
            File.WriteAllText(_folder["b"], second);
        }

        return agent.Device("n1", "key=00a1", $"devices={_folder["a"]}, {_folder["b"]}");
    }
}
