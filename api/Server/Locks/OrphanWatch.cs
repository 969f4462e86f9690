using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Locks;

/// <summary>
/// Finds the orphans that keep requests waiting, and the kernels that still recover although their group is ready. Only the lock
/// managers know them, so they are asked, but only while the health status is being read. No reader waits for a manager that is
/// stuck. In a large cluster only the leader searches, and the others ask it: with every node being scraped, the questions would
/// otherwise grow with the square of the cluster.
/// </summary>
/// <param name="cluster">This node.</param>
/// <param name="ask">Gets the result of <see cref="AnswerAsync"/> from the node with that id.</param>
internal sealed class OrphanWatch(ICluster cluster, Func<uint, CancellationToken, Task<string>> ask)
{
    public const string Topic = "orphans";

    private const int MaxAnswered = 32;
    private const int SpacesAtOnce = 8;

    private static readonly TimeSpan s_maxWait = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan s_leaderTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_pausePerMember = TimeSpan.FromMilliseconds(20);

    private readonly Lock _gate = new();
    private readonly LockInspector _inspector = new(cluster);
    private readonly ConcurrentDictionary<string, AttentionDocument?> _found = new();
    private readonly ConcurrentDictionary<string, ulong> _recovered = new();
    private Task _search = Task.CompletedTask;
    private long _searchedAt;
    private long _readAt;
    private int _members;

    /// <summary>An item for each lock space with such a request, as of the latest search.</summary>
    public IReadOnlyList<AttentionDocument> Found =>
        [.. _found.Values.OfType<AttentionDocument>().OrderBy(item => item.Subject, StringComparer.Ordinal)];

    public async Task<string> AnswerAsync(CancellationToken cancellation)
    {
        await RefreshAsync(cancellation).ConfigureAwait(false);
        IReadOnlyList<AttentionDocument> found = Found;
        AttentionDocument[] answered = [.. found.Take(MaxAnswered)];
        if (found.Count > MaxAnswered)
        {
            string more = $"the leader's status lists {found.Count - MaxAnswered} more such lock spaces";
            answered[^1] = answered[^1] with { Problem = $"{answered[^1].Problem}; {more}" };
        }

        return JsonSerializer.Serialize(answered, ApiJson.Default.IReadOnlyListAttentionDocument);
    }

    /// <summary>Starts a search if one is due. A reader that polls does not wait for it: its next read has the result.</summary>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        Task awaited = Task.CompletedTask;
        lock (_gate)
        {
            if (_search.IsCompleted && Stopwatch.GetElapsedTime(_searchedAt) >= s_pause + (_members * s_pausePerMember))
            {
                _searchedAt = Stopwatch.GetTimestamp();
                _search = Task.Run(SearchAsync, CancellationToken.None);
                awaited = Stopwatch.GetElapsedTime(_readAt) >= s_pause ? _search : awaited;
            }

            _readAt = Stopwatch.GetTimestamp();
        }

        await awaited.WaitAsync(s_maxWait, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // It fails only if the node's loop does not answer, which its readers find out themselves.
    private async Task SearchAsync()
    {
        ClusterDocument now = await cluster.ReadAsync(CancellationToken.None).ConfigureAwait(false);
        GroupDocument[] spaces = [.. now.Groups.Where(group => group.Kind is "lockd" or "kernel" or "kernel-sctp")];
        foreach (string gone in _found.Keys.Except(spaces.Select(space => space.Name)))
        {
            _found.TryRemove(gone, out _);
            _recovered.TryRemove(gone, out _);
        }

        // A leader of an older release does not know the question.
        NodeDocument? leader = now.Nodes.FirstOrDefault(node => node.Leader);
        if (now.IsLarge() && leader?.Name != now.AnsweredBy && leader is not { FeatureLevel: < FeatureLevels.Tolerance })
        {
            _members = 0;
            var items = leader is null || spaces.Length == 0 ? [] : await AskLeaderAsync(leader.Id).ConfigureAwait(false);
            Array.ForEach(spaces, space => _found[space.Name] = items.FirstOrDefault(item => item.Subject == space.Name));
            return;
        }

        _members = spaces.Sum(space => space.Members.Count);
        await Parallel.ForEachAsync(
            spaces,
            new ParallelOptions { MaxDegreeOfParallelism = SpacesAtOnce },
            async (space, cancellation) => _found[space.Name] = await FindAsync(now, space, cancellation).ConfigureAwait(false))
            .ConfigureAwait(false);
    }

    private async Task<AttentionDocument?> FindAsync(ClusterDocument now, GroupDocument space, CancellationToken cancellation)
    {
        if (space.Kind == "lockd")
        {
            return OrphanAdvice.Of(
                space.Name, await _inspector.ReadWaitsForOrphansAsync(now, space, cancellation).ConfigureAwait(false));
        }

        // The answer takes a walk through the kernel's locks, so a generation that has recovered is not asked again.
        if (space.State != GroupState.Ready || (_recovered.TryGetValue(space.Name, out ulong known) && known == space.Generation))
        {
            return null;
        }

        LockSpaceDocument read = await _inspector.ReadSpaceAsync(now, space, cancellation).ConfigureAwait(false);
        if (read.Members.All(member => member.Report is { State: "granting" } report && report.Generation == space.Generation))
        {
            _recovered[space.Name] = space.Generation;
        }

        return KernelAdvice.Of(read);
    }

    private async Task<IReadOnlyList<AttentionDocument>> AskLeaderAsync(uint leader)
    {
        using var limit = new CancellationTokenSource(s_leaderTimeout);
        try
        {
            string answer = await ask(leader, limit.Token).ConfigureAwait(false);
            return JsonSerializer.Deserialize(answer, ApiJson.Default.IReadOnlyListAttentionDocument) ?? [];
        }
        catch (Exception error) when (error is InspectionException or OperationCanceledException or JsonException)
        {
            return Found;
        }
    }
}
