using Cluster.Membership;

namespace Cluster.Client;

/// <summary>A kernel-held group in which this node has a member.</summary>
/// <param name="Group">The group's name.</param>
/// <param name="LockSpace">The kernel's name for it.</param>
/// <param name="Member">This node's member.</param>
public sealed record KernelGroup(string Group, string LockSpace, MemberId Member);
