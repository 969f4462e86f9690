using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>A restart of the daemon that keeps the incarnation (docs/decisions/0013-a-restart-is-a-pause.md).</content>
public sealed partial class ClusterNode
{
    // A point outlasts the replacement of a hung daemon, but is void in a data folder that is restored later.
    private static readonly TimeSpan s_pointLife = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pointRenewal = TimeSpan.FromSeconds(10);

    private (LogIndex Commit, MonotonicTime At)? _continuation;
    private (LogIndex LastIndex, MonotonicTime At)? _pointStored;

    /// <summary>Whether the log has yet to decide on <see cref="MembershipOptions.Resumes"/>. Joins must wait then.</summary>
    public bool IsResuming => _resumer.Pending != Incarnation.None;

    /// <summary>The incarnation that local members belong to: the present one, or the one that is being resumed.</summary>
    public Incarnation LocalIncarnation => _isMember ? Incarnation : _resumer.Pending;

    private NodeId Partner => Log.Configuration.PartnerOf(_options.Self);

    /// <summary>Begins to prepare a restart; <see cref="RestartProgressAt"/> reports when the daemon may exit.</summary>
    /// <param name="grace">How long the other nodes are to wait for the next daemon; zero calls the restart off.</param>
    /// <param name="now">The time.</param>
    public void PrepareRestart(TimeSpan grace, MonotonicTime now)
    {
        Begin(now);
        _restart.Want(grace);
        Advance(now);
    }

    /// <summary>What stands in the way of the restart that is being prepared, or of preparing one. Changes nothing.</summary>
    /// <param name="now">The time.</param>
    /// <param name="grace">That of a restart which is not being prepared yet.</param>
    public RestartProgress RestartProgressAt(MonotonicTime now, TimeSpan grace = default)
    {
        RestartProgress progress = _restart.ProgressAt(now, _isMember ? Own : null, grace);
        return progress is { Refusal: null, WaitsFor: null } && _standoff.HasUnrecordedEvidence
            ? new RestartProgress(null, "the fence of its peer to be recorded")
            : progress;
    }

    /// <summary>What the next daemon needs if the other of two nodes fails meanwhile. No input may follow this call.</summary>
    public RestartPoint? RestartPointAt(MonotonicTime now) =>
        _isMember && Own is { IsRestarting: true } own && _standoff.HoldsAllCommits(Incarnation)
            ? PointUntil(now + own.RestartGrace) with { Turns = [.. _turns.With(Partner).Bindings] }
            : null;

    private RestartPoint PointUntil(MonotonicTime end) => new(
        Log.Status.Term, Log.Status.LastIndex, State.AppliedIndex, end,
        _maintenance.HasLastingRight ? _maintenance.Wait : TimeSpan.Zero);

    /// <summary>Lets the right to continue without a peer in maintenance outlive a crash of this daemon (L7).</summary>
    private void StorePoint(MonotonicTime now)
    {
        if (!_maintenance.HasLastingRight || !_standoff.HoldsAllCommits(LocalIncarnation))
        {
            _pointStored = null;
        }
        else if (_pointStored is not { } stored || stored.LastIndex != Log.Status.LastIndex || now > stored.At + s_pointRenewal)
        {
            _pointStored = (Log.Status.LastIndex, now);
            Effects.PointToStore = PointUntil(now + s_pointLife);
        }
    }

    private void TakeRestartPoint(MonotonicTime now)
    {
        if (Mutants.IsOn(_options.RestartMutations, RestartMutations.TakeStalePoint) && _options.RestartPoint is { } stale)
        {
            _continuation = (stale.CommitIndex, now);
        }

        if (IsResuming && _options.RestartPoint is { } point && now < point.ValidUntil
            && (point.Term, point.LastIndex) == (Log.Status.Term, Log.Status.LastIndex) && point.CommitIndex <= point.LastIndex)
        {
            _continuation = (point.CommitIndex, now + _settings.Timing.LeaseBound);
            _maintenance.Inherited = point;
            _turns.With(Partner).Bindings = point.Turns;
        }
    }

    /// <summary>For one of two nodes whose peer fails before it has confirmed that this process holds all commits.</summary>
    private void ContinueInStep(MonotonicTime now)
    {
        if (Mutants.IsOn(_options.RestartMutations, RestartMutations.InStepBeforeJoin))
        {
            Log.ContinueInStep(State.AppliedIndex, now);
        }

        // This process proposed its join, so all that was committed before it started precedes that entry.
        if (_isMember && _settings.Values.Quorum.TwoNode && !Log.Status.IsInStep)
        {
            Log.ContinueInStep(State.AppliedIndex, now);
        }

        if (_continuation is var (commit, at) && now >= at)
        {
            _continuation = null;
            Log.ContinueInStep(commit, now);
            _standoff.MetBefore(Partner, now);
        }
    }
}
