using System.Text.Json;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>An operator finds the process behind a lock, and ends its session.</summary>
public sealed class EndSessionTests
{
    [Fact]
    public async Task A_member_names_the_processes_behind_the_locks_that_the_master_lists()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        await using HolderProcess holder = await HolderProcess.StartAsync(node.Socket, "r");
        _ = (await node.ConnectAsync()).LockAsync("r", LockMode.PR).AsTask();
        await Eventually.Holds(() => LocksAtMaster(node).Length == 2, "the master to know both");
        string[] ids = LocksAtMaster(node);
        IReadOnlyDictionary<string, LockProcess> named = node.Ask(
            new LockQuestion { Topic = LockTopic.Processes, Locks = [.. ids, "m999/1", "nonsense"] },
            InspectionJson.Default.LockProcessReport).Processes;
        Assert.Equal(2, named.Count);
        Assert.Equal(new LockProcess { Id = holder.Id, Command = "dotnet", Session = 1 }, named[ids[0]]);
        Assert.Equal((Environment.ProcessId, 2UL), (named[ids[1]].Id, named[ids[1]].Session!.Value));
    }

    [Fact]
    public async Task An_ended_session_loses_its_waits_at_once_and_its_locks_when_its_user_has_disposed_them()
    {
        await using TrackedNode node = await TrackedNode.StartAsync();
        LockdClient other = await node.Others[0].ConnectAsync();
        await other.LockAsync("waited", LockMode.EX);
        LockdClient client = await node.ConnectAsync();
        HeldLock parent = await client.LockAsync("r", LockMode.PR);
        HeldLock below = await parent.LockAsync("x", LockMode.EX);
        Task<HeldLock> waits = client.LockAsync("waited", LockMode.EX).AsTask();
        await client.GetStatusAsync();
        Task<HeldLock> next = (await other.LockAsync("r", LockMode.PR)).LockAsync("x", LockMode.EX).AsTask();

        LockQuestion order = new() { Topic = LockTopic.EndSessions, Process = Environment.ProcessId };
        Assert.Equal((0, 0), Send(order with { Process = Environment.ProcessId + 1 }));
        Assert.Equal((0, 0), Send(order with { Session = 99 }));
        Assert.Equal((1, 2), Send(order with { Topic = LockTopic.CountSessions }));
        Assert.Equal(1, (await client.GetStatusAsync()).Counters.Waiting);

        Assert.Equal((1, 2), Send(order));
        LockLostException lost = await Assert.ThrowsAsync<LockLostException>(() => Eventually.Ends(waits, "the wait's end"));
        Assert.Contains("an operator", lost.Message, StringComparison.Ordinal);
        Assert.Equal(("add evict", 0), (node.Daemon.Calls, node.Lockd.GetStatus("s")!.Counters.Waiting));

        // The user still has the sub-lock, so releasing its parent must not give it away.
        await parent.UnlockAsync();
        await Task.Delay(100);
        Assert.False(next.IsCompleted);
        await below.UnlockAsync();
        await Eventually.Ends(next, "the next holder");
        await node.UntilCallsAsync("add evict release");

        (int, int) Send(LockQuestion question)
        {
            EndedSessionsReport report = node.Ask(question, InspectionJson.Default.EndedSessionsReport);
            return (report.Ended, report.Held);
        }
    }

    private static string[] LocksAtMaster(TrackedNode node)
    {
        LockQuestion question = new() { Topic = LockTopic.Resources, Name = "r" };
        string answer = node.Others.Cluster.Inspect(node.Others.Cluster.Joined[1], question.ToText());
        ResourcePage page = JsonSerializer.Deserialize(answer, InspectionJson.Default.ResourcePage)!;
        return [.. page.Resources.SelectMany(resource => resource.Locks).Select(each => each.Id)];
    }
}
