using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Cluster;

/// <summary>Collects the other daemons' <see cref="PathAdvice.Own"/> items, but only while the status is being read.</summary>
/// <param name="peers">The nodes to ask.</param>
/// <param name="ask">Gets those items from one of them, as JSON.</param>
internal sealed class PeerFindings(Func<Task<uint[]>> peers, Func<uint, CancellationToken, Task<string>> ask)
{
    public const string Topic = "paths";

    private static readonly TimeSpan s_maxWait = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<uint, IReadOnlyList<AttentionDocument>> _found = new();
    private Task _round = Task.CompletedTask;
    private long _askedAt;
    private long _readAt;

    public IReadOnlyList<AttentionDocument> Found => [.. _found.ToArray().OrderBy(at => at.Key).SelectMany(at => at.Value)];

    /// <summary>Starts a round if one is due. A reader that polls does not wait for it: its next read has the result.</summary>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        Task awaited = Task.CompletedTask;
        lock (_gate)
        {
            if (_round.IsCompleted && Stopwatch.GetElapsedTime(_askedAt) >= s_interval)
            {
                _askedAt = Stopwatch.GetTimestamp();
                _round = Task.Run(AskAllAsync, CancellationToken.None);
                awaited = Stopwatch.GetElapsedTime(_readAt) >= s_interval ? _round : awaited;
            }

            _readAt = Stopwatch.GetTimestamp();
        }

        await awaited.WaitAsync(s_maxWait, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task AskAllAsync()
    {
        uint[] asked = await peers().ConfigureAwait(false);
        foreach (uint gone in _found.Keys.Except(asked))
        {
            _found.TryRemove(gone, out _);
        }

        await Task.WhenAll(asked.Select(AskAsync)).ConfigureAwait(false);
    }

    private async Task AskAsync(uint peer)
    {
        using var limit = new CancellationTokenSource(s_interval);
        try
        {
            string answer = await ask(peer, limit.Token).ConfigureAwait(false);
            _found[peer] = JsonSerializer.Deserialize(answer, ApiJson.Default.IReadOnlyListAttentionDocument) ?? [];
        }
        catch (Exception error) when (error is InspectionException or OperationCanceledException or JsonException)
        {
            _found.TryRemove(peer, out _);
        }
    }
}
