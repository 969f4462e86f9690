namespace Cluster.Locks.LinuxKernel.Spaces;

/// <summary>A lock space of this node's kernel.</summary>
/// <param name="Name">The kernel's name for it.</param>
/// <param name="Group">Its group's name.</param>
/// <param name="Id">The number by which the kernel's messages name it; the same on all nodes.</param>
/// <param name="IsAdopted">An earlier process controlled it.</param>
internal sealed record KernelSpace(string Name, string Group, uint Id, bool IsAdopted);
