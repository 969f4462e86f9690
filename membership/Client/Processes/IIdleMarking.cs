namespace Cluster.Client.Processes;

/// <summary>A group member whose idle holders may stay registered.</summary>
internal interface IIdleMarking
{
    /// <summary>Has the daemon release the holder if the mark is set when the member is gone. It must be set now.</summary>
    /// <exception cref="MembershipException">The daemon is older than 0.9.0, or does not find the mark set.</exception>
    Task MarkIdleAsync(HolderProcess holder, IdleMark mark, CancellationToken cancellation);
}
