using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>What the shell must do, in the order given. It reports the results of the cluster's requests as inputs.</summary>
internal abstract record Effect
{
    /// <summary>Keeps the record for the next process.</summary>
    public sealed record Save(ControllerRecord Record) : Effect;

    /// <summary>Asks whether the kernel's first recovery has had a reply from all members.</summary>
    /// <param name="Space">The lock space.</param>
    /// <param name="OrConnectedTo">If not null, working connections to all these addresses count too.</param>
    public sealed record CheckPeers(string Space, IReadOnlyList<string>? OrConnectedTo) : Effect;

    /// <summary>Asks whether the other members have stopped their kernels since this one left.</summary>
    /// <param name="Space">The lock space.</param>
    /// <param name="Last">This member has acknowledged no later generation, so a later one is ready only without it.</param>
    /// <param name="OrCannotStart">A group that is empty or awaits fencing counts too: its members acknowledge nothing.</param>
    public sealed record CheckStopped(string Space, Generation Last, bool OrCannotStart) : Effect
    {
        public bool IsMetBy(GroupSnapshot? group) => group?.Phase switch
        {
            GroupPhase.Ready => group.Generation.Value > Last.Value,
            GroupPhase.Starting => false,
            _ => OrCannotStart,
        };
    }

    /// <summary>The lock space stays stopped until an operator acts.</summary>
    public sealed record ReportHeld(string Space, string WaitsFor) : Effect;

    public sealed record Join(string Space) : Effect;

    /// <summary>Takes over this node's member: to go on with it, or, unless <c>IsInUse</c>, only to leave.</summary>
    public sealed record Adopt(string Space, bool IsInUse) : Effect;

    public sealed record Acknowledge(string Space, Generation Generation) : Effect;

    /// <summary>The kernel's use of the membership is over: whatever shares it must end too.</summary>
    public sealed record Close(string Space) : Effect;

    public sealed record Leave(string Space, uint LeaveValue) : Effect;

    /// <summary>Nothing is left of the lock space on this node.</summary>
    public sealed record Forget(string Space) : Effect;
}
