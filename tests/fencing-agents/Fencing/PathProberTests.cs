namespace Cluster.Fencing.Tests;

public sealed class PathProberTests : IAsyncDisposable
{
    private const string UuidOfN1 = "4c4c4544-0034-5910-8051-b4c04f384e31";
    private const string UuidOfN2 = "4c4c4544-0034-5910-8051-b4c04f384e32";
    private static readonly TimeSpan Plenty = TimeSpan.FromSeconds(20);
    private static readonly FenceNode[] s_nodes =
    [
        new("n1") { Identities = [UuidOfN1, "SER-1111"] },
        new("n2") { Identities = [UuidOfN2, "SER-2222"] },
        new("n3"),
    ];

    private readonly Dictionary<string, ProbedAgent> _agents = [];
    private readonly FenceDeviceSet _set;
    private readonly PathProber _prober;

    public PathProberTests()
    {
        _set = new FenceDeviceSet(new FenceAgentRegistry([new ProbedFactory(_agents)]), new SecretSource("/"));
        _prober = new PathProber(
            _set,
            new ProberOptions { FirstWithin = TimeSpan.FromMilliseconds(5), BetweenProbesOfAllMembers = TimeSpan.FromMilliseconds(1), RecheckAfter = TimeSpan.FromMilliseconds(5) },
            TimeProvider.System);
    }

    public ValueTask DisposeAsync() => _set.DisposeAsync();

    [Fact]
    public async Task Two_exchanged_addresses_are_found_before_any_fence()
    {
        Add("bmc-1", "n1").Probe = (_, _) => Task.FromResult(Good() with { SeenIdentity = UuidOfN2.ToUpperInvariant() });
        Add("bmc-2", "n2").Probe = (_, _) => Task.FromResult(Good() with { SeenIdentity = UuidOfN1.Replace("-", "", StringComparison.Ordinal) });
        Know();
        var one = await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        var two = await _prober.ProbeAsync("bmc-2", "n2", CancellationToken.None);
        Assert.Equal((false, FenceFailure.WrongTarget, false, FenceFailure.WrongTarget), (one!.IsSound, one.Probe.Failure, two!.IsSound, two.Probe.Failure));
        Assert.Contains("belongs to n2", one.Probe.Detail, StringComparison.Ordinal);
        Assert.Contains("Exchange the addresses", one.Probe.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(null, null, 10)]
    [InlineData(3, 60, 3)]
    [InlineData(60, null, 60)]
    [InlineData(null, 45, 45)]
    [InlineData(null, 5, 10)]
    public async Task A_probe_gets_the_time_that_the_operator_has_given_the_device(int? status, int? off, int seconds)
    {
        TimeSpan given = default;
        Add("bmc-1", "n1").Probe = (request, _) =>
        {
            given = request.Deadline;
            return Task.FromResult(Good());
        };
        _set.Apply([Device("bmc-1", "n1") with { Version = 2, StatusTimeout = Span(status), OffTimeout = Span(off) }]);
        Know();

        await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);

        Assert.Equal(Span(seconds), given);

        static TimeSpan? Span(int? seconds) => seconds is { } known ? TimeSpan.FromSeconds(known) : null;
    }

    [Fact]
    public async Task The_device_of_the_target_itself_is_recognised_in_any_spelling()
    {
        // The same UUID with its first three fields byte-swapped, as firmware likes to have it.
        Add("bmc-1", "n1").Probe = (request, _) =>
        {
            Assert.Equal(s_nodes[0].Identities, request.KnownIdentities);
            return Task.FromResult(Good() with { SeenIdentity = "44454c4c-3400-1059-8051-b4c04f384e31, serial SER-1111" });
        };
        Know();
        var finding = await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        Assert.Equal((true, ProbeVerdict.Good), (finding!.IsSound, finding.Probe.Identity));
    }

    [Fact]
    public async Task An_identity_that_belongs_to_nobody_known_is_no_proof_of_anything()
    {
        Add("bmc-3", "n3").Probe = (_, _) => Task.FromResult(Good() with { SeenIdentity = "11111111-2222-4333-8444-555555555555" });
        Know();
        var finding = await _prober.ProbeAsync("bmc-3", "n3", CancellationToken.None);
        Assert.Equal((true, ProbeVerdict.Unknown), (finding!.IsSound, finding.Probe.Identity));
    }

