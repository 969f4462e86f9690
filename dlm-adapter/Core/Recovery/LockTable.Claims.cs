namespace Cluster.Locks;

/// <content>Claims that may be outdated.</content>
public sealed partial class LockTable
{
    /// <summary>Whether a lock that is here already conflicts with the claim, so that <see cref="Adopt"/> would fail.</summary>
    internal bool Excludes(in LockClaim claim)
    {
        TableResource? resource = FindLock(claim.Parent) is { } parent
            ? _subResources.Find(parent.Resource!, claim.Resource)
            : FindRoot(claim.Resource);
        return resource is not null && IsExcluded(resource, claim.Id, CertainMode(claim), claim.Range);
    }
}
