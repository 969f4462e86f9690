namespace Cluster.Locks;

/// <summary>
/// Blocking notices on their way to the user of one lock, in order. One that says no more than one before it is dropped, and so
/// is one that the lock, as it is held by the time of its delivery, does not stand in the way of.
/// </summary>
public struct PendingNotices
{
    // Four bits a mode, the first one lowest. NL blocks nobody and is blocked by nobody: 0 ends the list. Each mode covers the
    // weaker ones, so there can't be more than five.
    private uint _modes;

    /// <summary>True when nothing is on its way.</summary>
    public readonly bool IsEmpty => _modes == 0;

    /// <summary>A notice came. False when it was dropped, because one before it is equal or stronger.</summary>
    public bool Add(LockMode blocked)
    {
        int end = 0;
        for (uint rest = _modes; rest != 0; rest >>= 4)
        {
            if (LockCompatibility.Covers((LockMode)(rest & 0xF), blocked))
            {
                return false;
            }

            end += 4;
        }

        _modes |= (uint)blocked << end;
        return blocked != LockMode.NL;
    }

    /// <summary>Takes the next notice that concerns a holder in mode <paramref name="held"/>; false when none is left.</summary>
    public bool TryTake(LockMode held, out LockMode blocked)
    {
        while (_modes != 0)
        {
            blocked = (LockMode)(_modes & 0xF);
            _modes >>= 4;
            if (!LockCompatibility.AreCompatible(held, blocked))
            {
                return true;
            }
        }

        blocked = LockMode.NL;
        return false;
    }
}
