using Cluster.Api.Cli;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Server.Hosting;

namespace Cluster.Manual.Tests;

public sealed class CommandPageTests
{
    [Fact]
    public void The_page_of_clusterctl_shows_its_command_line()
    {
        var console = new CliConsole(TextWriter.Null, TextWriter.Null, TextReader.Null, false, false, 80, _ => null);
        Assert.Null(CommandPage.Check("clusterctl", CommandLine.Build(new CommonOptions(), console)));
    }

    [Fact]
    public void The_page_of_clusterd_shows_its_command_line() =>
        Assert.Null(CommandPage.Check("clusterd", DaemonCommand.Build()));
}
