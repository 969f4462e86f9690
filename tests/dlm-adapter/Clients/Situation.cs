using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.DistributedLock;
using Cluster.Locks.Tests.Support;
using Cluster.Locks.UserSpace.Tests;
using Medallion.Threading;

namespace Cluster.Locks.Clients.Tests;

/// <summary>One kind of client on a node, and a rival on another node that uses the plain interface.</summary>
internal sealed class Situation : IAsyncDisposable
{
    public const string Plain = "ClusterLocks";
    public const string Provider = "DistributedLock";
    public const string InProcess = "in process";
    public const string Python = "Python";
    public const string Shell = "shell";
    public const string Grpc = "gRPC";

    private readonly Stack<IAsyncDisposable> _owned = new();
    private ClusterSynchronizationProvider? _provider;
    private ILockSpace? _space;
    private IOtherClient? _other;
    private Func<Task> _silenceRival = () => Task.CompletedTask;
    private Func<LockSpaceState> _state = null!;

    public ScriptedNode Node { get; private set; } = null!;

    public ScriptedCluster Cluster { get; private set; } = null!;

    public ScriptedNode RivalNode { get; private set; } = null!;

    /// <summary>Null for the in-process manager.</summary>
    public RestartingCluster.Node Server { get; private set; } = null!;

    public ILockSpace Rival { get; private set; } = null!;

    public ILockSpace Space => _provider?.Space ?? _space!;

    public static async Task<Situation> StartAsync(string client)
    {
        Situation made = new();
        if (client == InProcess)
        {
            var members = made.Own(await Locks.InProcess.Tests.TestCluster.StartAsync(2));
            (made.Node, made._space, made.Rival) = (members[0].Node, members[0].Space, members[1].Space);
            (made.Cluster, made.RivalNode) = (members.Cluster, members[1].Node);
            (made._silenceRival, made._state) = (members[1].DieAsync, () => members[0].Space.Status.State);
            return made;
        }

        Assert.SkipWhen(client == Python && !Programs.Installed("python3"), Programs.Missing("python3"));
        RestartingCluster cluster = made.Own(await RestartingCluster.StartAsync(
            2, settings => client == Grpc ? settings with { Grpc = new() { Socket = $"{settings.ClientSocket}.g" } } : settings));
        (made.Server, made.Node, made.Rival) = (cluster[0], cluster[0].Machine, await cluster[1].ConnectAsync());
        (made.Cluster, made.RivalNode) = (cluster.Cluster, cluster[1].Machine);
        made._state = () => cluster[0].Lockd.GetStatus("s")!.State;
        string socket = cluster[0].Relay.Path;
        made._provider = client == Provider ? made.Own(new ClusterSynchronizationProvider("s", socket)) : null;
        made._space = client == Plain ? made.Own(new ClusterLocks(new() { Space = "s", SocketPath = socket })) : null;
        made._other = client switch
        {
            Python or Shell => made.Own(new ProgramClient(cluster[0].Socket, isPython: client == Python)),
            Grpc => made.Own(new GrpcClient($"{cluster[0].Socket}.g")),
            _ => null,
        };
        return made;
    }

    /// <summary>Null if the client reports another holder.</summary>
    public async Task<Handle?> TryAsync(string name, TimeSpan timeout, CancellationToken cancellation = default) =>
        _other is not null ? await _other.TryAsync(name, timeout, cancellation)
        : _provider is not null
            ? await _provider.TryAcquireLockAsync(name, timeout, cancellation) is { } handle
                ? new Handle(handle, handle.HandleLostToken)
                : null
            : await _space!.TryLockAsync(name, LockMode.EX, timeout, null, cancellation) is { } held
                ? new Handle(held, held.Lost)
                : null;

    public async Task<Handle> TakeAsync(string name) => (await TryAsync(name, Eventually.Deadline))!;

    /// <summary>The client's own word for why a request fails; null if it does not.</summary>
    public async Task<string?> FailureOfAsync(string name, TimeSpan timeout)
    {
        Exception? failure = await Record.ExceptionAsync(async () =>
        {
            await using Handle? held = await TryAsync(name, timeout);
        });
        return failure is IOtherClient.FailedException ? failure.Message : failure?.GetType().Name;
    }

    public Task<HeldLock> RivalTakesAsync(string name) =>
        Eventually.Ends(Rival.LockAsync(name, LockMode.EX).AsTask(), $"the rival's lock on {name}");

    /// <summary>The rival's node falls silent and is declared down, but not fenced.</summary>
    public async Task FailRivalAsync()
    {
        await _silenceRival();
        Cluster.DeclareDown(RivalNode);
        await Eventually.Holds(() => _state() == LockSpaceState.Stopped, "the lock space to stop");
    }

    /// <summary>Ends when the client knows of the drain.</summary>
    public async Task DrainAsync()
    {
        Node.Drain(true);
        await Eventually.Holds(() => Space.LeaveRequested.IsCancellationRequested, "the news of the drain");
    }

    public async Task<bool> IsBusyAsync(string name)
    {
        await using HeldLock? held = await Rival.TryLockAsync(name, LockMode.EX, TimeSpan.Zero);
        return held is null;
    }

    public async ValueTask DisposeAsync()
    {
        while (_owned.TryPop(out IAsyncDisposable? next))
        {
            await next.DisposeAsync();
        }
    }

    private T Own<T>(T made)
        where T : IAsyncDisposable
    {
        _owned.Push(made);
        return made;
    }

    internal sealed record Handle(IAsyncDisposable Held, CancellationToken Lost) : IAsyncDisposable
    {
        /// <summary>The holder, as lockd sees it.</summary>
        public int Process { get; init; } = Environment.ProcessId;

        public ValueTask DisposeAsync() => Held.DisposeAsync();
    }
}
