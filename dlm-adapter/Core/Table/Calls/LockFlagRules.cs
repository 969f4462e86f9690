namespace Cluster.Locks;

/// <summary>Which flags fit which operation.</summary>
public static class LockFlagRules
{
    private const LockFlags ConversionOnly = LockFlags.QueCvt | LockFlags.ConvDeadlk | LockFlags.NoDlckWt;
    private const LockFlags RequestOnly = LockFlags.Expedite | LockFlags.Persistent | LockFlags.Orphan;
    private const LockFlags Alternates = LockFlags.AltPr | LockFlags.AltCw;
    private const LockFlags OfUnlock = LockFlags.ValBlk | LockFlags.IvValBlk | LockFlags.ForceUnlock;

    /// <summary>True when <paramref name="flags"/> are legal on a new request for <paramref name="mode"/>.</summary>
    public static bool FitRequest(LockMode mode, LockFlags flags) =>
        LockCompatibility.IsDefined(mode)
        && (flags & (ConversionOnly | LockFlags.IvValBlk | LockFlags.ForceUnlock)) == 0
        && (flags & Alternates) != Alternates
        && ((flags & LockFlags.Expedite) == 0 || mode == LockMode.NL);

    /// <summary>
    /// True when <paramref name="flags"/> are legal on a conversion. An alternate mode is not for a holder of PW or EX: it would be
    /// less than what is held, and whether the value block is read or written would depend on which mode is granted.
    /// </summary>
    public static bool FitConversion(LockMode from, LockMode to, LockFlags flags) =>
        LockCompatibility.IsDefined(to)
        && (flags & (RequestOnly | LockFlags.ForceUnlock)) == 0
        && (flags & Alternates) != Alternates
        && ((flags & Alternates) == 0 || !LockCompatibility.IsExclusive(from))
        && ((flags & LockFlags.QueCvt) == 0 || LockCompatibility.MayQueueConversion(from, to));

    /// <summary>True when <paramref name="flags"/> are legal on an unlock.</summary>
    public static bool FitUnlock(LockFlags flags) => (flags & ~OfUnlock) == 0;

    /// <summary>
    /// What is granted when <paramref name="asked"/> can't be: the mode that the flags name, or <paramref name="asked"/> itself.
    /// </summary>
    public static LockMode Alternate(LockMode asked, LockFlags flags) =>
        (flags & LockFlags.AltPr) != 0 ? LockMode.PR : (flags & LockFlags.AltCw) != 0 ? LockMode.CW : asked;
}
