namespace Cluster.Locks.LinuxKernel.Tests.Simulation;

/// <summary>One lock space of a <see cref="KernelModel"/>, from its creation until it is freed.</summary>
internal sealed class ModelSpace(KernelModel kernel, string name)
{
    public KernelModel Kernel => kernel;

    public string Name => name;

    public uint Id { get; set; }

    public CallerState Caller { get; set; }

    public Locking Locking { get; set; }

    /// <summary>event_done was written while no event waited.</summary>
    public bool HoldsAnswer { get; set; }

    /// <summary>A takeover answered it on a guess, so the controller cannot stop it before its release.</summary>
    public bool WasAnsweredAhead { get; set; }

    public bool IsGfs2 => name != "c";

    /// <summary>Its file system has released it with a dirty journal.</summary>
    public bool IsWithdrawn { get; set; }

    public bool HasRecovered { get; set; }

    /// <summary>The generation for which it was last started.</summary>
    public ulong Generation { get; set; }

    public SortedDictionary<uint, ModelMember> Members { get; } = [];

    /// <summary>Its user may hold locks, and may have a dirty journal.</summary>
    public bool IsInUse => Caller == CallerState.Mounted;

    public override string ToString() => $"{name} on n{kernel.Node} ({Caller}, {Locking})";
}

internal enum CallerState
{
    AwaitsOnlineAnswer,
    AwaitsRecovery,
    Mounted,
    AwaitsOfflineAnswer,
    Freeing,
}

internal enum Locking
{
    Stopped,
    Recovering,
    Running,
}

/// <param name="Entry">The node's comms entry at the time when the member was put into configfs.</param>
internal sealed record ModelMember(CommsEntry? Entry)
{
    /// <summary>The lock space with which it has recovered, and whose locks it therefore keeps.</summary>
    public ModelSpace? Known { get; set; }
}

internal sealed class CommsEntry(string address)
{
    public string Address => address;

    /// <summary>Its sequence numbers fit only the kernel that it first spoke to.</summary>
    public KernelModel? SpokeTo { get; set; }
}
