using Cluster.Client;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// An empty file beside the socket for each lock space that was joined on first use and not left for being unused. By these the
/// next lockd tells a client that returns from one that only says so.
/// </summary>
internal sealed class SpaceMarks
{
    // A daemon that has just restarted may not list all groups yet.
    private const int SweepsUntilForgotten = 10;

    private readonly Lock _gate = new();
    private readonly HashSet<string> _marked = [];

    // The lock spaces that have files here but no member, and for how many sweeps their groups have been missing.
    private readonly Dictionary<string, int> _leftovers;
    private readonly ReplayFiles _replayFiles;
    private readonly SocketFiles _files;
    private readonly ILogger _logger;

    public SpaceMarks(string socketPath, ILogger logger)
    {
        (_files, _logger) = (new SocketFiles(socketPath), logger);
        Try(() => _marked.UnionWith(_files.SpacesWith(SpaceFile.Joined)));
        _leftovers = All().Where(space => !_files.MayBeOfOtherSocket(space)).ToDictionary(space => space, _ => 0);
        _replayFiles = new ReplayFiles(socketPath, logger);
    }

    /// <summary>Reads no file, so a socket loop may ask.</summary>
    public bool Has(string space)
    {
        lock (_gate)
        {
            return _marked.Contains(space);
        }
    }

    public string[] All()
    {
        lock (_gate)
        {
            return [.. _marked];
        }
    }

    public void Set(string space, bool isJoined)
    {
        lock (_gate)
        {
            _ = isJoined ? _marked.Add(space) : _marked.Remove(space);
            _leftovers.Remove(space);
        }

        if (!isJoined)
        {
            _replayFiles.SetBarred(space, isBarred: false); // Nothing is left to replay.
        }

        Try(() => _files.Mark(SpaceFile.Joined, space, isJoined));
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
                    Try(() => _files.Delete(SpaceFile.Summary, space));
                    Set(space, isJoined: false);
                }
            }
        }
    }

    private TestimonyFile TestimonyOf(string space) => new(_files.Socket, space, _logger);

    private void Try(Action access)
    {
        try
        {
            access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Log.SpaceMarksFailed(_logger, _files.Socket, e.Message);
        }
    }
}
