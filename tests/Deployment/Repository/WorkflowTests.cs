using Cluster.Tests.DevCluster;
using YamlDotNet.RepresentationModel;

namespace Cluster.Packaging.Tests;

/// <summary>The project's own rules for workflows, which actionlint does not know.</summary>
public sealed class WorkflowTests
{
    [Fact]
    public void Workflows_only_call_the_script_with_pinned_actions_read_access_a_timeout_and_the_lock_files()
    {
        string[] files = Directory.GetFiles(Path.Combine(RepositoryLayout.Root, ".github", "workflows"));
        Assert.NotEmpty(files);
        Assert.All(files, file =>
        {
            YamlStream stream = [];
            stream.Load(new StringReader(File.ReadAllText(file)));
            YamlNode workflow = stream.Documents.Single().RootNode;
            Assert.Equal(new YamlMappingNode { { "contents", "read" } }, workflow["permissions"]);
            Assert.Equal("true", (string?)workflow["env"]["CLUSTER_LOCKED_RESTORE"]);
            Assert.All(((YamlMappingNode)workflow["jobs"]).Children.Values.Cast<YamlMappingNode>(), CheckJob);
        });
    }

    private static void CheckJob(YamlMappingNode job)
    {
        Assert.True(job.Children.ContainsKey("timeout-minutes"));
        Assert.False(job.Children.ContainsKey("permissions"));
        foreach (YamlMappingNode step in ((YamlSequenceNode)job["steps"]).Cast<YamlMappingNode>())
        {
            if (step.Children.TryGetValue("run", out YamlNode? command))
            {
                Assert.Matches(@"^\./cluster [^\n;&]+$", (string?)command);
            }
            else
            {
                Assert.Matches("/(checkout|setup-[a-z]+)@[0-9a-f]{40}$", (string?)step["uses"]);
            }
        }
    }
}
