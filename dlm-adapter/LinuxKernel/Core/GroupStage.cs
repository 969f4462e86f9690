namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>Where this process stands with a lock space's group. At most one request is under way.</summary>
internal enum GroupStage
{
    Out,
    Joining,
    Adopting,
    In,
    Leaving,
}
