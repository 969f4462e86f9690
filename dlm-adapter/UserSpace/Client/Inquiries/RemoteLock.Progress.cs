using Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Client;

/// <content>Progress against the deadline on a blocking notice.</content>
internal sealed partial class RemoteLock
{
    // A holder may report after every small write; lockd's shortest notice timeout is a second.
    private const long ProgressPauseMs = 50;

    private long _reportAgainAt;

    /// <summary>The lock's number in its session.</summary>
    public ulong SessionNumber => Number;

    public override void ReportProgress()
    {
        long now = Environment.TickCount64;
        if (now >= Volatile.Read(ref _reportAgainAt) && client.TakesProgress && base.IsValid)
        {
            Volatile.Write(ref _reportAgainAt, now + ProgressPauseMs);
            client.Send(new ClientMessage { ReportProgress = new ReportProgress { Lock = Number } });
        }
    }
}
