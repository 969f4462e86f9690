using Microsoft.Extensions.Time.Testing;

namespace Cluster.Fencing.Tests;

/// <summary>Which entries of a device's own list are probed and switched for a node.</summary>
public sealed class ListedPlugTests
{
    private const string Refused = "refused";

    [Theory]
    [InlineData("db db.west", "db db.west", "db", "db")]
    [InlineData("db db.west", "db db.west", "db.west", "db.west")]
    [InlineData("db db.west", "db.west", "db", Refused)]
    [InlineData("db.east db.west", "db", "db.east", Refused)]
    [InlineData("db.east db.west", "db", "db.west", Refused)]
    [InlineData("n1 n2", "n1.a n1.b n2", "n1", "n1.a n1.b")]
    [InlineData("n1 n2", "n1 N1", "n1", Refused)]
    [InlineData("n1 n2", "n2", "n1", "")]
    [InlineData("", "db db.west", "db", "db")]
    [InlineData("", "db.west", "db", Refused)]
    [InlineData("", "db", "db.east", Refused)]
    [InlineData("", "n1 N1", "n1", Refused)]
    public async Task An_agent_gets_only_plugs_that_are_certainly_the_targets(
        string nodes, string listed, string target, string expected)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var pdu = new Pdu(listed);
        var device = new FenceDevice("pdu", "test", [], new Dictionary<string, string>()) { TargetsListedByDevice = true };
        await using var set = new FenceDeviceSet(new FenceAgentRegistry([pdu]), new SecretSource("/"));
        set.Apply([device]);
        var prober = new PathProber(set, new ProberOptions(), TimeProvider.System);
        prober.Know("self", [.. nodes.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => new FenceNode(name))], 3);
        await prober.RefreshListsAsync(cancellation);

        // The list outlasts a change of the targets.
        set.Apply([device with { Targets = [target] }]);
        foreach (var action in new[] { FenceAction.Off, FenceAction.On })
        {
            pdu.Calls.Clear();
            var result = await new FenceExecutor(set).ExecuteAsync(target, 1, action, TimeSpan.FromSeconds(60), cancellation);
            Assert.Equal(expected == Refused ? [] : [expected], pdu.Calls);
            Assert.Equal(expected == Refused ? FenceFailure.Configuration : FenceFailure.None, result.Failure);
            Assert.Equal(expected == Refused, result.Detail.Contains("--plug", StringComparison.Ordinal));
        }

        var finding = await prober.ProbeAsync("pdu", target, cancellation);
        Assert.Equal(expected == Refused, finding!.Probe.Failure == FenceFailure.Configuration);
    }

    [Theory]
    [InlineData("n1")]
    [InlineData("n2")]
    public async Task An_attempt_fetches_the_list_that_a_small_cluster_does_not_have_yet(string named)
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var set = new FenceDeviceSet(new FenceAgentRegistry([new Pdu("n1.a n1.b")]), new SecretSource("/"));
        set.Apply([new FenceDevice("pdu", "test", [named], new Dictionary<string, string>()) { TargetsListedByDevice = true }]);
        var prober = new PathProber(set, new ProberOptions(), TimeProvider.System);

        Assert.Null(await prober.RequireListAsync("pdu", "n1", TimeSpan.FromSeconds(60), cancellation));

        Assert.Equal(["n1.a", "n1.b"], set.Configured("pdu")!.PlugsOf("n1", [new FenceNode("n1")]).Plugs);
    }

    [Fact]
    public async Task A_list_that_can_t_be_renewed_is_used_for_three_minutes_and_then_fetched_again()
    {
        var cancellation = TestContext.Current.CancellationToken;
        var (pdu, clock) = (new Pdu("n1.a"), new FakeTimeProvider());
        await using var set = new FenceDeviceSet(new FenceAgentRegistry([pdu]), new SecretSource("/"));
        set.Apply([new FenceDevice("pdu", "test", [], new Dictionary<string, string>()) { TargetsListedByDevice = true }]);
        var prober = new PathProber(set, new ProberOptions(), clock);
        prober.Know("self", [new FenceNode("n1")], 3);
        await prober.RefreshListsAsync(cancellation);

        pdu.Answer = Task.FromResult(new FenceTargetList([], FenceFailure.Unreachable, "no list"));
        foreach (var refusal in new[] { null, null, "no list" })
        {
            clock.Advance(TimeSpan.FromMinutes(1));
            await prober.RefreshListsAsync(cancellation);
            Assert.Equal(refusal, (await RequireAsync())?.Detail);
        }

        Assert.Equal(FenceFailure.Unreachable, (await prober.ProbeAsync("pdu", "n1", cancellation))!.Probe.Failure);
        pdu.Answer = Task.FromResult(new FenceTargetList([new FenceTarget("n1.b", "", PowerState.On)], FenceFailure.None, ""));
        Assert.Null(await RequireAsync());
        Assert.Equal(["n1.b"], set.Configured("pdu")!.PlugsOf("n1", [new FenceNode("n1")]).Plugs);

        Task<FenceResult?> RequireAsync() => prober.RequireListAsync("pdu", "n1", TimeSpan.FromSeconds(60), cancellation);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_usable_list_spares_attempts_a_hung_renewal_and_further_refused_logins(bool hangs)
    {
        var cancellation = TestContext.Current.CancellationToken;
        var (pdu, clock) = (new Pdu("n1.a"), new FakeTimeProvider());
        await using var set = new FenceDeviceSet(new FenceAgentRegistry([pdu]), new SecretSource("/"));
        set.Apply([new FenceDevice("pdu", "test", [], new Dictionary<string, string>()) { TargetsListedByDevice = true }]);
        var prober = new PathProber(set, new ProberOptions { Deadline = TimeSpan.FromHours(1) }, clock);
        await prober.RefreshListsAsync(cancellation);
        var hung = new TaskCompletionSource<FenceTargetList>();
        var refused = new FenceTargetList([], FenceFailure.Authentication, "refused");
        pdu.Answer = hangs ? hung.Task : Task.FromResult(refused);
        clock.Advance(TimeSpan.FromMinutes(1));

        for (int attempt = 0; attempt < 2; attempt++)
        {
            var required = prober.RequireListAsync("pdu", "n1", TimeSpan.FromHours(1), cancellation);
            clock.Advance(TimeSpan.FromSeconds(hangs ? 1 : 0));
            Assert.Null(await Eventually.Ends(required, "the list at hand"));
            await Eventually.Holds(() => pdu.Lists > 1, "the renewal to begin");
        }

        Assert.Equal(2, pdu.Lists);
        hung.SetResult(refused);
    }

    private sealed class Pdu(string listed) : IFenceAgentFactory, IFenceAgent
    {
        public List<string> Calls { get; } = [];

        public Task<FenceTargetList>? Answer { get; set; }

        public int Lists { get; private set; }

        public string AgentType => "test";

        public IReadOnlyList<FenceParameter> Parameters => [];

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => this;

        public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
        {
            Calls.Add(string.Join(' ', request.Plugs));
            return Task.FromResult(
                request.Action == FenceAction.Off ? FenceResult.ObservedOff("off") : FenceResult.Done(PowerState.On, "on"));
        }

        public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation)
        {
            Lists++;
            return Answer ?? Task.FromResult(new FenceTargetList(
                [.. listed.Split(' ').Select(plug => new FenceTarget(plug, "", PowerState.On))], FenceFailure.None, ""));
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
