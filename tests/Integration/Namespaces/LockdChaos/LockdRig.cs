using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>A supervised lockd on each node of a cluster, and client processes that increment counters through them.</summary>
internal sealed class LockdRig(NamespacedCluster cluster)
{
    public const int Counters = 2;

    private readonly List<ClientProcess> _started = [];

    public List<SupervisedLockd> Lockds { get; } = [];

    /// <summary>One for each node and each of the <see cref="Counters"/>, ordered by node.</summary>
    public List<ClientProcess> Clients { get; } = [];

    public IEnumerable<int> ExitCodes => Lockds.SelectMany(lockd => lockd.ExitCodes);

    public static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    /// <summary>Starts the processes, runs the test once all clients make progress, and ends them.</summary>
    public async Task RunAsync(ITestOutputHelper output, Func<Task> test)
    {
        await cluster.SettleAsync();
        await cluster.Running.Cluster.ProbeBmcsAsync(TestContext.Current.CancellationToken);
        try
        {
            foreach (NodeDefinition node in cluster.Nodes)
            {
                Lockds.Add(new SupervisedLockd(node));
                Clients.AddRange(Enumerable.Range(0, Counters).Select(counter => StartClient(node, counter)));
            }

            await AllProgressAsync();
            await test();
        }
        catch
        {
            LogTails(output);
            throw;
        }
        finally
        {
            _started.ForEach(client => client.Dispose());
            await Task.WhenAll(Lockds.Select(lockd => lockd.DisposeAsync().AsTask()));
        }
    }

    public ClientProcess StartClient(NodeDefinition node, int counter)
    {
        _started.Add(new ClientProcess(node, Path.Combine(cluster.Running.Cluster.SharedFolder, $"lockd.{counter}")));
        return _started[^1];
    }

    public async Task AllProgressAsync()
    {
        long[] before = [.. Clients.Select(client => client.Progress)];
        await cluster.Running.UntilAsync(
            "the lock space is ready with a member on each node, and every client has got its lock again",
            cluster.Nodes,
            document => document.Groups is [{ State: GroupState.Ready } group] && group.Members.Count == Lockds.Count
                && Clients.Zip(before).All(each => each.First.Progress > each.Second));
    }

    /// <summary>Ends the clients, and checks that the counters are exact and that no node was harmed.</summary>
    /// <returns>The number of increments.</returns>
    public async Task<long> AuditAsync()
    {
        await Task.WhenAll(_started.Select(client => client.EndAsync()));
        CounterAudit audit = CounterAudit.Run(cluster.Running.Cluster.SharedFolder, _started.Select(client => client.Journal));
        Promise.Kept(audit.Problems);
        Assert.True(audit.Exact && audit.TokensIncreasing);
        Assert.Equal(0, audit.InDoubt);
        Promise.Kept((await cluster.SettleAsync())
            .Where(each => NamespacedCluster.VictimOf(each) is not null)
            .Select(each => $"{each.Type} of a healthy node: {each.Data}"));
        Assert.All(cluster.Nodes, node => Assert.Equal(["on"], node.Power.Done));
        return audit.Operations.Values.Sum();
    }

    // Any warning of lockd, and the daemon's about holders and about processes that it ends.
    private static bool IsAboutLoss(string line) => Array.Exists(
        [" warn: lockd", " fail: ", " crit: ", "[1080]", "[1081]", "[1170]"],
        mark => line.Contains(mark, StringComparison.Ordinal));

    // The folder does not outlive the test.
    private void LogTails(ITestOutputHelper output)
    {
        IEnumerable<string> logs = cluster.Nodes.Select(node => Path.Combine(node.Folder, "clusterd.log"))
            .Concat(Lockds.Select(lockd => lockd.Log))
            .Concat(_started.Select(client => client.Log));
        foreach (string log in logs.Where(File.Exists))
        {
            string[] lines = File.ReadAllLines(log);
            IEnumerable<string> shown = lines.Where((line, at) => at >= lines.Length - 40 || IsAboutLoss(line));
            output.WriteLine($"--- {log}\n{string.Join('\n', shown)}");
        }
    }
}
