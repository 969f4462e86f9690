namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>A write to sysfs or configfs. Each is complete when it returns, and prints as a line of the log.</summary>
internal abstract record KernelEffect : Effect
{
    /// <summary>Stops all locking and aborts a recovery. Granted locks stay granted, so this is no evidence.</summary>
    public sealed record Stop(string Space) : KernelEffect
    {
        public override string ToString() => $"{Space}: stop (control=0)";
    }

    /// <summary>Recovers with the nodes in configfs, which releases the locks of all others.</summary>
    public sealed record Start(string Space) : KernelEffect
    {
        public override string ToString() => $"{Space}: start recovery (control=1)";
    }

    public sealed record SetId(string Space, uint Id) : KernelEffect
    {
        public override string ToString() => $"{Space}: id=0x{Id:x8}";
    }

    /// <summary>Ends the wait of an online or offline event. If none waits, the kernel keeps the answer for the next.</summary>
    public sealed record Answer(string Space, MountError Error = MountError.None, string Reason = "") : KernelEffect
    {
        public override string ToString() =>
            Error == MountError.None ? $"{Space}: event_done=0" : $"lock space {Space} can't be joined: {Reason}";
    }

    /// <summary>The next recovery takes the node as new, and drops an earlier member with the same id.</summary>
    public sealed record AddNode(string Space, uint Node) : KernelEffect
    {
        public override string ToString() => $"{Space}: add node {Node}";
    }

    /// <summary>Only a kernel with <c>release_recover</c> takes a value other than 0.</summary>
    public sealed record RemoveNode(string Space, uint Node, uint LeaveValue) : KernelEffect
    {
        public override string ToString() => $"{Space}: remove node {Node}{(LeaveValue == 0 ? "" : " (release_recover)")}";
    }

    /// <summary>Removes the lock space and its nodes from configfs, if it is there.</summary>
    public sealed record RemoveSpace(string Space) : KernelEffect
    {
        public override string ToString() => $"{Space}: clear configfs";
    }

    public sealed record AddComms(uint Node, string Address) : KernelEffect
    {
        public override string ToString() => $"comms: add node {Node} at {Address}";
    }

    /// <summary>Closes the connection to a node, for all lock spaces.</summary>
    public sealed record RemoveComms(uint Node) : KernelEffect
    {
        public override string ToString() => $"comms: remove node {Node}";
    }
}
