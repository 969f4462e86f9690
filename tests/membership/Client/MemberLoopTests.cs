using System.Collections.Concurrent;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Client.Tests;

/// <summary>The loop keeps each duty for a member whose steps last until the test ends them.</summary>
public sealed class MemberLoopTests : IMember, IAsyncDisposable
{
    private const ulong Self = 101;

    private readonly FakeDaemon _daemon = new() { Decide = _ => new CommandOutcome(OutcomeCode.Accepted, 1, Self, "") };
    private readonly ConcurrentQueue<string> _calls = new();
    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource<TimeSpan> _step = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly MembershipClient _client;
    private CancellationToken _ended;

    public MemberLoopTests()
    {
        _daemon.State.Nodes.Add(new Protocol.Node { Id = 2, Name = "n2", State = 1 });
        _client = MembershipClient.Start(_daemon.SocketPath);
    }

    private bool HasLeft => _daemon.Commands.Any(command => command.GroupLeave is not null);

    [Fact]
    public async Task A_generation_is_acknowledged_only_after_the_step_and_skipped_ones_pass_their_departures_on()
    {
        await WorkingAsync();
        Start(2, departed: 90);
        Start(3, departed: 91);
        await SeenAsync();
        await TickAsync();
        Assert.False(IsAcknowledged(2) || IsAcknowledged(3) || _ended.IsCancellationRequested);

        _step.SetResult(Timeout.InfiniteTimeSpan);

        await Eventually.Holds(() => IsAcknowledged(3), "the acknowledgement");
        Assert.Equal("recover 3 for 90 91 as primary", _calls.Last());
    }

    [Fact]
    public async Task Nothing_is_called_without_the_lease()
    {
        await JoinAsync(TimeSpan.Zero);
        Start(1);
        await SeenAsync();
        await TickAsync();
        Assert.Empty(_calls);

        _daemon.Grant(7, TimeSpan.FromMinutes(10));
        await AdvanceUntilAsync(() => IsAcknowledged(1), "the acknowledgement");
    }

    [Fact]
    public async Task A_step_that_takes_too_long_stops_the_reports_until_it_ends()
    {
        await WorkingAsync();
        _time.Advance(TimeSpan.FromSeconds(11));
        await ReportsArrivedAsync();
        int reports = _daemon.Reports.Count;
        _time.Advance(TimeSpan.FromSeconds(1));
        await ReportsArrivedAsync();
        Assert.Equal(reports, _daemon.Reports.Count);

        _step.SetResult(Timeout.InfiniteTimeSpan);
        await TickAsync();
    }

    [Fact]
    public async Task A_drain_lets_the_step_finish_and_no_join_is_tried_while_it_lasts()
    {
        Task<string> running = await WorkingAsync();
        Drain(true);
        await SeenAsync();
        await TickAsync();
        Assert.False(HasLeft || _ended.IsCancellationRequested);

        _step.SetResult(Timeout.InfiniteTimeSpan);
        Assert.Equal("its node is being drained", await Eventually.Ends(running, "the end"));
        Assert.True(HasLeft);

        _daemon.Commands.Clear();
        _ = Run();
        await ReportsArrivedAsync();
        Assert.Empty(_daemon.Commands);
        Drain(false);
        await Eventually.Holds(() => _daemon.Commands.Any(command => command.GroupJoin is not null), "the join");
    }

    [Fact]
    public async Task An_expelled_member_is_told_to_stop_and_leaves_only_when_it_has()
    {
        Task<string> running = await WorkingAsync();
        _daemon.Emit(new ClusterEvent { GroupStop = new() { Group = "g", Reason = "expelled", Departed = { Self } } });
        await Eventually.Holds(() => _ended.IsCancellationRequested, "the signal");
        await TickAsync();
        Assert.False(HasLeft);

        _step.SetCanceled(_ended);

        Assert.Equal("expelled", await Eventually.Ends(running, "the end"));
        Assert.True(HasLeft);
    }

    [Fact]
    public async Task A_step_that_throws_leaves_the_group()
    {
        Task<string> running = await WorkingAsync();
        _step.SetException(new IOException("the disk is full"));
        await Assert.ThrowsAsync<IOException>(() => Eventually.Ends(running, "the end"));
        Assert.True(HasLeft);
    }

    Task IMember.RecoverAsync(MemberView view, CancellationToken ended)
    {
        string departed = string.Join(' ', view.Departed.Select(each => each.Id.Value));
        _calls.Enqueue($"recover {view.Generation.Value} for {departed} as {(view.IsPrimary ? "primary" : "standby")}");
        return Task.CompletedTask;
    }

    Task<TimeSpan> IMember.WorkAsync(MemberView view, CancellationToken ended)
    {
        _ended = ended;
        _calls.Enqueue("work");
        return _step.Task;
    }

    public async ValueTask DisposeAsync()
    {
        _step.TrySetResult(Timeout.InfiniteTimeSpan);
        await _client.DisposeAsync();
        await _daemon.DisposeAsync();
    }

    private Task<string> Run() =>
        new MemberLoop(_client, new GroupJoinOptions("g", "none")) { Time = _time, StepTimeout = TimeSpan.FromSeconds(10) }
            .RunAsync(this, CancellationToken.None);

    private async Task<Task<string>> JoinAsync(TimeSpan lease)
    {
        _daemon.Grant(7, lease);
        Task<string> running = Run();
        await Eventually.Holds(() => _daemon.Reports.Count > 1, "the join and the first report");
        return running;
    }

    private async Task<Task<string>> WorkingAsync()
    {
        Task<string> running = await JoinAsync(TimeSpan.FromMinutes(10));
        Start(1);
        await Eventually.Holds(() => IsAcknowledged(1), "the acknowledgement");
        _daemon.Emit(new ClusterEvent { GroupReady = new() { Group = "g", Generation = 1 } });
        await Eventually.Holds(() => _calls.Contains("work"), "a step");
        return running;
    }

    /// <summary>A newer member has the lowest slot.</summary>
    private void Start(ulong generation, ulong departed = 0) => _daemon.Emit(new ClusterEvent
    {
        GroupStart = new GroupStartEvent
        {
            Group = "g",
            Generation = generation,
            Members = { new GroupMemberInfo { Member = 200, Slot = 0 }, new GroupMemberInfo { Member = Self, Slot = 1 } },
            Departed = { departed == 0 ? [] : (GroupMemberInfo[])[new() { Member = departed }] },
        },
    });

    private void Drain(bool isOn) =>
        _daemon.Emit(new ClusterEvent { NodeChanged = new NodeChangedEvent { Node = 2, Name = "n2", Draining = isOn } });

    private bool IsAcknowledged(ulong generation) => _daemon.Commands.Any(command => command.GroupAck?.Generation == generation);

    private Task SeenAsync() => Eventually.Holds(() => _client.Current.Position.Index == _daemon.LastIndex, "the events");

    /// <summary>Gives the loop a chance to act, and waits until the daemon has read all that it has sent.</summary>
    private async Task ReportsArrivedAsync()
    {
        await Task.Delay(100, TestContext.Current.CancellationToken);
        await _client.ListKernelGroupsAsync(TestContext.Current.CancellationToken);
    }

    private async Task TickAsync()
    {
        int reports = _daemon.Reports.Count;
        await AdvanceUntilAsync(() => _daemon.Reports.Count > reports, "a report");
    }

    private Task AdvanceUntilAsync(Func<bool> condition, string what) => Eventually.Holds(
        async () =>
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await ReportsArrivedAsync();
            return condition();
        },
        what);
}
