namespace Cluster.Fencing.Tests;

/// <summary>Devices that change while they are used, and what a device says of its actions.</summary>
public sealed class LiveDevicesTests : IAsyncDisposable
{
    private static readonly TimeSpan Plenty = TimeSpan.FromSeconds(20);
    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, ScriptedAgent> _agents = [];
    private readonly FenceDeviceSet _set;

    public LiveDevicesTests() => _set = new FenceDeviceSet(new FenceAgentRegistry([new ScriptedFactory(_agents)]), new SecretSource(_folder.Path));

    public async ValueTask DisposeAsync()
    {
        await _set.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_device_that_was_replaced_ends_its_work_before_its_agent_goes_and_the_new_one_waits_for_it()
    {
        var release = new TaskCompletionSource<FenceResult>();
        var former = Agent("a", (_, _) => release.Task);
        _set.Apply([Device("a", version: 1)]);
        var first = OffAsync("a");
        await Eventually.Holds(() => former.Calls == 1, "the first action at the former device");

        var newer = Agent("a", (_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        _set.Apply([Device("a", version: 2)]);
        var second = OffAsync("a");
        await Task.Delay(50);
        Assert.Equal((0, false), (newer.Calls, former.Disposed));

        release.SetResult(FenceResult.ObservedOff("off"));
        Assert.True((await first).Succeeded);
        Assert.True((await second).Succeeded);
        await Eventually.Holds(() => former.Disposed, "the former agent to be disposed of");
        Assert.False(newer.Disposed);
    }

    [Fact]
    public async Task A_device_that_stayed_as_it_was_keeps_its_agent()
    {
        var agent = Agent("a", (_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        _set.Apply([Device("a", version: 1)]);
        Agent("b", (_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        _set.Apply([Device("a", version: 1), Device("b", version: 5)]);
        Assert.True((await OffAsync("a")).Succeeded);
        Assert.Equal((1, false), (agent.Calls, agent.Disposed));
        _set.Apply([]);
        await Eventually.Holds(() => agent.Disposed, "the agent of the removed device to be disposed of");
        var gone = await OffAsync("a");
        Assert.Equal(FenceFailure.Configuration, gone.Failure);
        Assert.Contains("'a'", gone.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_device_that_cannot_be_used_says_why_and_leaves_the_others_alone_until_it_can()
    {
        Agent("a", (_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        Agent("b", (_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        var lost = Device("b", version: 1) with { Parameters = new Dictionary<string, string> { ["address"] = "x", ["password"] = "file:pw" } };
        _set.Apply([Device("a", version: 1), lost]);
        Assert.True((await OffAsync("a")).Succeeded);
        Assert.Contains("file:pw", _set.TroubleOf("b"), StringComparison.Ordinal);
        var result = await OffAsync("b");
        Assert.Equal(FenceFailure.Configuration, result.Failure);
        Assert.Contains("Fence device 'b'", result.Detail, StringComparison.Ordinal);

        _folder.Secret("pw", "s3cret");
        Assert.True((await OffAsync("b")).Succeeded);
        Assert.Null(_set.TroubleOf("b"));
    }

    [Fact]
    public async Task All_devices_of_a_level_must_be_there_before_any_switches()
    {
        var agent = Agent("a", (_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        _set.Apply([Device("a", version: 1)]);
        var result = await OffAsync("a", "b");
        Assert.Equal(FenceFailure.Configuration, result.Failure);
        Assert.Contains("'b'", result.Detail, StringComparison.Ordinal);
        Assert.Equal(0, agent.Calls);
    }

    [Fact]
    public async Task A_disabled_device_fails_its_level_with_the_reason()
    {
        var agent = Agent("a", (_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        _set.Apply([Device("a", version: 1) with { Disabled = true }]);
        Assert.Contains("disabled", (await OffAsync("a")).Detail, StringComparison.Ordinal);
        Assert.Empty(_set.Levels("n1"));
        Assert.Equal(0, agent.Calls);
    }

    [Fact]
    public async Task A_try_that_may_help_is_repeated_within_the_deadline_and_one_that_cannot_is_not()
    {
        var calls = 0;
        Agent("a", (_, _) => Task.FromResult(++calls < 3 ? FenceResult.Failed(FenceFailure.Unreachable, "no answer") : FenceResult.ObservedOff("off")));
        Agent("b", (_, _) => Task.FromResult(FenceResult.Failed(FenceFailure.Authentication, "wrong password")));
        _set.Apply([Device("a", version: 1) with { Tries = 3 }, Device("b", version: 1) with { Tries = 3 }]);
        var result = await OffAsync("a");
        Assert.True(result.Succeeded);
        Assert.Contains("try 3 of 3", result.Detail, StringComparison.Ordinal);
        Assert.Equal(FenceFailure.Authentication, (await OffAsync("b")).Failure);
        Assert.Equal(1, _agents["b"].Calls);
    }

    [Fact]
    public async Task Each_action_has_its_own_time_and_each_try_its_share()
    {
        var told = new List<TimeSpan>();
        Agent("a", (request, _) =>
        {
            told.Add(request.Deadline);
            return Task.FromResult(FenceResult.Failed(FenceFailure.Unreachable, "no answer"));
        });
        _set.Apply([Device("a", version: 1) with { Tries = 2, OffTimeout = TimeSpan.FromMinutes(8) }]);
        await new FenceExecutor(_set).ExecuteAsync(
            new FenceAttempt("n1", 1, FenceAction.Off, TimeSpan.FromMinutes(20)) { Devices = ["a"] }, CancellationToken.None);
        Assert.InRange(told[0], TimeSpan.FromMinutes(3), TimeSpan.FromMinutes(4));
        Assert.InRange(told[1], TimeSpan.FromMinutes(6), TimeSpan.FromMinutes(8));
    }

    [Fact]
    public async Task As_many_actions_at_once_as_the_device_can()
    {
        var agent = Agent("a", async (_, cancellation) =>
        {
            await Task.Delay(20, cancellation);
            return FenceResult.ObservedOff("off");
        });
        _set.Apply([Device("a", version: 1) with { Concurrency = 3 }]);
        await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => OffAsync("a")));
        Assert.InRange(agent.MostAtOnce, 2, 3);
    }

    [Fact]
    public async Task The_target_is_called_at_the_device_as_its_map_says()
    {
        IReadOnlyList<string> plugs = [];
        Agent("a", (request, _) =>
        {
            plugs = request.Plugs;
            return Task.FromResult(FenceResult.ObservedOff("off"));
        });
        _set.Apply([Device("a", version: 1) with { Plugs = new Dictionary<string, IReadOnlyList<string>> { ["n1"] = ["3", "4"] } }]);
        await OffAsync("a");
        Assert.Equal(["3", "4"], plugs);
    }

    private Task<FenceResult> OffAsync(params string[] devices) => new FenceExecutor(_set).ExecuteAsync(
        new FenceAttempt("n1", 1, FenceAction.Off, Plenty) { Devices = devices }, CancellationToken.None);

    private ScriptedAgent Agent(string name, Func<FenceRequest, CancellationToken, Task<FenceResult>> act) => _agents[name] = new ScriptedAgent(act);

    private static FenceDevice Device(string name, ulong version) =>
        new(name, "test", ["n1"], new Dictionary<string, string> { ["address"] = "here" }) { Version = version };
}
