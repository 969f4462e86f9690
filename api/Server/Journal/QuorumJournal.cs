using System.Globalization;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Server.Journal;

/// <summary>
/// Turns this node's own view of quorum into log lines; no event can report a loss, as nothing commits without quorum. Pure.
/// </summary>
internal sealed class QuorumJournal
{
    /// <summary>A lease outlasts one election. A change of leader that takes two more, after split votes, is no loss.</summary>
    private const int ElectionsTolerated = 2;

    private bool _wasEverQuorate;
    private bool _isLossLogged;
    private MonotonicTime? _missingSince;

    /// <summary>Takes the node's current view.</summary>
    /// <param name="now">This machine's clock.</param>
    /// <param name="isQuorate">Whether the node knows that it is part of a majority.</param>
    /// <param name="followsLeader">Whether it is in contact with another node that leads.</param>
    /// <param name="timing">The timing in force.</param>
    /// <returns>Null if there is nothing new to log.</returns>
    public JournalLine? Observe(MonotonicTime now, bool isQuorate, bool followsLeader, MembershipTiming timing)
    {
        if (isQuorate)
        {
            JournalLine? line = !_wasEverQuorate ? new JournalLine(JournalKind.QuorumReached, "", "")
                : _isLossLogged && _missingSince is { } since
                    ? new JournalLine(JournalKind.QuorumRegained, "", Seconds(now - since))
                    : null;
            (_wasEverQuorate, _isLossLogged, _missingSince) = (true, false, null);
            return line;
        }

        _missingSince ??= now;
        if (!_wasEverQuorate || _isLossLogged || now - _missingSince.Value < ElectionsTolerated * timing.ElectionTimeoutMax)
        {
            return null;
        }

        _isLossLogged = true;
        return new JournalLine(
            JournalKind.QuorumLost,
            "",
            followsLeader
                ? "the leader does not renew this node's lease"
                : "no leader with a majority of the votes is reachable");
    }

    private static string Seconds(TimeSpan span) => span.TotalSeconds.ToString("0.0", CultureInfo.InvariantCulture);
}
