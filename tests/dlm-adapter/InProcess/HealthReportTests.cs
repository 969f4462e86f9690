using System.Collections.Concurrent;
using System.Net;
using System.Reflection;
using Cluster.Client;
using Cluster.Locks.Contract;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>What a running member reports to its daemon. Reports come once a second of real time.</summary>
[Tier(Tier.Full)]
public sealed class HealthReportTests
{
    private readonly ScriptedCluster _cluster = new();
    private readonly ConcurrentQueue<MemberReport> _reports = new();
    private Action? _onLeaseRead;
    private Task _quorum = Task.CompletedTask;

    [Sample]
    [Fact]
    public async Task A_member_whose_link_is_dead_is_reported_though_no_lock_is_asked_for()
    {
        await using TestMember other = await TestMember.JoinAsync(_cluster, "n1");
        await using LockSpace space = await JoinAsync(_cluster.AddNode("n2"));
        await Eventually.Holds(() => _cluster.IsReady("s", 2), "both members ready");
        await other.DieAsync();

        MemberReport named = await Eventually.Gives(
            () => Task.FromResult(_reports.FirstOrDefault(report => report.Unreachable.Count > 0)), "a report of the dead link");
        Assert.Equal([other.Space.Member], named.Unreachable);
        Assert.Empty(named.Awaited);
    }

    [Fact]
    public async Task Reports_go_on_after_the_end_while_a_user_keeps_its_lock_and_while_the_leave_waits()
    {
        ScriptedNode node = _cluster.AddNode("n1");
        LockSpace space = await JoinAsync(node);
        HeldLock held = await space.LockAsync("r", LockMode.EX);
        node.Lease.End();
        await Eventually.Holds(() => held.Lost.IsCancellationRequested, "the end of the space");
        await MoreReportsAsync(2, "after the end");

        TaskCompletionSource quorum = new();
        _quorum = quorum.Task;
        Task leaving = space.DisposeAsync().AsTask();
        await MoreReportsAsync(2, "during the leave");
        quorum.SetResult();
        await Eventually.Ends(leaving, "the leave");
        Assert.All(_reports, report => Assert.Empty(report.Unreachable.Concat(report.Awaited)));
    }

    [Fact]
    public async Task A_member_whose_gate_is_stuck_reports_nothing_until_it_is_free()
    {
        await using LockSpace space = await JoinAsync(_cluster.AddNode("n1"));
        await MoreReportsAsync(1, "at first");

        // A user's request reads the lease under the gate. One report may have passed the gate just before.
        int during = int.MaxValue;
        int user = Environment.CurrentManagedThreadId;
        _onLeaseRead = () =>
        {
            if (Environment.CurrentManagedThreadId == user)
            {
                _onLeaseRead = null;
                int before = _reports.Count;
                Thread.Sleep(TimeSpan.FromSeconds(3));
                during = _reports.Count - before;
            }
        };
        await using HeldLock held = await space.LockAsync("r", LockMode.EX);
        Assert.InRange(during, 0, 1);
        await MoreReportsAsync(1, "once the gate is free");
    }

    private Task MoreReportsAsync(int count, string when)
    {
        int wanted = _reports.Count + count;
        return Eventually.Holds(() => _reports.Count >= wanted, $"{count} reports {when}");
    }

    private Task<LockSpace> JoinAsync(ScriptedNode node)
    {
        IMembershipClient client = Interceptor.Around<IMembershipClient>(_cluster.Connect(node), (name, _, call) => name switch
        {
            nameof(IMembershipClient.JoinGroupAsync) => WatchAsync((Task<IGroupMembership>)call()!),
            "get_Lease" => Interceptor.Around((ILease)call()!, (_, _, read) =>
            {
                _onLeaseRead?.Invoke();
                return read();
            }),
            _ => call(),
        });
        return LockManager.JoinAsync(client, new() { Name = "s", ListenAddress = new IPEndPoint(IPAddress.Loopback, 0) });
    }

    private async Task<IGroupMembership> WatchAsync(Task<IGroupMembership> joining)
    {
        IGroupMembership group = await joining;
        return Interceptor.Around(group, (name, arguments, call) =>
        {
            if (arguments is [MemberReport report])
            {
                _reports.Enqueue(report);
            }

            return name == nameof(IAsyncDisposable.DisposeAsync) ? new ValueTask(LeaveAsync(group)) : call();
        });
    }

    private async Task LeaveAsync(IGroupMembership group)
    {
        await _quorum;
        await group.DisposeAsync();
    }

    /// <summary>Stands between the lock manager and a fake, and sees each call by its name and arguments.</summary>
    public class Interceptor : DispatchProxy
    {
        private object _inner = null!;
        private Func<string, object?[]?, Func<object?>, object?> _intercept = null!;

        public static T Around<T>(T inner, Func<string, object?[]?, Func<object?>, object?> intercept)
            where T : class
        {
            T proxy = Create<T, Interceptor>();
            var self = (Interceptor)(object)proxy;
            (self._inner, self._intercept) = (inner, intercept);
            return proxy;
        }

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _intercept(
            targetMethod!.Name, args, () => targetMethod.Invoke(_inner, BindingFlags.DoNotWrapExceptions, null, args, null));
    }
}
