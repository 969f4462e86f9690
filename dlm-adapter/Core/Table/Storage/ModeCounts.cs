using System.Runtime.CompilerServices;

namespace Cluster.Locks;

/// <summary>
/// How many locks want each mode above NL (which nobody is kept out of): what is wanted is known without walking a queue.
/// </summary>
[InlineArray(LockCompatibility.ModeCount - 1)]
internal struct ModeCounts
{
    private int _first;

    /// <summary>The modes that occur, as a set of bits (bit n: mode n).</summary>
    public readonly byte Set
    {
        get
        {
            int set = 0;
            for (int mode = 1; mode < LockCompatibility.ModeCount; mode++)
            {
                set |= this[mode - 1] > 0 ? 1 << mode : 0;
            }

            return (byte)set;
        }
    }

    public void Add(LockMode mode)
    {
        if (mode != LockMode.NL)
        {
            this[(int)mode - 1]++;
        }
    }

    public void Remove(LockMode mode)
    {
        if (mode != LockMode.NL)
        {
            Invariant.Check(this[(int)mode - 1] > 0, "a mode is taken off a count only after it was put on");
            this[(int)mode - 1]--;
        }
    }
}
