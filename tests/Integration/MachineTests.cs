using Cluster.Integration.Tests.Release;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests;

/// <summary>The machines of a <see cref="LocalCluster"/> lose with their power what real ones lose.</summary>
public sealed class MachineTests
{
    /// <summary>Prints its own process id, and that of an orphan in another session and without variables.</summary>
    private const string Detach = "echo $$; setsid -f env -i sh -c 'echo $$; exec sleep 600'; exec sleep 600";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_power_off_ends_all_processes_and_the_next_boot_has_a_new_id_and_an_empty_run(bool inNamespaces)
    {
        Assert.SkipWhen(inNamespaces && NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        (string run, string bootId) =
            inNamespaces ? ("/run", "cat /proc/sys/kernel/random/boot_id") : ("run", "printenv CLUSTER_BOOT_ID");
        using TemporaryFolder folder = new();
        using NamespaceNetwork? network = inNamespaces ? NamespaceNetwork.Create(nodes: 2) : null;
        string program = folder.Script("program", $"#!/bin/sh\nexec >>processes\n{Detach}\n");
        await using LocalCluster cluster = await LocalCluster.StartAsync(
            RunningCluster.OptionsIn(folder.Path) with { NodeCount = 2, Network = network, DaemonCommand = _ => program },
            TestContext.Current.CancellationToken);
        (NodeDefinition node, NodeDefinition neighbour) = (cluster.Nodes[0], cluster.Nodes[1]);
        string[] spared = await StartedAsync(neighbour, 2);
        HashSet<string> boots = [await RunAsync(neighbour, bootId)];

        // Off is the order that a BMC gives.
        foreach (Action cut in new Action[] { node.Power.Off, node.Power.Kill })
        {
            node.Power.On();
            Assert.True(boots.Add(await RunAsync(node, bootId)), "a boot id was used before");
            Assert.Equal("", await RunAsync(node, $"find {run} ! -type d ! -name '*resolv.conf'"));
            await RunAsync(node, $"touch {run}/left");
            await using Service client = Service.On(node, program);
            string[] processes = await StartedAsync(node, 4);

            node.Power.Hang();
            await Eventually.Holds(() => processes.All(each => StateOf(each) == 'T'), "all processes to stop");
            node.Power.Resume();
            await Eventually.Holds(() => processes.All(each => StateOf(each) == 'S'), "all processes to go on");
            cut();
            await Eventually.Holds(() => !node.Power.IsOn, "the switch to report off");

            Assert.All(processes, each => Assert.True(StateOf(each) is 'Z' or 'X', $"process {each} has survived"));
            Assert.All(spared, each => Assert.True(StateOf(each) is 'S' or 'R' or 'D', $"the neighbour has lost process {each}"));
            File.Delete(Path.Combine(node.Folder, "processes"));
        }
    }

    private static Task<string> RunAsync(NodeDefinition node, string commands) =>
        Command.RunAsync("env", ["-C", node.Folder, .. node.Launcher, "sh", "-ec", commands]);

    private static async Task<string[]> StartedAsync(NodeDefinition node, int count)
    {
        string file = Path.Combine(node.Folder, "processes");
        await Eventually.Holds(() => File.Exists(file) && File.ReadAllLines(file).Length == count, $"{count} processes");
        return await File.ReadAllLinesAsync(file, TestContext.Current.CancellationToken);
    }

    private static char StateOf(string process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process}/stat").Split(") ")[^1][0];
        }
        catch (IOException)
        {
            return 'X';
        }
    }
}
