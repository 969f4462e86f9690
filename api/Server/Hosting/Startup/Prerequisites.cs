using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing.PoisonPill;
using Cluster.Runtime.Links;
using Cluster.Transport;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// What a node needs of its machine, and what may come late in a boot. The daemon waits for all of it before it arms the
/// watchdog, because with some drivers a start that fails afterwards resets the machine.
/// </summary>
internal sealed partial class Prerequisites(DaemonConfiguration configuration, GuardMeans means)
{
    private const int LooksPerLogLine = 60;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(10);

    // A look can hang, as on a multipath device that queues. No second one of its kind is begun meanwhile.
    private readonly Dictionary<string, Task<string?>> _looks = new(StringComparer.Ordinal);

    /// <summary>Waits without a time limit, and reports for what.</summary>
    /// <returns>False if the daemon was stopped first.</returns>
    public async Task<bool> WaitAsync(ServiceStatus manager, ILogger log, Task stop)
    {
        string logged = "";
        for (int look = 0; ; look++)
        {
            if (configuration.Watchdog is { } watchdog)
            {
                if (new GuardHost(watchdog, means).Note is not null)
                {
                    // A former daemon's timer is running.
                    return true;
                }

                if (look % LooksPerLogLine == 0 && watchdog.Module is { } module && !means.HasDevice(watchdog.Device)
                    && !await means.LoadModule(module).ConfigureAwait(false))
                {
                    LogNotLoaded(log, module);
                }
            }

            if (await MissingAsync().ConfigureAwait(false) is not { } missing)
            {
                return true;
            }

            if (missing != logged || look % LooksPerLogLine == 0)
            {
                logged = missing;
                LogWaiting(log, missing, configuration.File);
                manager.Waiting($"waiting for {missing}");
            }

            await stop.WaitAsync(s_pause).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stop.IsCompleted)
            {
                return false;
            }
        }
    }

    /// <summary>All that is missing now, each with its key; null for nothing. Changes nothing.</summary>
    public async Task<string?> MissingAsync()
    {
        string data = configuration.DataDirectory;
        string?[] answers = await Task.WhenAll(
            LookAsync("dataDirectory", () => new DataMount().Missing(data) is { } point ? $"the mount of {point}" : null),
            LookAsync("nodes", () => OwnAddress.Missing(configuration.Self.Addresses[0], data, NameCache.Shared)),
            LookAsync("watchdog", MissingWatchdog),
            LookAsync("poisonPill.devices", MissingDisks)).ConfigureAwait(false);
        return string.Join(" and for ", answers.OfType<string>()) is { Length: > 0 } missing ? missing : null;
    }

    private async Task<string?> LookAsync(string key, Func<string?> find)
    {
        if (_looks.GetValueOrDefault(key) is not { } look || look is { IsCompleted: true, Result: not null })
        {
            _looks[key] = look = Task.Run(find);
        }

        try
        {
            return await look.WaitAsync(s_answerTimeout).ConfigureAwait(false) is { } missing ? $"{missing} ({key})" : null;
        }
        catch (TimeoutException)
        {
            return $"a disk or name server that does not answer ({key})";
        }
    }

    private string? MissingWatchdog() => configuration.Watchdog is { } watchdog && !means.HasDevice(watchdog.Device)
        ? $"the device {watchdog.Device}, whose driver "
            + (watchdog.Module is { } module ? $"{module} has not created it" : "you can name in watchdog.module")
        : null;

    private string? MissingDisks() => NodeGuard.PillOptionsOf(configuration) is { } options
        && PillWatcher.Unreadable(options) is { } troubles ? $"a majority of the shared disks: {troubles}" : null;

    [LoggerMessage(5308, LogLevel.Warning, "Waiting for {Missing}. If that is a mistake, correct {File} and restart clusterd")]
    private static partial void LogWaiting(ILogger log, string missing, string file);

    [LoggerMessage(5309, LogLevel.Warning, "watchdog.module: 'modprobe {Module}' failed; run it by hand to see why")]
    private static partial void LogNotLoaded(ILogger log, string module);
}
