using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Api.Cli.Demo;

/// <summary>Runs clusterctl against a node of the demo, as its operator would.</summary>
internal static class NodeCtl
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    public static Task<ProcessResult> RunAsync(NodeDefinition node, params string[] arguments) =>
        ProcessRunner.RunAsync(ProgramPaths.Clusterctl, ["--endpoint", $"unix:{node.ApiSocket}", .. arguments], s_timeout);
}
