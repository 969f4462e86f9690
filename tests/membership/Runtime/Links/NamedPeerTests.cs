using Cluster.Consensus;
using Cluster.Runtime.Tests.Support;
using Cluster.Transport.Tests;

namespace Cluster.Runtime.Tests.Links;

public sealed class NamedPeerTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("names").FullName;
    private readonly NodePeer _n1 = new(new NodeId(1), "n1", "n1.test", FreePorts.Take());
    private readonly NodePeer _n2 = new(new NodeId(2), "n2", "n2.test", FreePorts.Take());
    private readonly FakeNameServer _server = new();

    public void Dispose()
    {
        _server.Dispose();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Daemons_that_restart_find_each_other_without_a_name_server()
    {
        await RunOnceAsync(_n1, _n2);
        await RunOnceAsync(_n2, _n1);
        _server.FallSilent();

        await using LinkEnd one = await StartAsync(_n1, _n2);
        await using LinkEnd two = await StartAsync(_n2, _n1);
        await one.ReachesAsync(two, "n2 at its saved address");
        await two.ReachesAsync(one, "n1 at its saved address");
    }

    [Fact]
    public async Task A_node_that_started_on_a_saved_address_follows_its_name()
    {
        await RunOnceAsync(_n1, _n2);
        _server.FallSilent();
        await using LinkEnd one = await StartAsync(_n1, _n2);

        _server.Addresses = ["127.0.0.2"];
        _server.Answer();
        await using LinkEnd two = await StartAsync(_n2, _n1);
        await two.ReachesAsync(one, "n1 at its new address");
    }

    private Task<LinkEnd> StartAsync(NodePeer self, NodePeer other) =>
        Eventually.Ends(Task.Run(() => new LinkEnd(_root, self, [other], names: _server.NewCache())), "the start");

    private async Task RunOnceAsync(NodePeer self, NodePeer other)
    {
        await using LinkEnd end = await StartAsync(self, other);
        string file = Path.Combine(_root, self.Name, "addresses");
        await Eventually.Holds(() => File.Exists(file) && File.ReadAllLines(file).Length == 2, "both names to be saved");
    }
}
