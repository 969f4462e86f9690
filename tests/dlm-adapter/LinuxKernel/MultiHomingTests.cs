using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;
using Cluster.Locks.LinuxKernel.Spaces;
using Cluster.Locks.Tests.Support;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class MultiHomingTests
{
    [Fact]
    public async Task A_kernel_is_given_every_address_of_its_peer()
    {
        ScriptedCluster cluster = new();
        using ControlledNode one = new(cluster, "n1", "sctp:fd00::1,fd01::1");
        using ControlledNode two = new(cluster, "n2", "sctp:fd00::2,fd01::2");

        await one.AskAsync(new Input.Online("fs"));
        Assert.Equal(new KernelEffect.Answer("fs"), await two.AskAsync(new Input.Online("fs")));

        Assert.Contains(new KernelEffect.AddComms(1, "sctp:fd00::1,fd01::1"), two.Calls);
    }

    [Theory]
    [InlineData(true, "10.0.0.2", 1, 1)]
    [InlineData(true, "10.0.0.3", 1, 0)]
    [InlineData(false, "10.0.0.2", 0, 0)]
    public void A_silent_peer_is_awaited_only_by_a_mounted_kernel_that_misses_it_too(
        bool isMounted, string missed, int unreachable, int awaited)
    {
        Space space = new("fs") { Use = isMounted ? KernelUse.Mounted : KernelUse.Joining };
        space.Nodes.Add(2, new Peer(2, "n2", 20, 2, "10.0.0.2"));
        space.Nodes.Add(3, new Peer(3, "n3", 30, 3, "10.0.0.3"));

        MemberReport report = SpaceShell.ReportOf(space, [new MemberId(20)], address => address == missed);

        Assert.Equal((unreachable, awaited), (report.Unreachable.Count, report.Awaited.Count));
    }

    [Theory]
    [InlineData("sctp:10.0.0.2,10.1.0.2", true)]
    [InlineData("sctp:10.0.0.2", true)]
    [InlineData("sctp:10.0.0.2,10.1.0.1", false)]
    [InlineData("sctp:10.0.0.2,127.0.0.1", false)]
    [InlineData("sctp:fd00::2", false)]
    [InlineData("sctp:", false)]
    public void Every_address_of_a_peer_must_fit(string address, bool fits) => Assert.Equal(
        fits, Peer.AddressProblem([new(1, "n1", 1, 1, "sctp:10.0.0.1,10.1.0.1"), new(2, "n2", 2, 2, address)]) is null);

    [Theory]
    [InlineData("--protocol sctp", true)]
    [InlineData("--protocol sctp --address 10.0.0.1 --address 10.1.0.1", true)]
    [InlineData("--address 10.0.0.1 --address 10.1.0.1", false)]
    [InlineData("--protocol sctp --address 10.0.0.1 --address 10.0.0.1", false)]
    [InlineData("--protocol sctp --address 10.0.0.1 --address fd00::1", false)]
    [InlineData("--protocol sctp --address fe80::1%lo", false)]
    [InlineData("--protocol sctp --address 10.0.0.1 --address 10.1.0.1 --address 10.2.0.1 --address 10.3.0.1", false)]
    [InlineData("--protocol udp --address 10.0.0.1", false)]
    public void The_addresses_must_fit_the_protocol(string options, bool fits) =>
        Assert.Equal(fits, Program.Command().Parse(options).Errors.Count == 0);

    [Theory]
    [InlineData("", true)]
    [InlineData("sctp:10.0.0.1,10.1.0.1", true)]
    [InlineData("10.2.0.1", false)]
    public void Only_a_single_address_can_keep_posix_locks_on_one_network(string given, bool isWide) => Assert.Equal(
        isWide ? ListenScope.Node : ListenScope.NodeIfFirst,
        new DaemonSettings("", KernelAddress.Parse(given), default, default).PosixScope);

    [Theory]
    [InlineData("sctp:10.0.0.2,10.1.0.2", true)]
    [InlineData("sctp:10.0.0.3,10.1.0.3", false)] // Only another program's association works.
    [InlineData("sctp:fd00::4", true)]
    public void One_active_path_connects_a_peer(string peer, bool isConnected)
    {
        const string Associations = """
             ASSOC     SOCK   STY SST ST HBKT ASSOC-ID TX_QUEUE RX_QUEUE UID INODE LPORT RPORT LADDRS <-> RADDRS
                   0        0 2   1   3  0       5        0        0       0   100 21064 40000  10.0.0.1 <-> *10.0.0.2 10.1.0.2
                   0        0 2   1   3  0       6       88        0       0   101 40001 21064  10.0.0.1 <-> *10.0.0.3 10.1.0.3
                   0        0 2   1   3  0       7        0        0       0   102 40002  5405  10.0.0.1 <-> *10.0.0.3
                   0        0 2   1   3  0       8        0        0       0   103 40003 21064  fd00::1 <-> *fd00::4
            """;
        const string Paths = """
            ADDR ASSOC_ID HB_ACT RTO MAX_PATH_RTX REM_ADDR_RTX START STATE
            10.0.0.2  5 1 4000 5 0 0 0
            10.1.0.2  5 1 250 5 0 0 2
            10.0.0.3  6 1 500 5 0 0 1
            10.1.0.3  6 1 750 5 0 0 3
            10.0.0.3  7 1 250 5 0 0 2
            fd00:0000:0000:0000:0000:0000:0000:0004  8 1 250 5 0 0 2
            """;

        Assert.Equal(isConnected, SctpTable.IsConnected(Associations, Paths, KernelAddress.Parse(peer)));
    }
}
