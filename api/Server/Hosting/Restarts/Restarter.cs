using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <summary>Decides on requests to restart the daemon without ending its incarnation, and prepares the restart.</summary>
internal sealed partial class Restarter(
    DaemonConfiguration configuration, NodeGuard? guard, Func<Task<string?>> readNextVersion, ILogger log)
{
    private const int WatchdogLooks = 30;

    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _prepared = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeRuntime? _runtime;
    private Task _last = Task.CompletedTask;

    /// <summary>Completes when a restart was asked for and is prepared.</summary>
    public Task Prepared => _prepared.Task;

    public void Follow(NodeRuntime runtime) => _runtime = runtime;

    /// <inheritdoc cref="NodeRuntimeOptions.RestartInPlace"/>
    public Task<RestartRefusal?> AskAsync(bool isDry)
    {
        lock (_gate)
        {
            Task before = _last;
            Task<RestartRefusal?> answer = Task.Run(() => AnswerAsync(before, isDry));
            _last = answer;
            return answer;
        }
    }

    /// <summary>
    /// Announces the restart anew, so that its grace begins again. The file is not read again: a refusal now ends the daemon,
    /// whereas the next one goes back from a bad file.
    /// </summary>
    /// <returns>False if it is refused after all.</returns>
    public async Task<bool> RenewAsync()
    {
        RestartRefusal? refusal =
            await _runtime!.PrepareRestartAsync(configuration.RestartGrace, isDry: false).ConfigureAwait(false);
        if (refusal is not null)
        {
            LogRefused(log, refusal.Reason);
        }

        return refusal is null;
    }

    /// <summary>Why a daemon with the next configuration could not resume; null if it could.</summary>
    public static string? ChangeOf(DaemonConfiguration former, DaemonConfiguration next)
    {
        if ((next.Cluster, next.Self.Id) != (former.Cluster, former.Self.Id))
        {
            return $"cluster or node has changed in {former.File}, and no longer fits the data folder; put it back";
        }

        string? changed = next.DataDirectory != former.DataDirectory ? "dataDirectory"
            : next.Engine != former.Engine ? "consensus.engine"
            : next.MemberSocket != former.MemberSocket ? "members.socket"
            : NodeGuard.Describe(next) != NodeGuard.Describe(former) ? "watchdog or poisonPill"
            : null;
        return changed is null ? null : $"{changed} has changed in {former.File}; stop clusterd and start it instead";
    }

    private async Task<RestartRefusal?> AnswerAsync(Task before, bool isDry)
    {
        await before.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        RestartRefusal? refusal = Prepared.IsCompleted
            ? new RestartRefusal("another restart is in progress; wait for it", IsTemporary: true)
            : await PrepareAsync(isDry).ConfigureAwait(false);
        if (refusal is null && !isDry)
        {
            _prepared.TrySetResult();
        }

        return refusal;
    }

    private async Task<RestartRefusal?> PrepareAsync(bool isDry)
    {
        RestartRefusal? refusal;
        try
        {
            refusal = await ObjectionAsync().ConfigureAwait(false);
            refusal ??= ReleaseFit.Parse(await readNextVersion().ConfigureAwait(false)) is { } next
                ? await PrepareForAsync(next, isDry).ConfigureAwait(false)
                : new("the installed clusterd did not report its version; check 'clusterd --version'", IsTemporary: true);
        }
        catch (RuntimeStoppedException)
        {
            refusal = new RestartRefusal("it is stopping; start it afterwards", IsTemporary: true);
        }

        if (refusal is not null && !isDry)
        {
            LogRefused(log, refusal.Reason);
        }

        return refusal;
    }

    private async Task<RestartRefusal?> PrepareForAsync(Version next, bool isDry)
    {
        NodeRuntime runtime = _runtime!;
        RestartRefusal? refusal = await CheckLevelAsync(next).ConfigureAwait(false)
            ?? guard?.CheckNextProgram(next)
            ?? await runtime.PrepareRestartAsync(configuration.RestartGrace, isDry: true).ConfigureAwait(false)
            ?? await WaitForWatchdogAsync().ConfigureAwait(false)
            ?? (isDry ? null : await runtime.PrepareRestartAsync(configuration.RestartGrace, isDry).ConfigureAwait(false));

        // The level may have risen meanwhile. It can't once the restart is announced.
        if (refusal is null && !isDry && await CheckLevelAsync(next).ConfigureAwait(false) is { } overtaken)
        {
            runtime.CallRestartOff();
            return overtaken;
        }

        return refusal;
    }

    private async Task<RestartRefusal?> CheckLevelAsync(Version next)
    {
        uint level = await _runtime!.ReadAsync((node, _) => node.State.FeatureLevel, CancellationToken.None)
            .ConfigureAwait(false);
        return ReleaseFit.Objection(next, level) is { } why
            ? new($"the installed {why}; put the newer release back before this daemon stops")
            : null;
    }

    /// <summary>The watchdog's thread looks only once a second, so it may not have seen a lease that has just come.</summary>
    private async Task<RestartRefusal?> WaitForWatchdogAsync()
    {
        for (int look = 0; guard is { CanHandOver: false }; look++)
        {
            if (look == WatchdogLooks)
            {
                return new RestartRefusal("its watchdog is not petted for a lease; see clusterctl status", IsTemporary: true);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100)).ConfigureAwait(false);
        }

        return null;
    }

    [LoggerMessage(5311, LogLevel.Warning, "Can't restart and keep this node's members: {Reason}")]
    private static partial void LogRefused(ILogger log, string reason);

    /// <summary>What would keep the next daemon from resuming, and so have the node fenced or reset.</summary>
    private async Task<RestartRefusal?> ObjectionAsync()
    {
        DaemonConfiguration next;
        try
        {
            next = ConfigurationFile.Load(configuration.File);
            await Daemon.Create(next).DisposeAsync().ConfigureAwait(false);
        }
        catch (ConfigurationException)
        {
            // The reason could quote the file, and goes to another process.
            return new($"the running daemon does not accept {configuration.File}; run clusterd --check, and add the keys of a "
                + "newer release only after the upgrade");
        }

        // The next daemon tries other files itself, and goes back if they bring no lease.
        return ChangeOf(configuration, next) is { } change ? new(change)
            : next.PeerTls == configuration.PeerTls ? await _runtime!.CheckCertificatesAsync().ConfigureAwait(false)
            : null;
    }
}
