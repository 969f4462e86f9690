using Cluster.Api.Archive;
using Cluster.Api.Archive.Keeping;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Configuration;
using Cluster.Fencing;

namespace Cluster.Api.Server.History;

/// <summary>The archive of one node, from the configuration: connections for questions, and the archiver with its own.</summary>
internal sealed class ArchiveKeeper : IAsyncDisposable
{
    /// <summary>A question that takes longer is answered from what the cluster remembers.</summary>
    private static readonly TimeSpan s_questionPatience = TimeSpan.FromSeconds(10);

    private readonly ArchiveDatabase _writing;
    private readonly ILoggerFactory _loggers;
    private readonly CancellationTokenSource _ending = new();
    private Task _ended = Task.CompletedTask;

    private ArchiveKeeper(ArchiveOptions options, ILoggerFactory loggers)
    {
        _loggers = loggers;
        _writing = new ArchiveDatabase(options);
        Questions = new ArchiveDatabase(options with { Patience = s_questionPatience });
    }

    /// <summary>For questions.</summary>
    public ArchiveDatabase Questions { get; }

    /// <summary>Null where none is configured. Connects to nothing yet.</summary>
    public static ArchiveKeeper? Of(DaemonConfiguration configuration, ILoggerFactory loggers) => configuration.Archive is { } archive
        ? new ArchiveKeeper(
            new ArchiveOptions
            {
                Cluster = configuration.Cluster,
                Node = configuration.Self.Name,
                Connection = archive.Connection,
                Password = archive.Password is { } reference ? () => PasswordOf(reference, configuration.BaseDirectory) : null,
                Schema = archive.Schema,
                RetentionMonths = archive.RetentionMonths,
            },
            loggers)
        : null;

    /// <summary>Archiving is to end; whoever says so does not wait for it. To take a statement back, a connection of its own is opened, which may take seconds.</summary>
    public void End() => _ended = _ending.CancelAsync();

    /// <summary>Archives until <see cref="End"/>, or until it is stopped.</summary>
    public async Task RunAsync(ICluster cluster, OptionalParts parts, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, _ending.Token);
        var archiver = new Archiver(_writing, new ClusterHistorySource(cluster), new ArchivePace(), _loggers.CreateLogger<Archiver>(), TimeProvider.System);
        parts.Watch(Contract.AttentionCauses.ArchiveFailed, () => archiver.Status.Trouble);
        using var metrics = new ArchiveMetrics(archiver.Status, TimeProvider.System);
        await archiver.RunAsync(either.Token).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await _ended.ConfigureAwait(false);
        await _writing.DisposeAsync().ConfigureAwait(false);
        await Questions.DisposeAsync().ConfigureAwait(false);
        _ending.Dispose();
    }

    private static string PasswordOf(string reference, string directory)
    {
        try
        {
            return new SecretSource(directory).Resolve(reference);
        }
        catch (FenceConfigurationException error)
        {
            throw new ArchiveException(ArchiveFault.Unavailable, $"archive.password: {error.Message}");
        }
    }
}
