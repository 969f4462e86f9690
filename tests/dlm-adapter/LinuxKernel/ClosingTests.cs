using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class ClosingTests
{
    [Theory]
    [InlineData(false, 7, false, null, true)]
    [InlineData(false, 7, false, 6ul, true)]
    [InlineData(false, 7, true, 5ul, true)]
    [InlineData(false, 7, false, 5ul, false)]
    [InlineData(false, 5, true, null, false)]
    [InlineData(true, 7, true, null, false)]
    public void The_wait_for_a_peer_ends_if_that_is_gone_or_has_heard_of_the_close(
        bool isMounted, int seconds, bool wasHeard, ulong? incarnation, bool ends)
    {
        ControllerCore core = new(new NodeId(1), "10.0.0.1", TimeSpan.FromMinutes(1));
        ControllerRecord record = new(
            "10.0.0.1",
            [new Peer(2, "n2", 20, 5, "10.0.0.2"), new Peer(3, "n3", 30, 5, "10.0.0.3")],
            isMounted ? [new SpaceRecord("other", KernelUse.Mounted, [], 0, false)] : []);
        MonotonicTime start = new(0);
        core.Start(start, record, new KernelSurvey(isMounted ? [new FoundSpace("other", true, [])] : [], [2, 3]));

        IReadOnlyList<Effect> effects =
            core.Step(start + TimeSpan.FromSeconds(seconds), new Input.Lingers("fs", 3, wasHeard, incarnation));

        Assert.Equal(ends ? "comms: remove node 3" : "", string.Join("; ", effects.OfType<KernelEffect>()));
    }

    [Theory]
    [InlineData("ESTABLISHED", false)]
    [InlineData("FIN_WAIT1", false)]
    [InlineData("FIN_WAIT2", true)]
    public void A_peer_has_not_heard_of_a_close_that_is_unsent_or_unanswered(string state, bool wasHeard)
    {
        using TemporaryFolder top = new();
        Directory.CreateDirectory(top["2"]);
        File.WriteAllText(top["2/state"], $"{state}\n");

        Assert.Equal(new Input.Lingers("fs", 2, wasHeard), CommsStates.Awaited("fs", top.Path));
    }

    [Fact]
    public void The_awaited_connection_is_the_first_open_one_in_the_kernels_order()
    {
        using TemporaryFolder top = new();
        foreach ((int node, string state) in new[] { (1, "CLOSED"), (2, "ESTABLISHED"), (34, "FIN_WAIT1"), (3, "CLOSE_WAIT") })
        {
            Directory.CreateDirectory(top[$"{node}"]);
            File.WriteAllText(top[$"{node}/state"], $"{state}\n");
        }

        Assert.Equal(new Input.Lingers("fs", 34, WasHeard: false), CommsStates.Awaited("fs", top.Path));
        Assert.Null(CommsStates.Awaited("fs", top["missing"]));
    }
}
