namespace Cluster.Api.Cli.Locking;

/// <summary>The keeper's last message, sent after the command's processes have ended and the lock is released.</summary>
/// <param name="Code">What clusterctl exits with.</param>
/// <param name="Complaint">For the user; empty if the code is the command's own.</param>
internal sealed record KeeperReport(int Code, string Complaint = "")
{
    /// <summary>lockd may not have seen the release.</summary>
    public bool MayLeaveOrphan { get; init; }
}
