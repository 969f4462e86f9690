using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;
using Attempt = Cluster.Fencing.FenceAttempt;

namespace Cluster.Api.Server.Tests;

/// <summary>Nothing is asked of a device that says it is another machine's than the target's.</summary>
public sealed class WrongMachineTests
{
    private const string Mine = "SER-1111";
    private const string Other = "SER-2222";
    private readonly FenceBench _bench = new();
    private int _probes;
    private string _seen = Mine;

    public WrongMachineTests() => _bench.Probe = _ =>
    {
        _probes++;
        return FenceProbe.From(FenceResult.Done(PowerState.On, "power is on")) with { SeenIdentity = _seen };
    };

    [Fact]
    public async Task A_way_that_nobody_has_looked_at_is_looked_at_before_it_is_used()
    {
        _seen = Other;
        Know(Mine);
        FenceResult wrong = await OffAsync();

        Assert.Equal((false, FenceEvidence.None, FenceFailure.WrongTarget), (wrong.Succeeded, wrong.Evidence, wrong.Failure));
        Assert.Contains("belongs to n2", wrong.Detail, StringComparison.Ordinal);
        Assert.Empty(_bench.Done);
    }

    [Fact]
    public async Task What_was_put_right_counts_at_once()
    {
        _seen = Other;
        Know(Mine);
        Assert.False((await OffAsync()).Succeeded);
        _seen = Mine;

        Assert.True((await OffAsync()).Succeeded);
        AssertActed(probes: 2);
    }

    [Fact]
    public async Task A_way_that_was_found_sound_is_used_without_another_look()
    {
        Know(Mine);
        await _bench.Engine.ClusterPaths.ProbeAsync("bmc", "n1", CancellationToken.None);
        Assert.True((await OffAsync()).Succeeded);
        AssertActed(probes: 1);
    }

    [Fact]
    public async Task What_is_known_of_the_machines_goes_along_with_the_action()
    {
        KnownMachine? told = null;
        _bench.Act = request =>
        {
            told = request.Machine;
            return FenceResult.ObservedOff("off");
        };
        Know(Mine);
        await _bench.Engine.ClusterPaths.ProbeAsync("bmc", "n1", CancellationToken.None);
        Assert.True((await OffAsync()).Succeeded);
        Assert.NotNull(told);
        Assert.Equal((Mine, Mine, "n2"), (Assert.Single(told.Identities), told.FoundAs, Assert.Single(told.Others).Name));
    }

    [Fact]
    public async Task Where_no_machine_has_said_what_it_is_nothing_is_looked_for()
    {
        Know();
        Assert.True((await OffAsync()).Succeeded);
        AssertActed(probes: 0);
    }

    [Fact]
    public async Task A_look_that_fails_otherwise_keeps_nobody_from_acting()
    {
        _bench.Probe = _ => FenceProbe.From(FenceResult.Failed(FenceFailure.Unreachable, "no answer"));
        Know(Mine);
        Assert.True((await OffAsync()).Succeeded);
        Assert.Equal([FenceAction.Off], _bench.Done);
    }

    [Fact]
    public async Task An_older_view_does_not_take_the_place_of_a_newer_one()
    {
        Know(Mine);
        _bench.Engine.Know(View([], 6));
        Assert.True((await OffAsync()).Succeeded);
        _bench.Engine.Know(View([], 8));
        Assert.Equal(FenceFailure.Configuration, (await OffAsync()).Failure);
    }

    private void AssertActed(int probes)
    {
        Assert.Equal(probes, _probes);
        Assert.Equal([FenceAction.Off], _bench.Done);
    }

    private async Task<FenceResult> OffAsync() => (await _bench.Engine.ExecuteAsync(
        new Attempt("n1", 1, FenceAction.Off, TimeSpan.FromSeconds(20)) { Devices = ["bmc"] }, null, CancellationToken.None)).Result;

    private void Know(params string[] identitiesOfN1)
    {
        FenceDeviceConfig bmc = new() { Name = "bmc", Agent = "fake", Targets = new TargetSelector() };
        bmc.Targets.Names.Add("n1");
        bmc.Parameters.Add(new DeviceParameter { Name = "address", Value = "x" });
        _bench.Engine.Know(View([new KnownDevice(bmc, 7, "ann", 0)], 7, identitiesOfN1));
    }

    private static FencingView View(IReadOnlyList<KnownDevice> devices, ulong applied, params string[] identitiesOfN1) => new()
    {
        Self = "n3",
        SelfId = 3,
        Incarnation = 13,
        Applied = applied,
        IsReplicated = true,
        Devices = devices,
        Topology = KnownTopology.None,
        Targets =
        [
            new KnownTarget(new FenceNode("n1") { Identities = identitiesOfN1 }, true, true, [new Membership.FenceLevel(1, ["bmc"])], Membership.Protocol.Readiness.Unknown, "", []),
            new KnownTarget(new FenceNode("n2") { Identities = identitiesOfN1.Length > 0 ? [Other] : [] }, true, false, [], Membership.Protocol.Readiness.Unknown, "", []),
        ],
        ProbeEvery = TimeSpan.FromMinutes(1),
        Tries = 1,
    };
}
