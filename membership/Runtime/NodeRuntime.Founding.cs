using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Runtime;

/// <content>What a node does that meets a later founding of its cluster.</content>
public sealed partial class NodeRuntime
{
    private readonly RefusedFoundings _refused;
    private int _overtaken;

    /// <summary>
    /// The cluster goes on without this node's data. Together with other nodes of before it could form a second one, so it ends, and does not start on them again. On a link's thread.
    /// </summary>
    /// <remarks>
    /// A node that has long had a quorum is no former voter that has come back: more likely somebody tries out a backup, or recovered a node that was only cut off. Former voters meet the others
    /// within a second of when they can hear each other, however long they have run alone. What such a node has refused once it refuses for good: it would meet the same one again after each restart
    /// and each lapse of its quorum.
    /// </remarks>
    private void Overtaken(Founding later, string why)
    {
        if (_refused.Contains(later) || (IsQuorate && BootTime.Now > Status.QuorateSince + _options.SettledAfter))
        {
            if (_refused.Refuse(later))
            {
                RuntimeLog.NotOvertaken(_logger, why);
                _ = Task.Run(SaveRefused);
            }
        }
        else if (Interlocked.Exchange(ref _overtaken, 1) == 0)
        {
            // A member of the old cluster disproves that all had stopped, so an operator has to look at it.
            bool isInvited = later.InvitesFormerNodes && _lease.Current.Incarnation.Value == 0;

            // It ends the process; where that is left to the owner, it fails as any other end does.
            _ = Task.Run(() => EndOvertaken(why, isInvited));
        }
    }

    private void SaveRefused()
    {
        try
        {
            _refused.Save();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            RuntimeLog.BackgroundFailed(_logger, "recording which recovered copy of the cluster this node refuses (do not restart this node until that cluster is stopped)", e.Message);
        }
    }

    private void EndOvertaken(string why, bool isInvited)
    {
        try
        {
            why = isInvited && Rejoining.IsSafe(_options.DataDirectory, _options.Self) ? Rejoining.Reason : why;
            DataDirectory.NoteOvertaken(_options.DataDirectory, why);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            // It ends all the same, and will find out again when it is started.
            RuntimeLog.BackgroundFailed(_logger, "recording that the cluster was recovered or restored", e.Message);
        }

        Fail("continuing with this data folder", new OvertakenException(why));
    }
}
