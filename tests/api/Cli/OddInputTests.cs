using Cluster.Api.Cli.Setup;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Tests;

/// <summary>Unusual texts and names get a true answer, and steer no terminal.</summary>
public sealed class OddInputTests
{
    [Theory]
    [InlineData("fence n3 --reason x --yes --idempotency-key \u00E9", 2, "only visible ASCII")]
    [InlineData("fence n3 --reason a\u202Eb --yes", 1, "control characters")]
    [InlineData("readiness \u001B[2J\u202E", 1, "'?[2J?'")]
    [InlineData("pki revoke --node n9 --yes --who ada", 0, "no node 'n9'")]
    [InlineData("fence history n9", 0, "no node 'n9'")]
    [InlineData("history --node n9", 0, "no node 'n9'")]
    public async Task The_message_names_what_is_wrong(string line, int code, string message)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(new FakeCluster { FeatureLevel = FeatureLevels.Understood });
        var terminal = new Terminal(api.Address.ToString());

        Assert.Equal(code, await terminal.RunAsync(line.Split(' ')));
        Assert.Contains(message, terminal.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_character_beyond_the_basic_plane_is_written_as_one_escape()
    {
        const string Text = "ops \U0001F527 \\uD83D \"\n";
        string yaml = YamlText.Quoted(Text);

        Assert.Equal(@"""ops \U0001F527 \\uD83D \""\n""", yaml);
        Assert.Equal(Text, ((YamlScalarNode)YamlFile.Parse(yaml, "test")!).Value);
    }

    [Theory]
    [InlineData(FeatureLevels.Rules, false)]
    [InlineData(FeatureLevels.Rollback, true)]
    public void Two_dots_name_no_new_group(uint level, bool isAccepted)
    {
        var cluster = new FakeCluster { FeatureLevel = level };
        GroupJoin join = new()
        {
            Group = "..",
            Node = 1,
            Incarnation = cluster.Nodes[0].Incarnation,
            RequiredEvidence = Evidence.ConfirmedByHuman,
        };

        Assert.Equal(isAccepted, cluster.Apply(new Command { GroupJoin = join }).Accepted);
    }
}
