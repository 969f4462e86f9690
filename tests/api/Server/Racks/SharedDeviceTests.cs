using System.Collections.Concurrent;
using System.Diagnostics;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>Nine real nodes on one power switch.</summary>
[Tier(Tier.Full)]
public sealed class SharedDeviceTests : IAsyncDisposable
{
    private readonly ConcurrentQueue<long> _requests = [];
    private readonly Rack _rack = new()
    {
        More = [.. Enumerable.Range(4, 6).Select(number => new RackMachine($"n{number}", Guid.NewGuid()))],
        Timing = Membership.MembershipTiming.Lan with { Lease = TimeSpan.FromMilliseconds(1500) },
        Tolerance = TimeSpan.FromSeconds(10),
    };

    private string[] Names => [.. _rack.Machines.Select(machine => machine.Name)];

    public ValueTask DisposeAsync() => _rack.DisposeAsync();

    [Fact]
    public async Task All_become_ready_within_the_budget_of_the_device()
    {
        await StartAsync();
        long added = Stopwatch.GetTimestamp();
        await AddAsync(concurrency: 1);
        await ReportedAsync();

        // The member that stands in for the paths to the probers may report first, and hold other paths for a moment.
        Assert.InRange(_requests.Count, 3 * 9, 4 * 9);
        Assert.All(
            _requests.Order().Index(),
            each => Assert.InRange(each.Index + 1, 1, 12 + Stopwatch.GetElapsedTime(added, each.Item).TotalSeconds));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_node_that_loses_its_power_with_all_its_probers_is_fenced(bool isListed)
    {
        await StartAsync(isListed);
        await AddAsync(concurrency: 8, isListed);
        await ReportedAsync();
        uint[] failing = await _rack.ReadAsync(state => state.Nodes
            .Select(node => state.PathsTo(node.Id).Select(path => path.Reporter.Value).Append(node.Id.Value).ToArray())
            .First(nodes => !nodes.Contains(1u)
                && 2 * state.Voters.Count(each => nodes.Contains(each.Value)) < state.Voters.Count));

        Array.ForEach(failing, node => _rack.Machines[node - 1].Set(on: false));

        await _rack.UntilAsync(
            state => failing.All(node => state.FindNode(new NodeId(node))!.Evidence == Evidence.ObservedOff), "four fences");
        Assert.Equal(5, _rack.Machines.Count(machine => machine.IsOn()));
        Assert.DoesNotContain(AttemptFailures.PlugInFault, await _rack.ReadAsync(
            state => state.Operations.SelectMany(each => each.Attempts).Select(each => each.Failure).ToArray()));
    }

    [Fact]
    [Sample]
    public async Task A_device_that_lists_its_targets_enters_all_their_levels_at_once()
    {
        await StartAsync(isListed: true);
        await AddAsync(concurrency: 1, isListed: true);
        int covered = 0;

        await _rack.UntilAsync(
            state => (covered = Math.Max(covered, state.Nodes.Count(node => state.Topology.LevelsOf(node).Count > 0))) > 0,
            "the first level");

        Assert.Equal(9, covered);
    }

    [Fact]
    public async Task Other_members_take_over_from_probers_that_are_cut_off()
    {
        await StartAsync();
        await AddAsync(concurrency: 8, everyMs: 1000);
        await ReportedAsync();
        NodeId[] former = await _rack.ReadAsync(state => state.PathsTo(new(3)).Select(path => path.Reporter).ToArray());

        Array.ForEach(former, node => ((SharedSwitch)_rack.Machines[node.Value - 1].PlugIn!).IsCutOff = true);

        await _rack.UntilAsync(
            state => !state.Nodes.SelectMany(node => state.PathsTo(node.Id)).Any(path => former.Contains(path.Reporter)),
            "the former probers to withdraw their reports");
        await ReportedAsync();
    }

    [Fact]
    public async Task Every_member_learns_what_the_probers_find_of_a_device_in_the_files()
    {
        await StartAsync(ofFile: new FenceDevice("pdu", "switch", Names, new Dictionary<string, string>()));

        await Eventually.Holds(
            () => _rack.Machines.All(machine =>
                Names.All(node => FileReadiness.Of(machine.Engine, node, machine.Name)?.Readiness == Readiness.Ready)),
            "every node to be ready on every member");
        await _rack.UntilAsync(
            state => state.Nodes.All(node => node.DeviceTrust.Count == 1 && state.FilePathsTo(node.Id).Count == 3),
            "earned evidence and three reports for each node");
    }

    [Fact]
    public async Task A_view_copies_only_the_nodes_that_have_changed()
    {
        await StartAsync();
        await _rack.UntilAsync(state => state.Nodes.All(node => node.Identities.Count > 0), "the nodes' first reports");
        FencingView before = await ViewAsync();
        NodeConfigure change = new() { Node = 5, Who = "operator", SetLabels = true };
        change.Labels.Add(new Label { Key = "rack", Value = "b" });
        await _rack.SubmitAsync(new Command { NodeConfigure = change });
        FencingView after = await ViewAsync();

        KnownTarget changed = Assert.Single(after.Targets, each => !ReferenceEquals(each, before.FindTarget(each.Node.Name)));
        Assert.Equal(("n5", "b"), (changed.Node.Name, changed.Node.Labels["rack"]));

        Task<FencingView> ViewAsync() => _rack.Observer.Runtime.ReadAsync(
            (node, _) => _rack.Observer.Engine.Read(node, node.State, new(1)), TestContext.Current.CancellationToken);
    }

    private Task StartAsync(bool isListed = false, params FenceDevice[] ofFile)
    {
        Array.ForEach(
            _rack.Machines, each => each.PlugIn = new SharedSwitch(_rack.Machines, _requests) { NeedsPlugs = isListed });
        return _rack.StartAsync(ofFile);
    }

    private Task AddAsync(uint concurrency, bool isListed = false, uint everyMs = 600_000) => _rack.AddAsync(new FenceDeviceConfig
    {
        Name = "pdu",
        Agent = "switch",
        Concurrency = concurrency,
        ProbeEveryMs = everyMs,
        Targets = isListed ? new() { ListedByDevice = true } : new() { Names = { Names } },
    });

    private Task ReportedAsync() => _rack.UntilAsync(
        state => state.Nodes.All(node => state.ReadinessOf(node.Id).Readiness == Readiness.Ready
            && state.PathsTo(node.Id).Count() == 3),
        "three reports for each node");
}
