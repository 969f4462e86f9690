using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.History;
using Cluster.Api.Server.Hooks;
using Cluster.Api.Server.Hosting.Memory;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Joining;
using Cluster.Api.Server.Journal;
using Cluster.Api.Server.Metrics;
using Cluster.Api.Server.Reports;
using Cluster.Api.Server.Telemetry;
using Cluster.Consensus;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <content>What a node does once its runtime is there.</content>
internal sealed partial class Daemon
{
    /// <summary>Serves until the node is to end, then leaves. When it throws, the runtime may still be a member.</summary>
    /// <returns>As <see cref="RunAsync"/>.</returns>
    private async Task<bool> ServeAsync(
        NodeRuntime runtime,
        NodeGuard? guard,
        Restarter restarter,
        Exporting? exporting,
        ListenSockets sockets,
        LogLevelSwitch levels,
        ILoggerFactory loggers,
        ServiceStatus manager,
        Action<IReadOnlyCollection<string>> serving,
        Task stop,
        CancellationToken hurry)
    {
        ILogger log = loggers.CreateLogger<Daemon>();
        Task journal = new ClusterJournal(runtime, _configuration.Timing, loggers.CreateLogger<ClusterJournal>()).RunAsync();
        using var following = CancellationTokenSource.CreateLinkedTokenSource(hurry);
        Task names = _levels.FollowAsync(runtime, following.Token);
        var leaving = new LeaveOrder();
        var self = new NodeId(_configuration.Self.Id);
        var cluster = new RuntimeCluster(
            runtime,
            _configuration.Cluster,
            self,
            new ClusterProjection(_configuration.Cluster, self, _policy)
            {
                FileReadiness = node => FileReadiness.Of(_fencing, node, _configuration.Self.Name),
            },
            _fencing,
            _policy,
            guard)
        {
            Parts = _parts,
        };
        Task fencing = new FenceFollower(_fencing, cluster, () => runtime.NextApplied, Identities(), loggers.CreateLogger<FenceFollower>()).RunAsync(following.Token);
        await using ArchiveKeeper? archive = OpenArchive(loggers);
        // One log for both: the last registration of a service is the one that counts, and the container does not dispose what it did not make.
        await using WebApplication app = ApiHost.Build(
            _configuration.Api, _credentials, cluster, new ApiLimits(), logging => logging.Services.AddSingleton(loggers), _material, leaving, _fencing, archive?.Questions, levels, sockets, _configuration.Settings);
        Task reports = app.Services.GetRequiredService<ReportExchange>().RunAsync(runtime, _configuration, following.Token);
        await app.StartAsync(hurry).ConfigureAwait(false);
        HookService? hookService = Hooks(cluster, loggers);
        await using var hooks = new DisposedOnce(hookService);
        _parts.Watch(AttentionCauses.HookFailed, () => hookService?.Trouble);
        Task archiving = archive?.RunAsync(cluster, _parts, following.Token) ?? Task.CompletedTask;
        runtime.AnswerDaemons(Locks.OrphanWatch.Topic, (_, cancellation) => cluster.Orphans.AnswerAsync(cancellation));
        runtime.AnswerDaemons(PeerFindings.Topic, (_, cancellation) => cluster.AnswerFindingsAsync(cancellation));
        runtime.StartSelfTests(following.Token);
        Task workload = Kubernetes.WorkloadService.RunAsync(_configuration, runtime, cluster, log, following.Token);
        Task heap = HeapKeeper.RunAsync(following.Token);
        Task shutdown = ShutdownWatch.RunAsync(
            runtime, app.Services.GetRequiredService<ShutdownNotice>(), leaving.Ask, log, following.Token);
        Task differences = Settings.FileSettingsWarning.RunAsync(_configuration, runtime, log, following.Token);
        _restarter = restarter;
        LogServing(log, sockets.TcpTrouble is null ? string.Join(", ", app.Urls) : _configuration.Api.Socket);
        foreach (AttentionDocument item in _parts.Items.Where(item => item.Cause != AttentionCauses.ReloadFailed))
        {
            LogPartFailed(log, item.Problem);
        }

        serving([.. app.Urls]);
        manager.Ready(Standing(runtime));
        Task spans = FailoverSpans.FollowAsync(_configuration, cluster, () => runtime.Status.Log.IsLeader, following.Token);
        Task signs = manager.GiveSignsAsync(
            cancellation => runtime.ReadAsync((node, _) => (Standing(runtime), node.Settings.Timing.Tolerance), cancellation),
            () => runtime.IsQuorate,
            following.Token);

        // A farewell may take effect after its request has timed out, or its caller has hung up.
        Task cause = await Task.WhenAny(stop, leaving.Asked, runtime.Left, runtime.Completion, restarter.Prepared).ConfigureAwait(false);
        archive?.End();
        Task? apiStopped = null;
        bool left = false;
        if (cause == restarter.Prepared)
        {
            LogRestarting(log, _configuration.RestartGrace.TotalSeconds);
            manager.Restarting();
            apiStopped = app.StopAsync(hurry);
            Task services = Task.WhenAll(
                apiStopped, hooks.DisposeAsync().AsTask(), archiving, EndFencingAsync(), Task.Run(() => exporting?.Dispose(), CancellationToken.None));
            await RestartAsync(runtime, guard, restarter, services, stop, log).ConfigureAwait(false);
        }

        if (!HandedOver.IsCompleted)
        {
            LogStopping(log);
            manager.Stopping("leaving the cluster");
            left = await LeaveAsync(runtime, guard, manager, hurry).ConfigureAwait(false);
        }

        await (apiStopped ?? app.StopAsync(hurry)).ConfigureAwait(false);
        await journal.ConfigureAwait(false);
        await runtime.Completion.ConfigureAwait(false);
        await following.CancelAsync().ConfigureAwait(false);
        await names.ConfigureAwait(false);
        await fencing.ConfigureAwait(false);
        await signs.ConfigureAwait(false);
        await archiving.ConfigureAwait(false);
        await workload.ConfigureAwait(false);
        await heap.ConfigureAwait(false);
        await reports.ConfigureAwait(false);
        await shutdown.ConfigureAwait(false);
        await differences.ConfigureAwait(false);
        await spans.ConfigureAwait(false);
        return left || runtime.HasHandedOver;
    }

