using Cluster.Api.Server.Configuration;
using Cluster.Consensus;

namespace Cluster.Api.Server.Tests;

/// <summary>The section <c>consensus</c> of the daemon's file.</summary>
public sealed class EngineConfigurationTests
{
    private const string DotNext = "consensus: { engine: dotnext }";

    [Theory]
    [InlineData("", ConsensusEngine.BuiltIn)]
    [InlineData("consensus:", ConsensusEngine.BuiltIn)]
    [InlineData("consensus: { engine: built-in }", ConsensusEngine.BuiltIn)]
    [InlineData(DotNext, ConsensusEngine.DotNext)]
    public void The_engine_is_built_in_unless_the_file_names_another(string line, ConsensusEngine engine) =>
        Assert.Equal(engine, Parse(7, line).Engine);

    [Theory]
    [InlineData("consensus: { engine: dotnet }", "consensus.engine: 'dotnet' is not known; write one of: built-in, dotnext")]
    [InlineData("consensus: dotnext", "consensus: must be a mapping")]
    [InlineData("consensus: { engin: dotnext }", "consensus.engin: is not known here; allowed: engine")]
    public void A_typing_error_does_not_become_the_default(string line, string error) =>
        Assert.Contains(error, Assert.Throws<ConfigurationException>(() => Parse(3, line)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData(2, "quorum: { twoNode: true }", "f.yaml:6: quorum.twoNode needs two-node mode")]
    [InlineData(3, "quorum: { lastManStanding: true }", "f.yaml:6: quorum.lastManStanding needs last man standing")]
    [InlineData(5, "quorum: { votersWanted: 3 }", "f.yaml:6: quorum.votersWanted (3 voters for 5 nodes) needs non-voting")]
    [InlineData(8, "", "f.yaml:3: nodes: 8 nodes are too many")]
    [InlineData(9, "quorum: { votersWanted: 9 }", "f.yaml:3: nodes: 9 nodes are too many")]
    public void What_only_the_built_in_engine_can_do_is_refused_with_line_setting_and_engine(int nodes, string line, string error)
    {
        Assert.Equal(nodes, Parse(nodes, line).Nodes.Count);
        string message = Assert.Throws<ConfigurationException>(() => Parse(nodes, $"{line}\n{DotNext}")).Message;
        Assert.StartsWith(error, Assert.Single(message.Split('\n')), StringComparison.Ordinal);
        Assert.Contains("engine 'dotnext'", message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_replaces_one_of_seven_initial_members_may_list_eight() =>
        Assert.Equal(ConsensusEngine.DotNext, Parse(8, $"joined: true\n{DotNext}").Engine);

    private static DaemonConfiguration Parse(int nodes, string more)
    {
        IEnumerable<string> list = Enumerable.Range(1, nodes)
            .Select(id => $"{{ id: {id}, name: n{id}, address: \"127.0.0.1:710{id}\" }}");
        return ConfigurationFile.Parse(
            $"cluster: demo\nnode: n{nodes}\nnodes: [{string.Join(", ", list)}]\ndataDirectory: data\npeerTls: plain\n{more}\n",
            "f.yaml");
    }
}
