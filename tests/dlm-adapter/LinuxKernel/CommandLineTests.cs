namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class CommandLineTests
{
    [Fact]
    public void The_page_of_cluster_dlmd_shows_its_command_line() =>
        Assert.Null(CommandPage.Check("cluster-dlmd", Program.Command()));
}
