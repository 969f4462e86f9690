namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>What a starting controller finds in the kernel.</summary>
/// <param name="Spaces">The lock spaces, without one that is visibly being freed.</param>
/// <param name="Comms">The nodes that have a comms entry.</param>
internal sealed record KernelSurvey(IReadOnlyList<FoundSpace> Spaces, IReadOnlyList<uint> Comms)
{
    public FoundSpace? Find(string name) => Spaces.FirstOrDefault(space => space.Name == name);
}

/// <param name="Name">Its name.</param>
/// <param name="HasId">False proves that its online event is unanswered, and that it has never been started.</param>
/// <param name="Nodes">Its nodes in configfs.</param>
internal sealed record FoundSpace(string Name, bool HasId, IReadOnlyList<uint> Nodes);
