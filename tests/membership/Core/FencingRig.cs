using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Machine = Cluster.Membership.Tests.StallCluster.Machine;

namespace Cluster.Membership.Tests;

/// <summary>
/// Whole nodes with a tolerance of 6 s, whose fence orders are recorded but not carried out. Two run in two-node mode with a
/// delay of 4 s, and more have watchdogs. Times are in seconds.
/// </summary>
internal sealed class FencingRig
{
    private readonly MonotonicTime _start;

    public FencingRig(
        int size = 2, uint favoured = 1, ToleranceMutations mutations = default, RestartMutations work = default,
        bool watchdogs = true, string kubelet = "", double delay = 4, int fenceLevels = 2,
        uint level = FeatureLevels.Understood)
    {
        int[] numbers = [.. Enumerable.Range(1, fenceLevels)];
        Dictionary<NodeId, IReadOnlyList<int>> levels = new() { [new(1)] = numbers, [new(2)] = numbers, [new(3)] = numbers };
        QuorumPolicy two = new() { TwoNode = true, TwoNodeDelay = TimeSpan.FromSeconds(delay), TwoNodeFavoured = new(favoured) };
        Cluster = new StallCluster(size, TimingOf(6), level, mutations, configure: options => options with
        {
            Quorum = size == 2 ? two : options.Quorum,
            SelfFencing = TimeSpan.FromSeconds(size > 2 && watchdogs ? 15 : 0),
            RestartMutations = work,
            Kubelet = kubelet,
            Fencing = new FencePolicy { Levels = levels },
        });
        Cluster.Run(7);
        _start = Cluster.Now;
        foreach (Machine machine in Cluster.Machines)
        {
            machine.Observe = effects =>
            {
                Orders.AddRange(effects.FenceOrders.Select(order => (machine, Now, order)));
                Questions.AddRange(effects.PowerQuestions);
            };
        }
    }

    public StallCluster Cluster { get; }

    public double Now => (Cluster.Now - _start).TotalSeconds;

    public List<(Machine By, double At, FenceOrder Order)> Orders { get; } = [];

    public List<PowerQuestion> Questions { get; } = [];

    /// <summary>Whether each of two nodes has had an order within its deadline at the same moment.</summary>
    public bool HaveOrdersOverlapped => Orders.Exists(one => Orders.Exists(other =>
        one.By != other.By && one.At <= other.At && other.At < one.At + one.Order.Deadline.TotalSeconds));

    public Machine this[int node] => Cluster.Machines[node - 1];

    public void Run(double seconds) => Cluster.Run(seconds);

    /// <summary>Stops at the first step after which something holds.</summary>
    public void RunUntil(Func<bool> holds)
    {
        for (double end = Now + 10; !holds(); Run(0.005))
        {
            Assert.True(Now < end, "it has not happened in 10 s");
        }
    }

    /// <summary>Pauses a node, or cuts it off.</summary>
    public void Disturb(Machine machine, double seconds, bool cuts = false)
    {
        (machine.IsRunning, machine.IsCutOff) = (cuts, cuts);
        Run(seconds);
        (machine.IsRunning, machine.IsCutOff) = (true, false);
    }

    public double FirstOrderOf(int node) => Orders.First(each => each.By == this[node]).At;

    public void Submit(Command command) => Cluster.Leader.Node.Submit(command, Cluster.Now);

    public void HoldService(string name, int node, double waits = 1)
    {
        Submit(new Command { ServiceWrite = new() { Name = name, Value = "{}", Who = "ann" } });
        Run(0.2);
        ServiceReport claim = new() { Name = name, Node = (uint)node, Incarnation = this[node].Node.Incarnation.Value };
        (claim.Value, claim.Holds) = ("{}", true);
        claim.ServiceVersion = Cluster.Leader.Node.State.Services.Single(each => each.Name == name).Version;
        Submit(new Command { ServiceReport = claim });
        Run(waits);
    }

    public void SubmitTolerance(double seconds)
    {
        SettingsRecord present = Cluster.Leader.Node.State.Settings;
        Settings settings = (present.Values with { Timing = TimingOf(seconds) }).ToSettings();
        Submit(new Command { SettingsChange = new() { Who = "ann", BasedOn = present.Version, Settings = settings } });
    }

    private static MembershipTiming TimingOf(double tolerance) => new() { Tolerance = TimeSpan.FromSeconds(tolerance) };
}
