using System.Diagnostics;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Runtime.Tests;

/// <summary>Which process is ended, and when (L8). The tests count the seconds themselves.</summary>
public sealed class ProcessEnderTests : IDisposable
{
    private static readonly MemberId s_member = new(7);
    private readonly ProcessEnder _ender = new(NullLogger.Instance);

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("sh", ["-c", "trap 'echo asked' TERM; echo ready; while :; do sleep 0.1; done"])
        {
            RedirectStandardOutput = true,
        })!;

    private ProcessIdentity Identity => ProcessIdentity.Of(_process.Id)!.Value;

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    [Theory]
    [InlineData("lockd", 0, LateMember.Expel, 15, 15, true)]
    [InlineData("lockd", 1, LateMember.Expel, 599, 14, false)]
    [InlineData("lockd", 0, LateMember.Expel, 600, 0, true)]
    [InlineData("lockd", 15, LateMember.Fence, 600, 600, false)]
    [InlineData(ServiceNames.SupervisorKind, 0, LateMember.Expel, 15, 15, true)]
    [InlineData("kernel", 0, LateMember.Fence, 15, 15, true)]
    [InlineData("kernel", 0, LateMember.Fence, 34, 0, false)]
    [InlineData("kernel", 0, LateMember.Fence, 35, 0, true)]
    [InlineData("in-process", 0, LateMember.Expel, 600, 600, false)]
    [InlineData("in-process", 20, LateMember.Expel, 599, 19, false)]
    [InlineData("in-process", 20, LateMember.Expel, 20, 20, true)]
    public void A_hung_member_is_due_by_its_kind_and_the_policy(
        string kind, int killAfter, LateMember late, int seconds, int idleSeconds, bool isDue)
    {
        GroupPolicy policy = new() { KillAfter = TimeSpan.FromSeconds(killAfter), LateMember = late };
        Assert.Equal(isDue, new HungMember(default, kind, kind == "kernel", policy).IsDue(seconds, idleSeconds));
    }

    [Fact]
    public void A_longer_deadline_spares_a_busy_controller_but_not_an_idle_one()
    {
        HungMember controller = new(default, "kernel", true, new GroupPolicy { AckDeadline = TimeSpan.FromSeconds(300) });
        Assert.Equal((false, true, true), (controller.IsDue(274, 0), controller.IsDue(275, 0), controller.IsDue(15, 15)));
    }

    [Fact]
    public async Task A_process_is_asked_then_killed_and_named_once()
    {
        Assert.Equal("ready", await Eventually.Ends(_process.StandardOutput.ReadLineAsync(), "the trap"));
        Assert.True(_ender.End(s_member, Identity, "was hung", asksFirst: true));
        Assert.Equal("asked", await Eventually.Ends(_process.StandardOutput.ReadLineAsync(), "SIGTERM"));

        for (int second = 0; second < ProcessEnder.GraceSeconds; second++)
        {
            Assert.False(_process.HasExited);
            _ender.Tick();
        }

        await Eventually.Ends(_process.WaitForExitAsync(), "SIGKILL");
        Assert.Equal($"clusterd ended process {_process.Id} (sh), which was hung", _ender.TakeNote(s_member));
        Assert.Empty(_ender.TakeNote(s_member));
    }

    [Fact]
    public async Task The_later_owner_of_a_process_id_is_not_killed()
    {
        await Eventually.Ends(_process.StandardOutput.ReadLineAsync(), "the trap");

        Assert.True((Identity with { StartTicks = Identity.StartTicks - 1 }).TryKill());

        Assert.True(Identity.TryTerminate());
        Assert.Equal("asked", await Eventually.Ends(_process.StandardOutput.ReadLineAsync(), "an answer"));
    }

    [Fact]
    public async Task A_process_is_busy_while_a_thread_runs()
    {
        ProcessIdentity self = ProcessIdentity.Of(Environment.ProcessId)!.Value;
        Assert.True(ProcessFacts.IsBusy(self));
        await Eventually.Holds(() => !ProcessFacts.IsBusy(Identity), "the shell to be idle");
        Assert.Equal((true, false), (ProcessFacts.RunsThisDaemon(self), ProcessFacts.RunsThisDaemon(Identity)));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(49, false)]
    public async Task A_stop_waits_for_the_leases_that_outlast_a_process_but_not_for_a_guard(int lingerDays, bool waits)
    {
        using TemporaryFolder folder = new();
        await using HolderRegistry holders = new(
            new(folder.Path, "boot"), (_, _, _) => Task.FromResult(false), NullLogger.Instance);
        HolderPolicy policy = new(LateHolder.Wait, TimeSpan.FromHours(1));
        Assert.Null(holders.Add(new Holder(s_member, Identity, 0, 0, policy) { Linger = TimeSpan.FromDays(lingerDays) }));
        _process.Kill();
        await Eventually.Ends(_process.WaitForExitAsync(), "the exit");

        StopBlockers blockers = new(holders, _ender, _ => null);
        Assert.Equal(waits, blockers.Tick([new UnprovenMember("g", s_member, default, "")], TimeSpan.Zero));
    }

    [Theory]
    [InlineData(15, 9, false)]
    [InlineData(15, 10, true)]
    [InlineData(1, 0, true)]
    [InlineData(0, 20, false)]
    public async Task A_stop_ends_memberships_only_shortly_before_its_signal(int killAfter, int seconds, bool ends)
    {
        using TemporaryFolder folder = new();
        await using HolderRegistry holders = new(
            new(folder.Path, "boot"), (_, _, _) => Task.FromResult(false), NullLogger.Instance);
        StopBlockers blockers = new(holders, _ender, _ => null);
        for (int second = 0; second < seconds; second++)
        {
            blockers.Tick([], TimeSpan.FromSeconds(killAfter));
        }

        Assert.Equal(ends, blockers.IsSignalNear(TimeSpan.FromSeconds(killAfter)));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public void A_probe_kills_a_marked_process_only_while_the_mark_is_renewed(int seconds, bool isKilled)
    {
        using TemporaryFolder folder = new();
        HungMarks marks = new(folder["members.sock"]);
        ProcessEnder ender = new(NullLogger.Instance, marks);
        ender.Mark(s_member, Identity);
        for (int second = 0; second < seconds; second++)
        {
            ender.Tick();
        }

        Assert.Equal((isKilled, isKilled), (marks.KillMarked(_ => true).Count == 1, ender.TakeNote(s_member).Length > 0));
    }

    [Theory]
    [InlineData(2, LateHolder.Wait, 0u, true)]
    [InlineData(3, LateHolder.Wait, 0u, false)]
    [InlineData(0, LateHolder.Wait, 0u, false)]
    [InlineData(2, LateHolder.Fence, 0u, false)]
    [InlineData(2, LateHolder.Wait, 3_000_000_001u, false)]
    public async Task A_stop_waits_for_a_holder_and_ends_it_only_if_it_may(
        int killAfter, LateHolder action, uint user, bool isEnded)
    {
        await Eventually.Ends(_process.StandardOutput.ReadLineAsync(), "the trap");
        using TemporaryFolder folder = new();
        await using HolderRegistry holders = new(
            new(folder.Path, "boot"), (_, _, _) => Task.FromResult(false), NullLogger.Instance);
        Assert.Null(holders.Add(new Holder(s_member, Identity, user, user, new HolderPolicy(action, TimeSpan.FromHours(1)))));
        StopBlockers blockers = new(holders, _ender, _ => null);

        for (int second = 0; second <= 2; second++)
        {
            Assert.True(blockers.Tick([new UnprovenMember("g", s_member, default, "")], TimeSpan.FromSeconds(killAfter)));
        }

        Assert.Equal(isEnded, _ender.TakeNote(s_member).Length > 0);
    }
}
