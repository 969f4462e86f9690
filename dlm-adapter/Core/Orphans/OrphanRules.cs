namespace Cluster.Locks;

/// <summary>
/// Which lock becomes an orphan, and which orphan a request adopts. <see cref="Hosting.OrphanTable"/> applies these rules in a
/// lock space, and <see cref="LockTable"/> for a caller that uses it directly.
/// </summary>
internal sealed class OrphanRules(LockTableMutations mutations)
{
    public bool OutlivesUser(bool isHeld, bool isPersistent)
    {
        if (Mutants.IsOn(mutations, LockTableMutations.OrphansLost))
        {
            return false;
        }

        return isHeld && isPersistent;
    }

    /// <summary>The first orphan that is held in exactly the requested mode, or null.</summary>
    /// <param name="orphans">Those that the request may adopt.</param>
    /// <param name="modeOf">An orphan's mode; null while a conversion may still change it.</param>
    /// <param name="mode">The requested mode.</param>
    /// <param name="refusal">The answer if none fits.</param>
    public T? Choose<T>(List<T> orphans, Func<T, LockMode?> modeOf, LockMode mode, out LockStatus refusal)
        where T : class
    {
        refusal = orphans.Count == 0 ? LockStatus.NotFound : LockStatus.Again;
        foreach (T orphan in orphans)
        {
            if (modeOf(orphan) == mode)
            {
                return orphan;
            }

            if (Mutants.IsOn(mutations, LockTableMutations.OrphansInAnyMode) && modeOf(orphan) is not null)
            {
                return orphan;
            }
        }

        return null;
    }
}
