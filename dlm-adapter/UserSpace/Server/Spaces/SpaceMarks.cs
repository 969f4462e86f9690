using Cluster.Client;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// An empty file beside the socket for each lock space that was joined on first use and not left for being unused. By these the
/// next lockd tells a client that returns from one that only says so. Nothing is synced: no client outlives the machine.
/// </summary>
internal sealed class SpaceMarks
{
    private const string Suffix = ".joined";

    // A daemon that has just restarted may not list all groups yet.
    private const int SweepsUntilForgotten = 10;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _paths = [];

    // The lock spaces that have files here but no member, and for how many sweeps their groups have been missing.
    private readonly Dictionary<string, int> _leftovers;
    private readonly ReplayFiles _replayFiles;
    private readonly string _socket;
    private readonly ILogger _logger;

    public SpaceMarks(string socketPath, ILogger logger)
    {
        (_socket, _logger) = (Path.GetFullPath(socketPath), logger);
        Try(() => _paths.UnionWith(Directory.GetFiles(Path.GetDirectoryName(_socket)!, $"*{Suffix}")));
        _leftovers = All().Where(space => !IsOfOtherSocket(space)).ToDictionary(space => space, _ => 0);
        _replayFiles = new ReplayFiles(socketPath, logger);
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
            _leftovers.Remove(space);
        }

        if (!isJoined)
        {
            _replayFiles.SetBarred(space, isBarred: false); // Nothing is left to replay.
        }

        Try(isJoined ? () => File.WriteAllText(path, "") : () => File.Delete(path));
    }

    /// <summary>After a member has left. The files that it has kept for a successor go when the group is forgotten.</summary>
    public void NoteLeft(string space)
    {
        if (Has(space) || TestimonyOf(space).Exists)
        {
            lock (_gate)
            {
                _leftovers[space] = 0;
            }
        }
    }

    /// <summary>Deletes the files of former members whose groups the cluster has forgotten, and that so have no holder.</summary>
    public void DropForgotten(MembershipSnapshot cluster)
    {
        // Under the gate, or a join in between would lose its mark.
        lock (_gate)
        {
            foreach ((string space, int missing) in _leftovers.ToArray())
            {
                _leftovers[space] = cluster.HoldsLease && cluster.Find(space) is null ? missing + 1 : 0;
                if (_leftovers[space] >= SweepsUntilForgotten)
                {
                    TestimonyOf(space).Save([]);
                    Try(() => File.Delete(SummaryFile.PathOf(_socket, space)));
                    Set(space, isJoined: false);
                }
            }
        }
    }

    // Another socket's name may begin with this one's.
    private bool IsOfOtherSocket(string space) =>
        space.Index().Any(each => each.Item == '.' && Path.Exists($"{_socket}.{space[..each.Index]}"));

    private TestimonyFile TestimonyOf(string space) => new(_socket, space, _logger);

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