    [Fact]
    public async Task A_device_is_judged_again_when_the_nodes_report_their_identities()
    {
        const string Uuid = "91b7d40e-26c5-4e83-b1f9-58a3c6d0aa02";
        Add("bmc-1", "n1").Probe = (_, _) => Task.FromResult(Good() with { SeenIdentity = Uuid });
        _prober.Know("n3", [new FenceNode("n1"), new FenceNode("n2")], members: 3);
        Assert.True((await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None))!.IsSound);

        _prober.Know("n3", [new FenceNode("n1"), new FenceNode("n2") { Identities = [Uuid] }], members: 3);

        Assert.True(_prober.FindingOf("bmc-1", "n1") is { IsSound: false, Probe.Failure: FenceFailure.WrongTarget });
    }

    [Fact]
    public async Task A_failed_probe_counts_at_once()
    {
        var agent = Add("bmc-1", "n1");
        Know();
        Assert.True((await ProbeAsync()).IsSound);
        agent.Probe = (_, _) => Task.FromResult(Failed(FenceFailure.Unreachable));
        Assert.False((await ProbeAsync()).IsSound);
        agent.Probe = (_, _) => Task.FromResult(Good());
        Assert.True((await ProbeAsync()).IsSound);
        agent.Probe = (_, _) => Task.FromResult(Failed(FenceFailure.Authentication));
        Assert.False((await ProbeAsync()).IsSound);

        async Task<PathFinding> ProbeAsync() => (await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None))!;
    }

    [Fact]
    public async Task A_path_whose_first_answer_does_not_come_counts_as_broken()
    {
        Add("bmc-1", "n1").Probe = (_, _) => Task.FromResult(Failed(FenceFailure.Unreachable));
        Know();
        Assert.False((await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None))!.IsSound);
    }

    [Fact]
    public async Task An_action_ends_the_probe_under_way_and_none_begins_while_it_is_there()
    {
        var agent = Add("bmc-1", "n1");
        var probing = new TaskCompletionSource();
        var ended = new TaskCompletionSource();
        agent.Probe = async (_, cancellation) =>
        {
            probing.SetResult();
            await Task.Delay(Timeout.Infinite, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ended.SetResult();
            cancellation.ThrowIfCancellationRequested();
            return Good();
        };
        var release = new TaskCompletionSource<FenceResult>();
        agent.Act = (_, _) =>
        {
            Assert.True(ended.Task.IsCompleted, "the probe was still there");
            return release.Task;
        };
        Know();
        var probe = _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        await probing.Task.WaitAsync(Plenty);
        var acting = new FenceExecutor(_set).ExecuteAsync("n1", 1, FenceAction.Off, Plenty, CancellationToken.None);
        Assert.Null(await probe.WaitAsync(Plenty));
        Assert.Null(await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None));
        release.SetResult(FenceResult.ObservedOff("off"));
        Assert.True((await acting).Succeeded);
    }

    [Fact]
    public async Task An_operators_probe_and_list_wait_for_the_probe_under_way()
    {
        var agent = Add("bmc-1", "n1");
        var release = new TaskCompletionSource<FenceProbe>();
        agent.Probe = (_, _) => release.Task;
        Know();
        var first = _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        await Eventually.Holds(() => agent.Probes == 1, "the probe to begin");
        var second = _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        var list = _prober.ListAsync("bmc-1", CancellationToken.None);
        Assert.Null(await _prober.ProbeAsync("bmc-1", "n1", waits: false, CancellationToken.None));

        release.SetResult(Good());
        Assert.All(await Task.WhenAll(first, second).WaitAsync(Plenty), finding => Assert.True(finding?.IsSound));
        Assert.NotNull(await list.WaitAsync(Plenty));
        Assert.Equal(2, agent.Probes);
    }

    [Fact]
    public async Task A_probe_that_obeys_nobody_is_in_no_actions_way()
    {
        var agent = Add("bmc-1", "n1");
        var release = new TaskCompletionSource<FenceProbe>();
        agent.Probe = (_, _) => release.Task;
        agent.Act = (_, _) => Task.FromResult(FenceResult.ObservedOff("off"));
        Know();
        var probe = _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        await Eventually.Holds(() => agent.Probes == 1, "the probe to begin");
        Assert.True((await new FenceExecutor(_set).ExecuteAsync("n1", 1, FenceAction.Off, Plenty, CancellationToken.None)).Succeeded);
        Assert.Null(await probe.WaitAsync(Plenty));
        var next = await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        Assert.Equal((1, FenceFailure.TimedOut), (agent.Probes, next!.Probe.Failure));
        release.SetResult(Good());
    }

    [Fact]
    public async Task A_plug_in_that_throws_breaks_its_path_and_nothing_else_and_tells_no_secret()
    {
        Add("bmc-1", "n1").Probe = (_, _) => throw new InvalidOperationException("password=s3cret");
        Know();
        var finding = await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        Assert.Equal((false, FenceFailure.Device), (finding!.IsSound, finding.Probe.Failure));
        Assert.DoesNotContain("s3cret", finding.Probe.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_path_is_probed_again_and_again_but_not_the_ones_to_this_node_itself()
    {
        var first = Add("bmc-1", "n1", "n2");
        var second = Add("bmc-3", "n3");
        var changes = 0;
        _prober.Changed += _ => Interlocked.Increment(ref changes);
        Know(every: TimeSpan.FromMilliseconds(5));
        using var stop = new CancellationTokenSource();
        var running = _prober.RunAsync(stop.Token);
        await Eventually.Holds(() => first.Probes >= 6, "the first device's paths to be probed three times each");
        await stop.CancelAsync();
        await running;
        Assert.Equal(["n1", "n2"], _prober.Findings.Select(finding => finding.Path.Target));
        Assert.Equal((2, 0, 1), (changes, second.Probes, first.MostAtOnce));
    }

    [Fact]
    public async Task What_was_known_of_a_device_before_it_was_changed_is_forgotten()
    {
        Add("bmc-1", "n1");
        Know();
        await _prober.ProbeAsync("bmc-1", "n1", CancellationToken.None);
        Assert.Single(_prober.Findings);
        _set.Apply([Device("bmc-1", "n1") with { Version = 2 }]);
        Know();
        Assert.Empty(_prober.Findings);
    }

    [Fact]
    public async Task A_device_may_say_itself_which_targets_it_has_and_what_they_are_called_there()
    {
        IReadOnlyList<string> plugs = [];
        var agent = Add("pdu");
        agent.List = new FenceTargetList([new FenceTarget("7", "n1.example.org", PowerState.On), new FenceTarget("8", "n2", PowerState.On)], FenceFailure.None, "");
        agent.Probe = (request, _) =>
        {
            plugs = request.Plugs;
            return Task.FromResult(Good());
        };
        _set.Apply([Device("pdu") with { TargetsListedByDevice = true }]);
        await _prober.RefreshListsAsync(CancellationToken.None);
        Know(every: TimeSpan.FromMilliseconds(5));
        using var stop = new CancellationTokenSource();
        var running = _prober.RunAsync(stop.Token);
        await Eventually.Holds(() => _prober.Findings.Count == 2, "both listed nodes to be probed");
        await stop.CancelAsync();
        await running;
        await _prober.ProbeAsync("pdu", "n1", CancellationToken.None);
        Assert.Equal(["7"], plugs);
    }

    [Fact]
    public async Task A_probe_is_told_what_is_known_of_a_target_that_stops_itself_and_how_long_an_attempt_may_take()
    {
        ProbeRequest? asked = null;
        Add("watchdog", "n1").Probe = (request, _) =>
        {
            asked = request;
            return Task.FromResult(Good());
        };
        SelfFencing guard = new(7, TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(1), 1.1);
        _prober.Know("n3", [s_nodes[0] with { SelfFencing = guard }], 3, granted: (device, target) => TimeSpan.FromSeconds(device == "watchdog" && target == "n1" ? 33 : 1));
        await _prober.ProbeAsync("watchdog", "n1", CancellationToken.None);
        Assert.Equal((guard, TimeSpan.FromSeconds(33)), (asked!.SelfFencing, asked.OffWithin));

        Know();
        await _prober.ProbeAsync("watchdog", "n1", CancellationToken.None);
        Assert.Equal(((SelfFencing?)null, (TimeSpan?)null), (asked.SelfFencing, asked.OffWithin));
    }

    [Fact]
    public async Task A_target_that_lives_anew_is_looked_at_soon()
    {
        var agent = Add("watchdog", "n1");
        _prober.Know("n3", [Alive(7)], 3, every: TimeSpan.FromHours(1));
        using var stop = new CancellationTokenSource();
        var running = _prober.RunAsync(stop.Token);
        await Eventually.Holds(() => agent.Probes == 1, "the first probe");
        await Eventually.Holds(() => _prober.FindingOf("watchdog", "n1") is not null, "its finding");
        _prober.Know("n3", [Alive(7)], 3, every: TimeSpan.FromHours(1));
        await Task.Delay(50);
        Assert.Equal(1, agent.Probes);

        _prober.Know("n3", [Alive(8)], 3, every: TimeSpan.FromHours(1));
        await Eventually.Holds(() => agent.Probes == 2, "a probe of the new life, an hour early");
        await stop.CancelAsync();
        await running;

        static FenceNode Alive(ulong life) => new("n1") { SelfFencing = new SelfFencing(life, TimeSpan.Zero, TimeSpan.FromSeconds(1), 1.1) };
    }

    [Theory]
    [InlineData("Default string", "Default string")]
    [InlineData("00000000-0000-0000-0000-000000000000", "00000000-0000-0000-0000-000000000000")]
    [InlineData("123", "123")]
    [InlineData("To Be Filled By O.E.M.", "to be filled by o.e.m.")]
    public void Filler_words_of_firmware_name_no_machine(string one, string other) => Assert.False(MachineIdentity.AreSame(one, other));

    private void Know(TimeSpan? every = null) => _prober.Know("n3", s_nodes, 3, every);

    private ProbedAgent Add(string device, params string[] targets)
    {
        _agents[device] = new ProbedAgent();
        _set.Apply([.. _set.Devices, Device(device, targets)]);
        return _agents[device];
    }

    private static FenceDevice Device(string name, params string[] targets) => new(name, "probed", targets, new Dictionary<string, string>()) { Version = 1 };

    private static FenceProbe Good() => FenceProbe.From(FenceResult.Done(PowerState.On, "on"));

    private static FenceProbe Failed(FenceFailure failure) => FenceProbe.From(FenceResult.Failed(failure, "no"));

    private sealed class ProbedFactory(Dictionary<string, ProbedAgent> agents) : IFenceAgentFactory
    {
        public string AgentType => "probed";

        public IReadOnlyList<FenceParameter> Parameters => [];

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => agents[device.Name];
    }

    private sealed class ProbedAgent : IFenceAgent
    {
        private int _probes;
        private int _inside;

        public Func<ProbeRequest, CancellationToken, Task<FenceProbe>> Probe { get; set; } = (_, _) => Task.FromResult(Good());

        public Func<FenceRequest, CancellationToken, Task<FenceResult>> Act { get; set; } = (_, _) => Task.FromResult(FenceResult.ObservedOff("off"));

        public FenceTargetList List { get; set; } = FenceTargetList.Unsupported;

        public int Probes => Volatile.Read(ref _probes);

        public int MostAtOnce { get; private set; }

        public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) => Act(request, cancellation);

        public async Task<FenceProbe> ProbeAsync(ProbeRequest request, CancellationToken cancellation)
        {
            Interlocked.Increment(ref _probes);
            MostAtOnce = Math.Max(MostAtOnce, Interlocked.Increment(ref _inside));
            try
            {
                return await Probe(request, cancellation);
            }
            finally
            {
                Interlocked.Decrement(ref _inside);
            }
        }

        public Task<FenceTargetList> ListAsync(TimeSpan deadline, CancellationToken cancellation) => Task.FromResult(List);

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
