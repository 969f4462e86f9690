using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Commands.Nodes;

/// <summary>For commands that also take the name of a removed node, so that a typing error does not pass for success.</summary>
internal static class UnknownNode
{
    public static async Task WarnAsync(ApiClient api, string? name, CliConsole console, CancellationToken cancellation)
    {
        if (name is null)
        {
            return;
        }

        try
        {
            await api.GetTextAsync($"/v1/nodes/{Uri.EscapeDataString(name)}", cancellation).ConfigureAwait(false);
        }
        catch (CliException error) when (error.ProblemType == ProblemTypes.UnknownNode)
        {
            console.Error.WriteLine(Words.Safe(
                $"warning: the cluster has no node '{name}'. Unless it was removed, check the name: clusterctl nodes"));
        }
    }
}
