using System.Buffers;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>
/// A cluster for tests of code that takes locks: no daemon, no socket and no disk. Its members are the real in-process manager,
/// connected by an <see cref="InMemoryLink"/>. The test takes the place of failure detection and of the fence device: nothing
/// that a failed node held is granted before <see cref="InMemoryNode.Fence"/>, unless its lock space accepts an expired lease.
/// Thread-safe.
/// </summary>
public sealed class InMemoryCluster : IAsyncDisposable
{
    private const int MaxNameLength = 64;
    private static readonly SearchValues<char> s_nameCharacters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789._-");

    private readonly List<InMemoryNode> _nodes = [];

    // Stands for the position in the replicated log, from which incarnations and members get their numbers.
    private ulong _index;
    private bool _isDisposed;
    private TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Makes an empty cluster that runs in real time.</summary>
    public InMemoryCluster()
    {
    }

    /// <summary>Makes an empty cluster whose requests time out only when the test advances <paramref name="time"/>.</summary>
    /// <param name="time">Such as a FakeTimeProvider. Advancing it also brings the next search for deadlocks forward.</param>
    public InMemoryCluster(TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(time);
        Time = time == TimeProvider.System ? null : time;
    }

    /// <summary>Null for real time.</summary>
    internal TimeProvider? Time { get; }

    /// <summary>Ends with the next change of a node. Read under the gate.</summary>
    internal Task NextChange => _changed.Task;

    /// <summary>Guards the nodes and the groups. No lock manager is called under it.</summary>
    internal Lock Gate { get; } = new();

    internal Dictionary<string, InMemoryGroup> Groups { get; } = [];

    internal InMemoryLink Link { get; } = new();

    /// <summary>For benchmarks: members use TLS on loopback instead of the link, and a failure does not cut it.</summary>
    internal bool UsesSockets { get; init; }

    /// <summary>Adds a node that is up and holds its lease.</summary>
    /// <param name="name">Its name in messages and logs.</param>
    /// <exception cref="ArgumentException">The name is empty, or another node has it.</exception>
    /// <exception cref="ObjectDisposedException">The cluster was disposed.</exception>
    public InMemoryNode AddNode(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        lock (Gate)
        {
            ThrowIfDisposed();
            if (_nodes.Exists(node => node.Name == name))
            {
                throw new ArgumentException($"cannot add node {name}: it exists; choose another name", nameof(name));
            }

            InMemoryNode added = new(this, new NodeId((uint)_nodes.Count + 1), name, NextIncarnation());
            _nodes.Add(added);
            return added;
        }
    }

    /// <summary>Disposes all lock spaces that were joined on its nodes.</summary>
    public async ValueTask DisposeAsync()
    {
        LockSpace[] spaces;
        lock (Gate)
        {
            _isDisposed = true;
            spaces = [.. _nodes.SelectMany(node => node.Spaces)];
        }

        // All at once, and first: no waiter is to get a lock just because its holder was disposed a moment earlier.
        Array.ForEach(spaces, space => space.End("the in-memory cluster was disposed"));
        foreach (LockSpace space in spaces)
        {
            await space.DisposeAsync().ConfigureAwait(false);
        }
    }

    internal void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_isDisposed, this);

    internal MembershipSnapshot SnapshotAt(InMemoryNode self)
    {
        lock (Gate)
        {
            NodeSnapshot[] nodes =
            [
                .. _nodes.Select(node =>
                    new NodeSnapshot(node.Id, node.Name, node.Incarnation, node.State) { IsDraining = node.IsDraining }),
            ];
            return new MembershipSnapshot(EventPosition.AfterIndex(_index), new Epoch(_index), self.Id, nodes);
        }
    }

    /// <exception cref="MembershipException">A daemon would refuse the join.</exception>
    internal InMemoryMember Join(InMemoryNode node, GroupJoinOptions options)
    {
        if (options.Group is not { Length: > 0 and <= MaxNameLength }
            || options.Group.AsSpan().ContainsAnyExcept(s_nameCharacters))
        {
            throw new MembershipException(
                $"cannot join '{options.Group}': a lock space's name has 1 to {MaxNameLength} characters of a-z 0-9 . _ -");
        }

        lock (Gate)
        {
            ThrowIfDisposed();
            if (node.State != NodeLifeState.Up)
            {
                throw new MembershipException($"cannot join {options.Group}: node {node.Name} has failed; restart it");
            }

            if (!Groups.TryGetValue(options.Group, out InMemoryGroup? group))
            {
                Groups.Add(options.Group, group = new InMemoryGroup(options.Group, Gate));
            }

            return group.Join(new MemberId(++_index), node, options);
        }
    }

    /// <summary>Called under the gate.</summary>
    internal Incarnation NextIncarnation() => new(++_index);

    /// <summary>Has the members read the nodes again. Called under the gate.</summary>
    internal void Publish()
    {
        _index++;
        _changed.SetResult();
        _changed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Sets a node's state, and has the groups act on it. Called under the gate.</summary>
    internal void Change(InMemoryNode node, NodeLifeState state)
    {
        Publish();
        node.State = state;
        foreach (InMemoryGroup group in Groups.Values)
        {
            group.OnChanged(node);
        }
    }
}
