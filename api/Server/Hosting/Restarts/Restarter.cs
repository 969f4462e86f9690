using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <summary>Decides on requests to restart the daemon without ending its incarnation, and prepares the restart.</summary>
internal sealed partial class Restarter(DaemonConfiguration configuration, NodeGuard? guard, ILogger log)
{
    private const int WatchdogLooks = 30;

    private readonly TaskCompletionSource _inPlace = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private NodeRuntime? _runtime;
    private int _isBusy;

    /// <summary>Completes when a restart in place was asked for and is prepared.</summary>
    public Task InPlace => _inPlace.Task;

    public void Follow(NodeRuntime runtime) => _runtime = runtime;

    /// <inheritdoc cref="NodeRuntimeOptions.RestartInPlace"/>
    public async Task<string?> AskInPlaceAsync(bool isDry)
    {
        string? refusal = await PrepareAsync(isDry).ConfigureAwait(false);
        if (refusal is null && !isDry)
        {
            _inPlace.TrySetResult();
        }

        return refusal;
    }

    /// <returns>Why the daemon can't restart, and what to do; null if it is to exit at once.</returns>
    public async Task<string?> PrepareAsync(bool isDry)
    {
        if (Interlocked.Exchange(ref _isBusy, 1) != 0)
        {
            return "another restart is in progress; wait for it";
        }

        // The watchdog's thread looks only once a second, so it may not have seen the lease of a daemon that has just started.
        for (int look = 0; look < WatchdogLooks && !isDry && guard is { CanHandOver: false }; look++)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(100)).ConfigureAwait(false);
        }

        string? refusal = Objection()
            ?? await _runtime!.PrepareRestartAsync(configuration.RestartGrace, isDry).ConfigureAwait(false);
        if (refusal is not null || isDry)
        {
            Volatile.Write(ref _isBusy, 0);
        }

        if (refusal is not null && !isDry)
        {
            LogRefused(log, refusal);
        }

        return refusal;
    }

    [LoggerMessage(5311, LogLevel.Warning, "Can't restart and keep this node's members: {Reason}")]
    private static partial void LogRefused(ILogger log, string reason);

    /// <summary>What would keep the next daemon from resuming, and so have the node fenced or reset.</summary>
    private string? Objection()
    {
        DaemonConfiguration next;
        try
        {
            next = ConfigurationFile.Load(configuration.File);
        }
        catch (ConfigurationException)
        {
            // The reason could quote the file, and goes to another process.
            return $"the running daemon does not accept {configuration.File}; run clusterd --check, and add the keys of a newer "
                + "release only after the upgrade";
        }

        string? changed = (next.Cluster, next.Self.Id) != (configuration.Cluster, configuration.Self.Id) ? "cluster or node"
            : next.DataDirectory != configuration.DataDirectory ? "dataDirectory"
            : next.MemberSocket != configuration.MemberSocket ? "members.socket"
            : NodeGuard.Describe(next) != NodeGuard.Describe(configuration) ? "watchdog or poisonPill"
            : null;
        return changed is not null ? $"{changed} has changed in {configuration.File}; stop clusterd and start it instead"
            : guard is { CanHandOver: false } ? "its watchdog is not petted for a lease; see clusterctl status"
            : null;
    }
}
