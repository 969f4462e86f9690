using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Namespaces;

/// <summary>
/// Both lock managers guard counters on a shared disk while machines hang, die, lose programs and are cut off: no increment is lost, and every token is
/// greater than the one before. CLUSTER_LOCK_CHAOS_SECONDS makes it last longer than an ordinary run; CLUSTER_CHAOS_SEED repeats a
/// run's choices, though not its timing.
/// </summary>
public class LockChaosTests(ITestOutputHelper output)
{
    private const int Size = 3;

    // As the kernel cuts them off.
    private static readonly string[] s_programs = ["clusterd", "lockd", "clusterctl"];

    // The lan profile takes 1.2 s at most.
    private static readonly TimeSpan s_untilNoticed = TimeSpan.FromSeconds(2);

    [Tier(Tier.Shipped)]
    [Exclusive]
    [Fact]
    public Task Two_never_hold_what_excludes_the_other_whatever_happens_to_their_machines() =>
        RunAsync(Engines.BuiltIn, 15, TimeSpan.Zero);

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(Engines.BuiltIn)]
    [InlineData(Engines.DotNext)]
    public Task Two_never_hold_what_excludes_the_other_in_a_longer_run_with_the_default_tolerance(string engine) =>
        RunAsync(engine, 40, tolerance: null);

    private async Task RunAsync(string engine, int usualSeconds, TimeSpan? tolerance)
    {
        int seconds = Setting("CLUSTER_LOCK_CHAOS_SECONDS", usualSeconds);
        int seed = Setting("CLUSTER_CHAOS_SEED", Environment.TickCount);
        output.WriteLine($"seed {seed}");
        Random random = new(seed);
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(
            Size,
            output.WriteLine,
            change: options => options with
            {
                Engine = engine,
                Tolerance = tolerance,
                WithLockd = true,
                WithWorkload = true,
            });
        await AllAtWorkAsync(cluster);
        await cluster.Running.Cluster.ProbeBmcsAsync(TestContext.Current.CancellationToken);

        int troubles = 0;
        for (long end = Environment.TickCount64 + (seconds * 1000L); Environment.TickCount64 < end; troubles++)
        {
            await DisturbAsync(cluster, random);
            await Task.Delay(random.Next(1000), TestContext.Current.CancellationToken);
        }

        await AllAtWorkAsync(cluster);
        CounterAudit audit = await EndAsync(cluster);
        string done = string.Join(", ", audit.Operations.Select(manager => $"{manager.Value} {manager.Key}"));
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{troubles} troubles; increments: {done}; {audit.InDoubt} in doubt"));
        Promise.Kept(audit.Problems);
        Assert.True(audit.Exact && audit.TokensIncreasing);

        // A run in which little happened would show nothing.
        Assert.Equal(2, audit.Operations.Count);
        Assert.All(audit.Operations.Values, operations => Assert.True(operations > 10 * seconds, done));
        Assert.True(troubles >= seconds / 20, $"only {troubles} troubles");
    }

    private async Task DisturbAsync(NamespacedCluster cluster, Random random)
    {
        NodeDefinition victim = cluster.Nodes[random.Next(Size)];

        // Some faults end before the verdict, and some after it.
        int maxMs = cluster.Running.Cluster.Options.Tolerance is null ? 9000 : 4000;
        TimeSpan time = TimeSpan.FromMilliseconds(random.Next(100, maxMs));
        switch (random.Next(5))
        {
            case 0:
                output.WriteLine($"{victim.Name} hangs for {time.TotalSeconds:0.0} s");
                victim.Power.Hang();
                await Task.Delay(time, TestContext.Current.CancellationToken);
                victim.Power.TryResume();
                break;
            case 1:
                output.WriteLine($"{victim.Name} dies");
                victim.Power.Kill();
                break;
            case 2:
                output.WriteLine($"{victim.Name} is cut off for {time.TotalSeconds:0.0} s");
                await CutAsync(cluster, LinkCuts.None.WithIsolated(victim.Id, Size, 1), time);
                break;
            case 3:
                int other = (victim.Id % Size) + 1;
                output.WriteLine($"{victim.Name} is not heard by n{other} for {time.TotalSeconds:0.0} s");
                await CutAsync(cluster, LinkCuts.None.WithDrop(victim.Id, other, 0), time);
                break;
            default:
                string program = s_programs[random.Next(s_programs.Length)];
                output.WriteLine($"{program} of {victim.Name} is killed");
                victim.Power.KillProgram(program);
                break;
        }

        // Only then is what the cluster says of it true; two dead of three are more than it can mend by itself.
        await Task.Delay(s_untilNoticed, TestContext.Current.CancellationToken);
        await AllAtWorkAsync(cluster);
    }

    private static async Task CutAsync(NamespacedCluster cluster, LinkCuts cuts, TimeSpan time)
    {
        cluster.Apply(cuts);
        await Task.Delay(time, TestContext.Current.CancellationToken);
        cluster.Heal();
    }

    private static Task<ClusterDocument> AllAtWorkAsync(NamespacedCluster cluster) => cluster.Running.UntilAsync(
        "all nodes are up and both lock spaces ready with a member on each",
        cluster.Nodes,
        document =>
        {
            SwitchOn(cluster, document);
            return document.Quorum is { Quorate: true, Role: ConsensusRole.Leader }
                && document.Nodes.All(node => node is { State: NodeState.Up, Suspect: null })
                && document.Groups.Count == 2
                && document.Groups.All(group => group.State == GroupState.Ready && group.Members.Count == Size);
        });

    // A machine that dies again while it boots is nobody's member: the cluster does not switch it on once more, but asks an operator to.
    private static void SwitchOn(NamespacedCluster cluster, ClusterDocument document)
    {
        foreach (NodeDocument off in document.Nodes.Where(node => node.State == NodeState.Fenced && document.OpenFenceOperations.All(each => each.Node != node.Name)))
        {
            PowerSwitch power = cluster.Nodes.Single(node => node.Name == off.Name).Power;
            if (!power.IsOn)
            {
                power.On();
            }
        }
    }

    private static async Task<CounterAudit> EndAsync(NamespacedCluster cluster)
    {
        await File.WriteAllTextAsync(cluster.Running.Cluster.StopFile, "", TestContext.Current.CancellationToken);
        await Eventually.Holds(() => cluster.Nodes.All(node => File.Exists(node.WorkloadEnded)), "the workloads to end in good order");
        return CounterAudit.Run(cluster.Running.Cluster.SharedFolder, cluster.Nodes.Select(node => node.Journal));
    }

    private static int Setting(string name, int otherwise) =>
        Environment.GetEnvironmentVariable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;
}
