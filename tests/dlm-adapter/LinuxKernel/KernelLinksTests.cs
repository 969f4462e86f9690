using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Spaces;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class KernelLinksTests
{
    [Theory]
    [InlineData(9, 0, 0, 0)]
    [InlineData(10, 0, 1, 0)]
    [InlineData(130, 0, 1, 0)]
    [InlineData(900, 0, 1, 0)]
    [InlineData(180, 60, 1, 0)]
    public void A_blocked_kernel_is_reported_soon_but_never_awaits_its_peer(
        int seconds, int controllerCutFor, int unreachable, int awaited)
    {
        Space space = new("fs") { Use = KernelUse.Mounted, Member = new MemberId(10) };
        space.Nodes.Add(1, new Peer(1, "n1", 10, 1, "10.0.0.1"));
        space.Nodes.Add(2, new Peer(2, "n2", 20, 2, "10.0.0.2"));
        KernelLinks links = new();
        MemberReport report = new([], []);

        for (int second = 0; second <= seconds; second++)
        {
            MemberReport own = new(second < controllerCutFor ? [new MemberId(20)] : [], []);
            report = links.AddTo(own, space, _ => true, new MonotonicTime(1) + TimeSpan.FromSeconds(second));
        }

        Assert.Equal((unreachable, awaited), (report.Unreachable.Count, report.Awaited.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Of_several_blocked_peers_only_one_that_the_controller_misses_too_is_awaited(bool isControllerCut)
    {
        Space space = new("fs") { Use = KernelUse.Mounted, Member = new MemberId(10) };
        space.Nodes.Add(1, new Peer(1, "n1", 10, 1, "10.0.0.1"));
        space.Nodes.Add(2, new Peer(2, "n2", 20, 2, "10.0.0.2"));
        space.Nodes.Add(3, new Peer(3, "n3", 30, 3, "10.0.0.3"));
        IReadOnlyList<MemberId> silent = isControllerCut ? [new MemberId(20)] : [];
        MemberReport own = SpaceShell.ReportOf(space, silent, _ => true);
        KernelLinks links = new();
        MemberReport report = own;

        for (int second = 0; second <= 900; second++)
        {
            report = links.AddTo(own, space, _ => true, new MonotonicTime(1) + TimeSpan.FromSeconds(second));
        }

        Assert.Equal(2, report.Unreachable.Count);
        Assert.Equal(silent, report.Awaited);
    }
}
