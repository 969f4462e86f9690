using System.Diagnostics.CodeAnalysis;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess.Quick;

namespace Cluster.Locks.InProcess;

/// <summary>
/// A lock taken by <see cref="LockSpace.TryLock"/>. It is held until <see cref="Unlock"/>; copies are the same lock. There is no blocking notice for
/// it: whoever else wants the resource waits, so hold it for a short time only.
/// </summary>
[SuppressMessage("Performance", "CA1815", Justification = "Held locks are never compared.")]
public readonly struct QuickLock : IDisposable
{
    private readonly QuickHold? _hold;
    private readonly long _number;

    internal QuickLock(QuickHold hold, long number)
    {
        _hold = hold;
        _number = number;
    }

    /// <summary>The mode that is held now.</summary>
    /// <exception cref="LockReleasedException">It was released before.</exception>
    public LockMode Mode
    {
        get
        {
            LockMode mode = Hold.Mode;
            return Hold.Is(_number) ? mode : throw QuickHold.Released();
        }
    }

    /// <summary>
    /// The token of its newest grant, as <see cref="HeldLock.Token"/>: greater than every one that was seen by a holder before it, here or elsewhere.
    /// </summary>
    /// <exception cref="LockReleasedException">It was released before.</exception>
    public FencingToken Token => Hold.GetToken(_number);

    /// <summary>True while the lock is held and this node may act on it: not released, not lost, and the node's lease runs.</summary>
    public bool IsValid => _hold is { Resource: { } resource } && _hold.Is(_number) && resource.MayBeUsed;

    private QuickHold Hold => _hold ?? throw QuickHold.Released();

    /// <summary>Changes the mode if that can be done without waiting; else the old one is held.</summary>
    /// <exception cref="ArgumentException">The mode is none of the six.</exception>
    /// <exception cref="LockReleasedException">It was released before.</exception>
    /// <exception cref="LockBusyException">Another thread converts it.</exception>
    public bool TryConvert(LockMode mode)
    {
        LockSpace.Check(mode);
        return Hold.TryConvert(_number, mode);
    }

    /// <summary>Gives the lock up. Never waits for another node.</summary>
    /// <exception cref="LockReleasedException">It was released before.</exception>
    /// <exception cref="LockBusyException">Another thread converts it.</exception>
    public void Unlock() => Hold.Release(_number);

    /// <inheritdoc cref="Unlock"/>
    public void Dispose() => Unlock();
}
