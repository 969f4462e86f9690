using Cluster.Client.Processes;
using Cluster.Membership;

namespace Cluster.Runtime.Processes;

/// <summary>A process can be several <see cref="Holder"/>s of one member; each is released by itself.</summary>
internal readonly record struct HolderKey(ProcessIdentity Process, bool IsGuard = false, MemberId Origin = default);
