using System.Text.Json.Nodes;
using Cluster.Api.Cli.Kubernetes;

namespace Cluster.Api.Cli.Tests;

public sealed class NodeSelectionTests
{
    [Theory]
    [InlineData("{}", false)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'In','values':['6','7']}]}", true)]
    [InlineData("{'matchExpressions':[{'key':'zone','operator':'In','values':['']}]}", false)]
    [InlineData("{'matchExpressions':[{'key':'zone','operator':'NotIn','values':['a']}]}", true)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'DoesNotExist'}]}", false)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'Lt','values':['10']}]}", true)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'Gt','values':['7']}]}", false)]
    [InlineData("{'matchExpressions':[{'key':'rack','operator':'Exists'},{'key':'zone','operator':'Exists'}]}", false)]
    [InlineData("{},{'matchFields':[{'key':'metadata.name','operator':'In','values':['a']}]}", true)]
    public void A_Node_must_meet_the_selector_and_all_rules_of_one_term(string terms, bool isSelected)
    {
        JsonNode node = Parse("{'metadata':{'name':'a','labels':{'rack':'7'}}}");
        JsonNode spec = Parse(
            "{'affinity':{'nodeAffinity':{'requiredDuringSchedulingIgnoredDuringExecution':{'nodeSelectorTerms':["
            + terms + "]}}}}");
        Assert.Equal(isSelected, NodeSelection.Selects(spec, node));

        spec["nodeSelector"] = Parse("{'rack':'8'}");
        Assert.False(NodeSelection.Selects(spec, node));
    }

    private static JsonNode Parse(string text) => JsonNode.Parse(text.Replace('\'', '"'))!;
}
