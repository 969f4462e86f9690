using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Machine = Cluster.Membership.Tests.StallCluster.Machine;

namespace Cluster.Membership.Tests;

/// <summary>Whole nodes with a tolerance, past their startup grace. Times are in seconds.</summary>
internal sealed class SilenceRig
{
    public SilenceRig(
        int size = 3, double tolerance = 6, ToleranceMutations mutations = default, uint level = FeatureLevels.Understood,
        Func<MembershipOptions, MembershipOptions>? configure = null)
    {
        Cluster = new StallCluster(size, TimingOf(tolerance), level, mutations, configure);
        Cluster.Run(7);
        Target = Cluster.Followers[0];
    }

    public StallCluster Cluster { get; }

    /// <summary>The node that is disturbed; at first a follower.</summary>
    public Machine Target { get; set; }

    /// <summary>A paused node may still believe that it leads.</summary>
    public Machine Leader => Cluster.Machines.Single(each => each.IsRunning && each.Node.Log.Status.IsLeader);

    public ClusterState State => Cluster.Machines.Select(each => each.Node.State).MaxBy(each => each.AppliedIndex.Value)!;

    public NodeRecord Record => State.FindNode(Target.Id)!;

    public SilenceAllowance Allowance => Leader.Node.AllowanceOf(Leader.Node.State.FindNode(Target.Id)!);

    public IEnumerable<ClusterEvent> Events => Enumerable.Range(0, State.Events.Count).Select(offset => State.Events[offset]);

    public bool WasAnyDown => Events.Any(each => each.NodeDown is not null);

    public void Run(double seconds) => Cluster.Run(seconds);

    /// <summary>Pauses the target, or cuts all its links, and then lets it run for a while.</summary>
    public void Disturb(double seconds, double after = 1, bool cuts = false)
    {
        (Target.IsRunning, Target.IsCutOff) = (cuts, cuts);
        Run(seconds);
        (Target.IsRunning, Target.IsCutOff) = (true, false);
        Run(after);
    }

    public void Hang(double seconds)
    {
        Target.IsRunning = false;
        Run(seconds);
    }

    /// <summary>Repeats a step until a node is declared down, and returns how long that took; infinity after 90 s.</summary>
    public double UntilDown(Action? step = null)
    {
        MonotonicTime start = Cluster.Now;
        step ??= () => Hang(0.01);
        while (!WasAnyDown && Cluster.Now - start < TimeSpan.FromSeconds(90))
        {
            step();
        }

        return WasAnyDown ? (Cluster.Now - start).TotalSeconds : double.PositiveInfinity;
    }

    /// <summary>Cuts all nodes off, and lets all but the target return.</summary>
    public void LoseQuorum(double seconds)
    {
        List<Machine> all = [.. Cluster.Machines];
        all.ForEach(each => each.IsCutOff = true);
        Run(seconds);
        all.ForEach(each => each.IsCutOff = each == Target);
    }

    /// <summary>Pauses the leader; from 0.2 s on it steps down.</summary>
    public void StallLeader(double seconds, double after)
    {
        Machine leader = Leader;
        leader.IsRunning = false;
        Run(seconds);
        leader.IsRunning = true;
        Run(after);
    }

    public void Commit(Command command)
    {
        Leader.Node.Submit(command, Cluster.Now);
        Run(0.1);
    }

    public void Maintain(bool isOn = true) =>
        Commit(new Command { NodeConfigure = new() { Node = Target.Id.Value, Who = "ann", Maintenance = isOn } });

    public void SetTolerance(double seconds)
    {
        Settings settings = (State.Settings.Values with { Timing = TimingOf(seconds) }).ToSettings();
        Commit(new Command { SettingsChange = new() { Who = "ann", BasedOn = State.Settings.Version, Settings = settings } });
        Assert.Equal(seconds, State.Settings.Values.Timing.Tolerance.TotalSeconds);
    }

    private static MembershipTiming TimingOf(double tolerance) => new() { Tolerance = TimeSpan.FromSeconds(tolerance) };
}
