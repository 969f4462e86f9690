using System.Globalization;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>
/// A program with the client library of a release holds a lock through faults of today's servers. Each time its lock goes to no
/// rival (S3, S8), other names are granted (L6), the program goes on, and the next holder has a greater token (S6).
/// </summary>
[Tier(Tier.Full)]
public sealed class ReleasedClientFaultTests(ITestOutputHelper output) : IAsyncDisposable
{
    // Enough for every member to be the directory of some.
    private const int UnusedNames = 20;

    private readonly TemporaryFolder _folder = new();
    private readonly List<Node> _nodes = [];
    private string _program = "";

    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private Node Home => _nodes[0];

    public async ValueTask DisposeAsync()
    {
        foreach (Node node in _nodes)
        {
            await node.DisposeAsync();
        }

        _folder.Dispose();
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task A_released_client_goes_on_after_each_fault_and_blocks_only_its_own_lock(string commit)
    {
        _program = await ReleasedClient.CompileAsync(commit, _folder["client"]);
        _nodes.AddRange(Enumerable.Range(1, 3).Select(id => new Node(id, _folder.Path, ProgramSet.Current)));
        _nodes.ForEach(node => node.Configure(_nodes));
        await Task.WhenAll(_nodes.Select(node => node.StartDaemonAsync()));
        await Task.WhenAll(_nodes.Select(node => node.StartLockdAsync()));

        // One process for all, so that what a fault leaves behind meets the next.
        using ReleasedClient client = new(_program, Home);
        bool replays = commit != ReleaseHistory.V060;
        await HoldThroughAsync(client, "lockd-killed", replays, KillLockdAsync);
        await HoldThroughAsync(client, "lockd-restarted", replays, RestartLockdAsync);
        await HoldThroughAsync(client, "broken", replays, async () => Assert.NotEqual("0", await client.AskAsync("break")));
        await HoldThroughAsync(client, "clusterd-restarted", isKept: true, Home.RestartDaemonInPlaceAsync);
        await HoldThroughAsync(client, "paused", replays, () => client.SignalAsync("STOP"), RestartLockdAsync, KillLockdAsync);
        await ExitInDoubtAsync();
        if (replays)
        {
            await RunCommandThroughRestartsAsync((await ReleasedBuild.GetAsync(commit)).Programs.Clusterctl);
            await StopDaemonInDoubtAsync(_nodes[2]);
        }
        else
        {
            await client.AskAsync("reconnect"); // Its lockd was killed once more.
        }

        Assert.Empty((await Home.GetAsync("/v1/fencing/operations")).Items("operations"));
        await LoseNodeAsync(client, _nodes[2]);
    }

    private static Task<LockdClient> ConnectAsync(Node node) =>
        LockdClient.ConnectAsync(node.LockdSocket, LocalCluster.UserSpaceSpace, Stop);

    private async Task HoldThroughAsync(ReleasedClient client, string name, bool isKept, params Func<Task>[] faults)
    {
        output.WriteLine(name);
        ulong token = await client.LockAsync(name);
        foreach (Func<Task> fault in faults)
        {
            await fault();
            await AssertOnlyBlockedAsync(name);
        }

        await client.SignalAsync("CONT");
        if (isKept)
        {
            // This is answered only after the replay.
            await client.LockAsync($"{name}-next");
            Assert.Equal("valid", await client.AskAsync($"state {name}"));
        }
        else
        {
            await Eventually.Holds(async () => await client.AskAsync($"state {name}") == "lost", "the client to see its loss");
            await client.AskAsync($"unlock {name}");
            await client.AskAsync("reconnect");
            ulong again = await client.LockAsync(name);
            Promise.Kept(again > token, $"{name} was granted with token {again} after {token}");
            token = again;
        }

        await AssertOnlyBlockedAsync(name);
        await client.AskAsync($"unlock {name}");
        await AssertPassesOnAsync(name, token);
    }

    private async Task ExitInDoubtAsync()
    {
        using ReleasedClient client = new(_program, Home);
        ulong token = await client.LockAsync("exits");
        await client.SignalAsync("STOP");
        await KillLockdAsync();
        await AssertOnlyBlockedAsync("exits");
        await client.SignalAsync("KILL");
        await AssertPassesOnAsync("exits", token);
    }

    /// <summary>A service under <c>clusterctl lock</c> keeps its released program for as long as it runs.</summary>
    private async Task RunCommandThroughRestartsAsync(string clusterctl)
    {
        const string Script = "echo $CLUSTER_LOCK_TOKEN >token; echo ready; while [ -e token ]; do sleep 0.1; done";
        await using Service command = new(
            clusterctl, _folder.Path, "lock", "command", "--socket", Home.LockdSocket, "--space", LocalCluster.UserSpaceSpace,
            "--", "sh", "-c", Script);
        await command.ReadyAsync();
        ulong token = ulong.Parse(await File.ReadAllTextAsync(_folder["token"], Stop), CultureInfo.InvariantCulture);
        await KillLockdAsync();
        await RestartLockdAsync();
        await AssertOnlyBlockedAsync("command");

        command.AssertRunning();
        File.Delete(_folder["token"]);
        Assert.True(await command.ExitCodeAsync() == 0, command.Tail);
        await AssertPassesOnAsync("command", token);
    }

    /// <summary>The client reports to the stopping daemon on the first lockd, and knows nothing of the second.</summary>
    private async Task StopDaemonInDoubtAsync(Node node)
    {
        using ReleasedClient client = new(_program, node);
        ulong token = await client.LockAsync("stops");
        await client.SignalAsync("STOP");
        await node.Lockd!.KillAsync();
        await node.StartLockdAsync();
        await AssertOnlyBlockedAsync("stops");
        await node.Lockd.KillAsync();

        Task stopping = node.Daemon!.StopAsync();
        await client.SignalAsync("CONT");
        await Eventually.Holds(async () => await client.AskAsync("state stops") == "lost", "the client to see its loss");
        await client.AskAsync("unlock stops");
        await stopping;

        await AssertPassesOnAsync("stops", token);
        await node.StartDaemonAsync();
        await node.StartLockdAsync();
    }

    /// <summary>The cluster has no fence device, so the node stays unfenced until the test confirms that it is off.</summary>
    private async Task LoseNodeAsync(ReleasedClient survivor, Node lost)
    {
        using ReleasedClient holder = new(_program, lost);
        ulong theirs = await holder.LockAsync("theirs");
        ulong ours = await survivor.LockAsync("ours");
        Task<ulong> waiting = survivor.LockAsync("theirs");
        await lost.Daemon!.KillAsync();
        await lost.Lockd!.KillAsync();
        await Home.UntilAsync("/v1/fencing/operations", "the node to be down", page => page.Items("operations").Length > 0);
        await Task.WhenAny(waiting, Task.Delay(TimeSpan.FromSeconds(1), Stop));
        Promise.Kept(!waiting.IsCompletedSuccessfully, "the lock of an unfenced node was given away");

        await holder.SignalAsync("KILL");
        await Home.CtlAsync("confirm", lost.Name, "--who", "operator", "--yes");
        Promise.Kept(await waiting > theirs, "the token did not grow after the loss of a node");
        Assert.Equal("valid", await survivor.AskAsync("state ours"));
        await survivor.AskAsync("unlock ours");
        await AssertPassesOnAsync("ours", ours);
    }

    private async Task KillLockdAsync()
    {
        await Home.Lockd!.KillAsync();
        await Home.StartLockdAsync();
    }

    private async Task RestartLockdAsync()
    {
        await Home.Lockd!.StopAsync();
        await Home.StartLockdAsync();
    }

    private async Task AssertOnlyBlockedAsync(string name)
    {
        foreach (Node node in _nodes)
        {
            await using LockdClient other = await ConnectAsync(node);
            await Task.WhenAll(Enumerable.Range(0, UnusedNames).Select(_ => LockAsync(other, $"unused-{Guid.NewGuid():N}")));
            await Assert.ThrowsAsync<LockNotAvailableException>(() => LockAsync(other, name, LockRequestOptions.NoQueue));
        }
    }

    private async Task AssertPassesOnAsync(string name, ulong token)
    {
        await using LockdClient rival = await ConnectAsync(_nodes[1]);
        HeldLock next = await LockAsync(rival, name);
        Promise.Kept(next.Token.Value > token, $"{name} was granted with token {next.Token.Value} after {token}");
    }

    private Task<HeldLock> LockAsync(LockdClient client, string name, LockRequestOptions? options = null) => Eventually.Ends(
        client.LockAsync(name, LockMode.EX, options, Stop).AsTask(), $"an answer for {name}", () => Home.Tails);
}
