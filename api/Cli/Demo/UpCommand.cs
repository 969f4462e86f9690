using Cluster.Api.Cli.Http;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Demo;

/// <summary><c>clusterctl demo up</c>: the development cluster in the foreground.</summary>
internal static class UpCommand
{
    public static async Task<int> RunAsync(ClusterChoices choices, TextWriter output, CancellationToken cancellation)
    {
        string folder = DemoFolder.Create("cluster-up-");
        try
        {
            LocalCluster cluster = await LocalCluster.StartAsync(choices.In(folder), cancellation).ConfigureAwait(false);
            await using (cluster.ConfigureAwait(false))
            {
                using ClusterApi api = new(cluster, cluster.Nodes);
                await ClusterForming.WaitAsync(cluster, api, [LocalCluster.UserSpaceSpace], cancellation).ConfigureAwait(false);
                PrintAddresses(cluster, output);
                output.WriteLine("Ctrl-C stops it.");
                try
                {
                    await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(false);
                }
                catch (OperationCanceledException)
                {
                    output.WriteLine("stopping");
                }

                await cluster.ShutdownAsync(TimeSpan.FromSeconds(10)).ConfigureAwait(false);
            }

            return 0;
        }
        catch (Exception) when (cancellation.IsCancellationRequested)
        {
            // A terminal's Ctrl-C also ends the BMCs under the command's hands, so that anything may fail then.
            return 0;
        }
        catch (Exception failure) when (DemoFailedException.Covers(failure))
        {
            string kept = folder;
            folder = "";
            throw new CliException(ExitCode.Refused, $"The demo cluster did not start: {failure.Message}. Its logs are in {kept}.");
        }
        finally
        {
            if (folder.Length > 0)
            {
                Directory.Delete(folder, recursive: true);
            }
        }
    }

    public static void PrintAddresses(LocalCluster cluster, TextWriter output)
    {
        foreach (NodeDefinition node in cluster.Nodes)
        {
            output.WriteLine($"  {node.Name}  {node.ApiUrl}  lockd {node.LockdSocket}  log {Path.Combine(node.Folder, "clusterd.log")}");
        }

        string clusterctl = ProgramPaths.Checkout is null
            ? ProgramPaths.Clusterctl
            : Path.GetRelativePath(Environment.CurrentDirectory, ProgramPaths.Clusterctl);
        output.WriteLine($"  try: {clusterctl} --endpoint unix:{cluster.Nodes[0].ApiSocket} status");
    }
}
