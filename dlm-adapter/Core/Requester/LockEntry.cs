using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// The one entry of a lock that is packed: all there is to know of its <see cref="LocalLock"/> and its <see cref="Route"/>. As a
/// rule it is the object that the lock's user has anyway (<see cref="IEntryLender"/>).
/// </summary>
internal class LockEntry
{
    /// <summary>What it is on.</summary>
    internal ResourceName Resource { get; set; }

    /// <summary>The <see cref="LockId.Number"/> of its id; 0 until the core knows it.</summary>
    internal ulong IdNumber { get; set; }

    internal FencingToken Token { get; private set; }

    internal LockMode Mode { get; private set; }

    /// <summary>See <see cref="WaitTerms.Owner"/>.</summary>
    internal virtual string? Owner => null;

    /// <summary>Of its route, while it is packed.</summary>
    internal MemberId Master { get; set; }

    /// <summary>The generation of <see cref="Route.Since"/>, while it is packed.</summary>
    internal uint Since { get; set; }

    /// <summary>Its newest operation; 0 unless it is packed. A lock that has had more stays unpacked.</summary>
    internal ushort Operation { get; set; }

    internal bool IsPacked => Operation != 0;

    /// <summary>An entry for a lock whose user lends none.</summary>
    internal static LockEntry For(LocalLock local)
    {
        LockEntry entry = local.Owner is { } owner ? new Owned(owner) : new LockEntry();
        (entry.Resource, entry.IdNumber) = (local.Resource, local.Number);
        entry.SetGrant(local.Mode, local.Token);
        return entry;
    }

    /// <summary>Whether it says of a lock what the core knows.</summary>
    internal bool Matches(LocalLock local) => Token == local.Token && Mode == local.Mode && Owner == local.Owner;

    private protected void SetGrant(LockMode mode, FencingToken token)
    {
        Invariant.Check(!IsPacked || (mode == Mode && token == Token), "a lock is unpacked before its grant changes");
        (Mode, Token) = (mode, token);
    }

    private sealed class Owned(string owner) : LockEntry
    {
        internal override string? Owner => owner;
    }
}
