using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Client;
using Cluster.Runtime;

namespace Cluster.Api.Server.Hosting;

/// <content>
/// A restart in place with a changed configuration is a trial. The node's members hold their locks meanwhile, so a start that
/// fails would get the node fenced: it is repeated with the former configuration instead.
/// </content>
internal sealed partial class Daemon
{
    private static readonly TimeSpan s_minLeaseWait = TimeSpan.FromSeconds(2);

    /// <summary>Null unless the trial is under way.</summary>
    private DaemonConfiguration? _former;

    private volatile Daemon? _fallback;
    private Exception? _reloadFailure;

    /// <summary>The configuration with which the node runs.</summary>
    public DaemonConfiguration InUse => (_fallback ?? this)._configuration;

    /// <summary>The daemon that follows one which ran with <paramref name="former"/>.</summary>
    /// <exception cref="ConfigurationException">Neither configuration can be used.</exception>
    public static Daemon CreateAfter(DaemonConfiguration former, Func<DaemonConfiguration> load, GuardMeans means)
    {
        try
        {
            // The file may have been saved again since the former daemon accepted it.
            DaemonConfiguration next = load();
            Daemon daemon = Restarter.ChangeOf(former, next) is { } change ? throw new IOException(change) : Create(next, means);
            daemon._former = former;
            return daemon;
        }
        catch (Exception error)
        {
            return CreateFallback(former, error, means);
        }
    }

    private static Daemon CreateFallback(DaemonConfiguration former, Exception error, GuardMeans means)
    {
        Daemon daemon = Create(former, means);
        daemon._reloadFailure = error;

        // A complaint about the file could quote a secret that was put there by mistake.
        daemon._parts.Fail(
            AttentionCauses.ReloadFailed,
            error is ConfigurationException ? $"{former.File} is not accepted, and the daemon's log shows why" : error.Message);
        return daemon;
    }

    /// <summary>Waits for what the node needs of its machine. A trial has no time for that.</summary>
    private async Task<bool> AwaitPrerequisitesAsync(ServiceStatus manager, ILogger log, Task stop)
    {
        var prerequisites = new Prerequisites(_configuration, _means);
        if (_former is null || _configuration.Watchdog is not null)
        {
            return await prerequisites.WaitAsync(manager, log, stop).ConfigureAwait(false);
        }

        return await prerequisites.MissingAsync().ConfigureAwait(false) is { } missing
            ? throw new IOException($"it would wait for {missing}")
            : true;
    }

    private void RequireChangedAddress(ListenSockets sockets)
    {
        if (_former is { Api: var former } && sockets.TcpTrouble is { } trouble
            && !(former.Listen.Equals(_configuration.Api.Listen) && former.ListenName == _configuration.Api.ListenName))
        {
            throw new IOException(trouble);
        }
    }

    /// <summary>Only a lease shows that the peers accept changed addresses or certificates.</summary>
    private async Task RequireLeaseAsync(NodeRuntime runtime, NodeGuard? guard, Task stop)
    {
        if (_former is not { } former
            || (former.PeerTls == _configuration.PeerTls && AddressesIn(former).SequenceEqual(AddressesIn(_configuration))))
        {
            return;
        }

        // The rest of the grace, and of the watchdog's timeout, is left for the second start.
        TimeSpan grace = former.RestartGrace;
        TimeSpan third = (former.Watchdog is { } watchdog && watchdog.Timeout < grace ? watchdog.Timeout : grace) / 3;
        TimeSpan limit = third > s_minLeaseWait ? third : s_minLeaseWait;
        long start = Stopwatch.GetTimestamp();
        while (runtime.LeaseDeadline <= BootTime.Now && !stop.IsCompleted && !runtime.Completion.IsCompleted)
        {
            if (Stopwatch.GetElapsedTime(start) > limit)
            {
                guard?.Unfollow();
                throw new IOException($"with the changed 'nodes' or 'peerTls' it got no lease within {limit.TotalSeconds:0} s");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(10)).ConfigureAwait(false);
        }

        static IEnumerable<(uint, string)> AddressesIn(DaemonConfiguration each) =>
            each.Nodes.Select(node => (node.Id, string.Join(' ', node.Addresses)));
    }

    [LoggerMessage(5336, LogLevel.Error, "The reload has failed, and the node goes on with its former configuration: {Reason}")]
    private static partial void LogReloadFailed(ILogger log, string reason);
}
