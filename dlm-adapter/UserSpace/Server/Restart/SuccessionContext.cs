using System.Collections.Concurrent;
using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>What the <see cref="SuccessionHost"/>s of one lockd share.</summary>
/// <param name="Membership">The connection to the daemon.</param>
/// <param name="Settings">lockd's settings.</param>
/// <param name="Spaces">Joins lock spaces.</param>
/// <param name="Replay">The files, and the terms of replays.</param>
/// <param name="Logger">Where to log.</param>
/// <param name="Stopping">Signalled when lockd begins to stop.</param>
internal sealed record SuccessionContext(
    IMembershipClient Membership,
    LockdSettings Settings,
    ServedSpaces Spaces,
    SessionReplay Replay,
    ILogger Logger,
    CancellationToken Stopping)
{
    private const int MaxRecordedMembers = 65_536;

    private readonly ConcurrentDictionary<MemberId, bool> _recorded = [];
    private volatile bool _isForGood;

    /// <summary>
    /// Held while a recorded session becomes an open one, or may end unplaced. Taken before a lock space's gate.
    /// </summary>
    public Lock Placing { get; } = new();

    public DrainRejoins Rejoins { get; } = new(Membership, Settings, Spaces);

    public SuccessionFacts Facts =>
        FactsOf(Membership.Current) with
        {
            IsHandingOver = Replay.IsHandingOver,
            IsStopping = Stopping.IsCancellationRequested,
            IsForGood = _isForGood,
        };

    /// <summary>Only the facts about the node.</summary>
    public static SuccessionFacts FactsOf(MembershipSnapshot now) => now.Find(now.Self) is { } node
        ? new() { Incarnation = node.Incarnation.Value, DownAt = node.State == NodeLifeState.Up ? 0 : now.Position.Index }
        : default;

    public void EndForGood() => _isForGood = true;

    /// <summary>A record of grants has had all sessions of this member.</summary>
    public void NoteRecorded(MemberId member)
    {
        if (_recorded.Count < MaxRecordedMembers)
        {
            _recorded[member] = true;
        }
    }

    public bool IsRecorded(MemberId member) => _recorded.ContainsKey(member);
}
