using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.History;
using Cluster.Api.Server.Telemetry;

namespace Cluster.Api.Server.Hosting;

/// <content>How the <see cref="OptionalParts"/> are set up, by a start and by a check alike.</content>
internal sealed partial class Daemon
{
    private readonly OptionalParts _parts;

    /// <summary>The log, with the collector if that can be set up.</summary>
    private ILoggerFactory OpenLog(LogLevelSwitch levels, out Exporting? exporting)
    {
        Exporting? wanted = null;
        ILoggerFactory? loggers = null;
        try
        {
            wanted = Exporting.For(_configuration, _fencing.Secrets);
            loggers = Create(wanted);
            wanted?.Start(loggers.CreateLogger<Daemon>());
            exporting = wanted;
            return loggers;
        }
        catch (Exception error) when (_configuration.Telemetry is not null)
        {
            wanted?.Dispose();
            loggers?.Dispose();

            // The exporter's message could quote the secret.
            _parts.Fail(AttentionCauses.TelemetryFailed, $"the exporter refuses its settings ({error.GetType().Name})");
            exporting = null;
            return Create(null);
        }

        ILoggerFactory Create(Exporting? collector) => LoggerFactory.Create(logging =>
        {
            DaemonLog.Configure(logging, levels, _configuration.LogFormat);
            collector?.AddTo(logging);
        });
    }

    /// <returns>Null if none is configured, or it can't be set up.</returns>
    private ArchiveKeeper? OpenArchive(ILoggerFactory loggers)
    {
        try
        {
            return ArchiveKeeper.Of(_configuration, loggers);
        }
        catch (Exception error)
        {
            _parts.Fail(AttentionCauses.ArchiveFailed, $"the database driver refuses archive.connection: {error.Message}");
            return null;
        }
    }

    /// <summary>Sets the parts up without reaching any server, and returns what has failed.</summary>
    private async Task<IEnumerable<string>> TryPartsAsync()
    {
        using var levels = new LogLevelSwitch(LogLevel.None, TimeProvider.System);
        using ILoggerFactory loggers = OpenLog(levels, out Exporting? exporting);
        exporting?.Dispose();
        await using ArchiveKeeper? archive = OpenArchive(loggers);
        return _parts.Items.Select(item => $"{_configuration.File}: {item.Detail}");
    }

    private void WatchTelemetry(Exporting? exporting)
    {
        if (exporting is not null)
        {
            _parts.Watch(AttentionCauses.TelemetryFailed, () => exporting.Trouble);
        }
        else if (_configuration.Telemetry?.Authorization is { } reference && WhyUnreadable(reference) is { } why)
        {
            _parts.Fail(AttentionCauses.TelemetryFailed, $"telemetry.authorization: {why}");
        }
    }

    [LoggerMessage(5335, LogLevel.Warning, "The node runs, but {Problem}")]
    private static partial void LogPartFailed(ILogger log, string problem);
}
