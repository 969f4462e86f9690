namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>The ranges that users request. A run without ranges draws no random number here.</content>
internal sealed partial class SimulatedSpace
{
    // Few, so that most pairs of ranges overlap, touch or nearly do.
    private const ulong Positions = 8;

    private RangeTerms? RandomRange()
    {
        if (!Ledger.HasRanges || _random.Chance(0.1))
        {
            return null;
        }

        ulong first = _random.Below(Positions);
        var terms = new RangeTerms(new LockRange(first, _random.Chance(0.1) ? ulong.MaxValue : first + _random.Below(4)));
        return _random.Below(8) switch
        {
            0 or 1 => terms with { Grows = true },
            2 or 3 => terms with { Family = 1 },
            _ => terms,
        };
    }

    private LockFlags FitToRanges(LockFlags flags, RangeTerms? range) =>
        range is not null ? flags & ~RangeTerms.InvalidFlags
        : Ledger.HasRanges ? flags & ~(LockFlags.ValBlk | LockFlags.IvValBlk)
        : flags;
}
