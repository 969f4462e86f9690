namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>What a starting controller finds in the kernel.</summary>
/// <param name="Spaces">The lock spaces, without one that is visibly being freed.</param>
/// <param name="Comms">The nodes that have a comms entry.</param>
internal sealed record KernelSurvey(IReadOnlyList<FoundSpace> Spaces, IReadOnlyList<uint> Comms)
{
    /// <summary>The kernel reports a withdraw in its offline event, and can be told of another node's (6.18 and later).</summary>
    public bool HasReleaseRecover { get; init; }

    public FoundSpace? Find(string name) => Spaces.FirstOrDefault(space => space.Name == name);

    /// <summary>
    /// Only the lock spaces that were there before dlm-monitor was opened too. A newer one is left to its events, which may
    /// wait behind those of its predecessor; one that has gone since may have sent none.
    /// </summary>
    public KernelSurvey Since(KernelSurvey before) =>
        this with { Spaces = [.. Spaces.Where(space => before.Find(space.Name)?.HasId == space.HasId)] };
}

/// <param name="Name">Its name.</param>
/// <param name="HasId">False proves that its online event is unanswered, and that it has never been started.</param>
/// <param name="Nodes">Its nodes in configfs.</param>
/// <param name="Gfs2">The GFS2 that uses it.</param>
internal sealed record FoundSpace(string Name, bool HasId, IReadOnlyList<uint> Nodes, Gfs2State Gfs2 = Gfs2State.None);

internal enum Gfs2State
{
    None,
    Healthy,
    Withdrawn,
}
