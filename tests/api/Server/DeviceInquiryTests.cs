using System.Collections.Concurrent;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>How the fence engine asks devices about a silent node.</summary>
public sealed class DeviceInquiryTests
{
    private static readonly TimeSpan s_plenty = TimeSpan.FromMinutes(5);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(FenceAgentKind.Power, AlreadyOff.Trust, "", DeviceReading.Off, 2)]
    [InlineData(FenceAgentKind.Power, AlreadyOff.Trust, "b", DeviceReading.On, 2)]
    [InlineData(FenceAgentKind.Power, AlreadyOff.Wait, "", DeviceReading.Ambiguous, 0)]
    [InlineData(FenceAgentKind.Power, AlreadyOff.Confirm, "", DeviceReading.Ambiguous, 0)]
    [InlineData(FenceAgentKind.Power, AlreadyOff.Cycle, "", DeviceReading.Ambiguous, 0)]
    [InlineData(FenceAgentKind.Fabric, AlreadyOff.Trust, "", DeviceReading.NotPower, 0)]
    [InlineData(FenceAgentKind.SelfFencing, AlreadyOff.Trust, "", DeviceReading.NotPower, 0)]
    [InlineData(FenceAgentKind.Human, AlreadyOff.Trust, "", DeviceReading.Unknown, 0)]
    public async Task Only_a_trusted_power_device_is_read_and_nothing_is_switched(
        FenceAgentKind kind, AlreadyOff rule, string plugOn, DeviceReading expected, int readings)
    {
        await using var plugIn = new PlugIn(About(kind) with { AlreadyOff = rule }, (request, _) =>
            Task.FromResult(FenceResult.Done(request.Plugs[0] == plugOn ? PowerState.On : PowerState.Off, "")));
        await using FenceEngine engine = plugIn.Engine();

        Assert.Equal(expected, await AskAsync(engine));
        Assert.Equal(Enumerable.Repeat(FenceAction.Status, readings), plugIn.Actions);
    }

    [Theory]
    [InlineData(FenceFailure.Authentication, 1)]
    [InlineData(FenceFailure.WrongTarget, 1)]
    [InlineData(FenceFailure.Unreachable, 2)]
    public async Task A_failure_is_no_answer_and_a_refusal_is_not_repeated(FenceFailure failure, int calls)
    {
        await using var plugIn = new PlugIn(
            About(FenceAgentKind.Power), (_, _) => Task.FromResult(FenceResult.Failed(failure, "", PowerState.Off)));
        await using FenceEngine engine = plugIn.Engine();

        Assert.Equal((DeviceReading.Unknown, DeviceReading.Unknown), (await AskAsync(engine), await AskAsync(engine)));
        Assert.Equal(calls, plugIn.Actions.Count);
    }

    [Theory]
    [InlineData(FenceAgentKind.Power, "n3", DeviceReading.Off)]
    [InlineData(FenceAgentKind.SelfFencing, "n2", DeviceReading.Unknown)]
    public async Task A_slow_question_yields_its_device_or_port_to_an_attempt(
        FenceAgentKind kind, string fenced, DeviceReading afterwards)
    {
        var begun = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var plugIn = new PlugIn(About(kind) with { IsPassive = kind != FenceAgentKind.Power }, async (_, token) =>
        {
            await Task.Delay(begun.TrySetResult(token) ? s_plenty : TimeSpan.Zero, token);
            return FenceResult.ObservedOff("");
        });
        await using FenceEngine engine = plugIn.Engine();
        await engine.FileDevices.DescribeAsync(fenced, Token);
        Task<DeviceReading> question = AskAsync(engine);
        CancellationToken ofQuestion = await Eventually.Ends(begun.Task, "the question to begin");

        (FenceResult off, _) =
            await Eventually.Ends(engine.ExecuteAsync(new(fenced, 1, FenceAction.Off, s_plenty), null, Token), "the attempt");

        Assert.Equal(afterwards, await Eventually.Ends(question, "the question"));
        Assert.True(off.Succeeded && ofQuestion.IsCancellationRequested);
    }

    private static FenceAgentDescription About(FenceAgentKind kind) =>
        new("test", "", kind, [], []) { AlreadyOff = AlreadyOff.Trust };

    private static async Task<DeviceReading> AskAsync(FenceEngine engine) =>
        Assert.Single(await engine.AskAsync(new PowerQuestion(1, "n3", 1, [], s_plenty), Token)).Reading;

    private sealed class PlugIn(FenceAgentDescription about, Func<FenceRequest, CancellationToken, Task<FenceResult>> act)
        : IFenceAgentFactory, IFenceAgent
    {
        public ConcurrentQueue<FenceAction> Actions { get; } = [];

        public string AgentType => "test";

        public IReadOnlyList<FenceParameter> Parameters => [];

        /// <summary>An engine with a device for n2, and one with two plugs for n3.</summary>
        public FenceEngine Engine()
        {
            var registry = new FenceAgentRegistry([this]);
            var secrets = new SecretSource("/");
            var n2 = new FenceDevice("n2", "test", ["n2"], new Dictionary<string, string>());
            var plugs = new Dictionary<string, IReadOnlyList<string>> { ["n3"] = ["a", "b"] };
            FenceDevice n3 = n2 with { Name = "n3", Targets = ["n3"], Plugs = plugs };
            return new FenceEngine(registry, secrets, FenceDeviceSet.Create([n2, n3], registry, secrets));
        }

        public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) =>
            Task.FromResult(about);

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => this;

        public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
        {
            Actions.Enqueue(request.Action);
            return act(request, cancellation);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
