using System.Net;
using System.Text;
using Cluster.Locks.LinuxKernel.Core;
using Cluster.Locks.LinuxKernel.Kernel;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class KernelFormatTests
{
    [Theory]
    [InlineData("lvm_global", 0x12aabd2d)]
    [InlineData("lvm_clvg0", 0x45d1d4f1)]
    public void A_lock_space_has_the_id_that_dlm_controld_gives_it(string name, uint id) =>
        Assert.Equal(id, SpaceNames.IdOf(name));

    [Theory]
    [InlineData("10.77.0.2", "020000000A4D0002")]
    [InlineData("fd00::1", "0A00000000000000FD000000000000000000000000000001")]
    [InlineData("fe80::1%3", "0A00000000000000FE80000000000000000000000000000103000000")]
    public void An_address_is_a_whole_sockaddr_storage_without_a_port(string address, string start) =>
        Assert.Equal(start.PadRight(256, '0'), Convert.ToHexString(ConfigFs.SocketAddressOf(IPAddress.Parse(address))));

    [Fact]
    public void Only_events_of_the_lock_manager_are_inputs()
    {
        Assert.Equal(new Input.Online("fs"), Parse("online", "/kernel/dlm/fs", "dlm", "LOCKSPACE=fs"));
        Assert.Equal(new Input.Offline("fs", 1), Parse("offline", "/kernel/dlm/fs", "dlm", "RELEASE_RECOVER=1"));
        Assert.Equal(new Input.Removed("a!b"), Parse("remove", "/kernel/dlm/a!b", "dlm", "LOCKSPACE=a/b"));
        Assert.Null(Parse("add", "/kernel/dlm/fs", "dlm", "LOCKSPACE=fs"));
        Assert.Null(Parse("offline", "/fs/gfs2/dev:fs", "gfs2", "LOCKTABLE=dev:fs"));
    }

    [Theory]
    [InlineData("10.77.0.2", true)]
    [InlineData("fd00::3", true)]
    [InlineData("10.77.0.4", false)] // Only tries to connect.
    [InlineData("10.77.0.5", false)] // Does not acknowledge.
    [InlineData("10.77.0.6", false)] // Another port.
    public void A_peer_is_connected_if_it_has_acknowledged_everything(string address, bool isConnected)
    {
        const string Table = """
              sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt
               0: 01004D0A:5248 00000000:0000 0A 00000000:00000000 00:00000000 00000000
               1: 01004D0A:5248 02004D0A:9C40 01 00000000:00000000 00:00000000 00000000
               2: 01004D0A:9C41 04004D0A:5248 02 00000001:00000000 01:00000064 00000001
               3: 01004D0A:9C42 05004D0A:5248 01 00000058:00000000 01:00000064 00000003
               4: 01004D0A:9C43 06004D0A:5249 01 00000000:00000000 00:00000000 00000000
               0: 000000FD000000000000000001000000:9C44 000000FD000000000000000003000000:5248 01 00000000:00000000 00:00000000
            """;

        Assert.Equal(isConnected, TcpTable.IsConnected(Table, address));
        Assert.Equal(address == "10.77.0.5", TcpTable.IsRetransmitting(Table, address));
    }

    [Theory]
    [InlineData("--address", "node1")]
    [InlineData("--address", "0.0.0.0")]
    [InlineData("--address", "fe80::1")]
    [InlineData("--evidence", "process-exited")]
    [InlineData("--evidence", "lease-expired")]
    [InlineData("--evidence", "rumour")]
    [InlineData("--join-timeout", "0")]
    [InlineData("--join-timeout", "soon")]
    public void A_bad_option_is_named(string option, string value) => Assert.Contains(
        Program.Command().Parse([option, value]).Errors, error => error.Message.Contains(option, StringComparison.Ordinal));

    [Fact]
    public void A_link_local_address_is_taken_with_its_interface() =>
        Assert.Empty(Program.Command().Parse(["--address", "fe80::1%lo"]).Errors);

    [Fact]
    public void A_gfs2_is_found_by_the_name_of_its_lock_space()
    {
        using TemporaryFolder top = new();
        File.WriteAllText($"{Directory.CreateDirectory(top["prod:data"]).FullName}/withdraw", "0\n");
        File.WriteAllText($"{Directory.CreateDirectory(top["prod:data2"]).FullName}/withdraw", "1\n");

        Assert.Equal(Gfs2State.Healthy, KernelFiles.Gfs2Of("data", top.Path));
        Assert.Equal(Gfs2State.Withdrawn, KernelFiles.Gfs2Of("data2", top.Path));
        Assert.Equal(Gfs2State.None, KernelFiles.Gfs2Of("ata", top.Path));
        Assert.Equal(Gfs2State.None, KernelFiles.Gfs2Of("data", top["no module"]));
    }

    [Fact]
    public void No_option_is_needed() => Assert.Empty(Program.Command().Parse([]).Errors);

    private static Input? Parse(string action, string path, string subsystem, string more) => Uevent.Parse(
        Encoding.Latin1.GetBytes($"{action}@{path}\0ACTION={action}\0DEVPATH={path}\0SUBSYSTEM={subsystem}\0{more}\0SEQNUM=7\0"))
        .ToInput();
}
