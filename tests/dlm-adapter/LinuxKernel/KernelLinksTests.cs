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
    [InlineData(130, 0, 1, 1)]
    [InlineData(180, 60, 1, 0)]
    public void A_blocked_kernel_is_reported_soon_but_awaits_its_peer_only_after_any_backoff(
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
}
