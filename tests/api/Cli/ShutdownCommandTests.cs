using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

public sealed class ShutdownCommandTests
{
    [Fact]
    public async Task A_shutdown_needs_the_typed_id_and_names_the_nodes_that_stay()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster());
        string address = api.Address.ToString();
        string[] shutdown = ["shutdown", "--who", "Ada"];
        Assert.Equal(2, await new Terminal(address).RunAsync(shutdown));
        Assert.Equal(2, await new Terminal(address) { Interactive = true, Input = "other\n" }.RunAsync(shutdown));
        Assert.Equal(0, await new Terminal(address).RunAsync([.. shutdown, "--dry-run"]));
        Assert.Equal(0, api.Cluster.Submitted);

        var person = new Terminal(address) { Interactive = true, Input = "test\n" };
        Assert.Equal(1, await person.RunAsync([.. shutdown, "--timeout", "1s"]));

        Assert.Equal("Ada", Assert.Single(api.Cluster.Commands).ClusterShutdown.Who);
        Assert.Contains("have not left:\n  n1", person.Error, StringComparison.Ordinal);
    }
}