    private async Task<bool> LeaveAsync(NodeRuntime runtime, NodeGuard? guard, ServiceStatus manager, CancellationToken hurry)
    {
        // A pod's successor brings its vote back, but starts only once this process has exited.
        bool isPod = _configuration.HandsOver || _configuration.Kubelet.Length > 0;
        Task<bool> stopping = runtime.EndInOrderAsync(mayBeShutdown: !isPod, hurry);
        await ExtendUntilAsync(Task.WhenAny(stopping, runtime.Left), "leaving the cluster").ConfigureAwait(false);

        // At once, so that a daemon that is killed while it only votes costs no reset.
        guard?.Stop(inOrder: runtime.Left.IsCompleted || await stopping.ConfigureAwait(false));
        await ExtendUntilAsync(stopping, "voting until the other nodes have left").ConfigureAwait(false);
        return await stopping.ConfigureAwait(false);

        async Task ExtendUntilAsync(Task done, string status)
        {
            TimeSpan pause = TimeSpan.FromSeconds(10);
            TimeSpan waited = TimeSpan.Zero;
            while (await Task.WhenAny(done, Task.Delay(pause, CancellationToken.None)).ConfigureAwait(false) != done)
            {
                // Without quorum the unit's timeout applies, so that a daemon that hangs is still ended.
                if (runtime.IsQuorate)
                {
                    manager.ExtendStop(6 * pause, status);
                }
                else if (runtime.WaitsForPeer && waited < 30 * pause)
                {
                    manager.ExtendStop(3 * pause, "waiting for the other node to return or be fenced");
                }

                waited += pause;
            }
        }
    }

    /// <summary>What <c>systemctl status</c> shows.</summary>
    private string Standing(NodeRuntime runtime) =>
        $"node {_configuration.Self.Name} of cluster {_configuration.Cluster}, {(runtime.IsQuorate ? "with" : "without")} quorum";

    /// <summary>They go on while the node leaves: also of that somebody may want to know.</summary>
    private HookService? Hooks(RuntimeCluster cluster, ILoggerFactory loggers) => _configuration.Hooks is not { } hooks ? null : new HookService(
        cluster,
        new HookOptions
        {
            Directory = hooks.Directory,
            PositionDirectory = Path.Combine(_configuration.DataDirectory, "hooks"),
            Cluster = _configuration.Cluster,
            Node = _configuration.Self.Name,
            Timeout = hooks.Timeout,
            AtOnce = hooks.AtOnce,
        },
        loggers.CreateLogger<HookService>());

    /// <summary>Where processes stand for machines, the firmware of the machine that they share says nothing of any of them.</summary>
    private IReadOnlyList<string> Identities() => _pod.Published(
        _configuration.Identities
        ?? _pod.Identities
        ?? (string.IsNullOrEmpty(Environment.GetEnvironmentVariable(BootIdVariable)) ? DmiIdentity.Read() : []));

    [LoggerMessage(5301, LogLevel.Information, "The API is listening on {Addresses}")]
    private static partial void LogServing(ILogger log, string addresses);

    [LoggerMessage(5304, LogLevel.Information, "Stopping: leaving the cluster gracefully; a second signal exits immediately")]
    private static partial void LogStopping(ILogger log);

    [LoggerMessage(
        5310,
        LogLevel.Information,
        "Restarting: local members keep their locks if clusterd is back within {Seconds} s, or the tolerance if that is longer")]
    private static partial void LogRestarting(ILogger log, double seconds);

    [LoggerMessage(5312, LogLevel.Critical, "The watchdog could not be handed over to the next daemon: this machine is about to be reset")]
    private static partial void LogNotHandedOver(ILogger log);
}
