using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// An empty file beside the socket for each lock space that was joined on first use and not left for being unused. By these the
/// next lockd tells a client that returns from one that only says so. Nothing is synced: no client outlives the machine.
/// </summary>
internal sealed class SpaceMarks
{
    private const string Suffix = ".joined";

    private readonly Lock _gate = new();
    private readonly HashSet<string> _paths = [];
    private readonly string _socket;
    private readonly ILogger _logger;

    public SpaceMarks(string socketPath, ILogger logger)
    {
        (_socket, _logger) = (Path.GetFullPath(socketPath), logger);
        Try(() => _paths.UnionWith(Directory.GetFiles(Path.GetDirectoryName(_socket)!, $"*{Suffix}")));
    }

    /// <summary>Reads no file, so a socket loop may ask.</summary>
    public bool Has(string space)
    {
        lock (_gate)
        {
            return _paths.Contains(PathOf(space));
        }
    }

    public string[] All()
    {
        string prefix = $"{_socket}.";
        lock (_gate)
        {
            return [.. _paths.Select(path => path[..^Suffix.Length])
                .Where(stem => stem.StartsWith(prefix, StringComparison.Ordinal)).Select(stem => stem[prefix.Length..])];
        }
    }

    public void Set(string space, bool isJoined)
    {
        string path = PathOf(space);
        lock (_gate)
        {
            _ = isJoined ? _paths.Add(path) : _paths.Remove(path);
        }

        Try(isJoined ? () => File.WriteAllText(path, "") : () => File.Delete(path));
    }

    private string PathOf(string space) => $"{_socket}.{space}{Suffix}";

    private void Try(Action access)
    {
        try
        {
            access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.SpaceMarksFailed(_logger, _socket, e.Message);
        }
    }
}
