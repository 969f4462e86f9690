using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Links;
using Cluster.Transport.Security;

namespace Cluster.Runtime.Tests.Links;

public sealed class PeersFileTests : IDisposable
{
    private static readonly NodePeer s_n1 = new(new NodeId(1), "n1", "10.0.0.1", 7100);
    private static readonly NodePeer s_n4 = new(new NodeId(4), "n4", [new PeerAddress("10.0.0.4", 7100), new PeerAddress("fd00::4", 7100)]);

    private readonly string _root = Directory.CreateTempSubdirectory("peers").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public void What_is_written_is_read_again()
    {
        PeersFile.Write(PeersFile.Of(_root), [s_n1, s_n4]);
        Assert.Equal([s_n1, s_n4], PeersFile.Read(PeersFile.Of(_root), out string? problem));
        Assert.Null(problem);
    }

    [Fact]
    public void No_file_is_no_problem_and_a_damaged_line_is_told_and_left_out()
    {
        Assert.Empty(PeersFile.Read(PeersFile.Of(_root), out string? problem));
        Assert.Null(problem);
        File.WriteAllText(PeersFile.Of(_root), "4 n4 10.0.0.4\n1 n1 10.0.0.1:7100\n");
        Assert.Equal([new NodePeer(new NodeId(1), "n1", "10.0.0.1", 7100)], PeersFile.Read(PeersFile.Of(_root), out problem));
        Assert.Contains("'4 n4 10.0.0.4'", problem, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_is_sought_where_it_was_known_last_and_then_where_the_configuration_says()
    {
        NodePeer moved = new(new NodeId(1), "n1", "10.9.9.1", 7100);
        IReadOnlyList<NodePeer> merged = PeersFile.Merge([s_n1], [moved, s_n4]);
        Assert.Equal([moved with { Addresses = [moved.Addresses[0], s_n1.Addresses[0]] }, s_n4], merged);
    }

    /// <summary>The state must take no node that the links would not: it would be listed for ever and never be reached.</summary>
    [Theory]
    [InlineData("n4")]
    [InlineData("4-n")]
    [InlineData("-n4")]
    [InlineData("N4")]
    [InlineData("n_4")]
    [InlineData("n4.example")]
    [InlineData("n4.")]
    [InlineData("n..4")]
    [InlineData("_n4")]
    [InlineData("n 4")]
    [InlineData("é")]
    [InlineData("")]
    [InlineData("a23456789012345678901234567890123456789012345678901234567890123")]
    [InlineData("a234567890123456789012345678901234567890123456789012345678901234")]
    public void The_state_and_the_certificates_agree_on_what_names_a_node(string name) =>
        Assert.Equal(PeerName.IsName(name), NodeRules.IsNodeName(name));

    /// <summary>The same for addresses.</summary>
    [Theory]
    [InlineData("10.0.0.4:7101")]
    [InlineData("n4.example:7101")]
    [InlineData("[::1]:7101")]
    [InlineData("a b:7101")]
    [InlineData("n4:0")]
    [InlineData("n4:70000")]
    [InlineData("n4")]
    [InlineData(":7101")]
    public void The_state_and_the_links_agree_on_what_is_an_address(string address) =>
        Assert.Equal(PeerAddress.TryParse(address, out _), NodeRules.Fault([address]) is null);
}
