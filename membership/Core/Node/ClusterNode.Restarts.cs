using Cluster.Consensus;

namespace Cluster.Membership;

/// <content>A restart of the daemon that keeps the incarnation (docs/decisions/0013-a-restart-is-a-pause.md).</content>
public sealed partial class ClusterNode
{
    /// <summary>Whether the log has yet to decide on <see cref="MembershipOptions.Resumes"/>. Joins must wait then.</summary>
    public bool IsResuming => _resumer.Pending != Incarnation.None;

    /// <summary>The incarnation that local members belong to: the present one, or the one that is being resumed.</summary>
    public Incarnation LocalIncarnation => _isMember ? Incarnation : _resumer.Pending;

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
    public RestartProgress RestartProgressAt(MonotonicTime now, TimeSpan grace = default) =>
        _restart.ProgressAt(now, _isMember ? Own : null, grace);
}
