namespace Cluster.Membership;

/// <summary>
/// Divides the time after the last contact of two nodes into turns, each for one of them (L9). A turn that ends at
/// time t by one clock is over at t × <paramref name="ClockRateBound"/> by the other, and the next one begins only then.
/// </summary>
/// <remarks>
/// The turns alternate. From 100 s on, they depend neither on who was first nor on the devices, and grow. So a node that must
/// keep any two schedules at once still gets a turn, and every deadline fits into one in the end.
/// </remarks>
/// <param name="LowerIsFirst">Whether the node with the lower number has the first turn.</param>
/// <param name="Tolerated">By how much the first turn is longer, because it begins with the silence that is tolerated.</param>
/// <param name="OfLower">The length of a turn of the node with the lower number.</param>
/// <param name="OfHigher">That of the other node.</param>
/// <param name="ClockRateBound">The greatest ratio between the rates of the two clocks.</param>
public sealed record TurnSchedule(
    bool LowerIsFirst, TimeSpan Tolerated, TimeSpan OfLower, TimeSpan OfHigher, double ClockRateBound)
{
    private const int MinOpeningTurns = 3;
    private const int MaxOpeningTurns = 64;
    private const double Growth = 1.25;

    private static readonly TimeSpan s_fixedFrom = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan s_horizon = TimeSpan.FromDays(3650);

    /// <summary>False for values that no daemon sends, and with which the turns could overlap or overflow.</summary>
    public bool IsValid => ClockRateBound is >= 1 and <= 10
        && new[] { Tolerated, OfLower, OfHigher }.All(span => span >= TimeSpan.Zero && span < s_horizon);

    /// <summary>When the first turn of the node with the lower number ends.</summary>
    private TimeSpan LowerEnds => Turns().First(turn => turn.IsOfLower).To;

    /// <summary>
    /// The next step from these schedules to this one. A node that is bound by all of them, and by that step, keeps its turn.
    /// So to change who is first, the node with the lower number briefly has both of the first two turns.
    /// </summary>
    internal TurnSchedule StepFrom(IReadOnlyList<TurnSchedule> kept)
    {
        if (kept.All(each => each == this || each.Contains(this) || Contains(each)))
        {
            return this;
        }

        return this with { LowerIsFirst = true, Tolerated = kept.Append(this).Max(each => each.LowerEnds) - OfLower };
    }

    /// <summary>All turns in their order, counted from the contact.</summary>
    public IEnumerable<(bool IsOfLower, TimeSpan From, TimeSpan To)> Turns()
    {
        TimeSpan free = TimeSpan.Zero;
        bool isOfLower = LowerIsFirst;
        for (int turn = 0; turn < MaxOpeningTurns; turn++, isOfLower = !isOfLower)
        {
            TimeSpan end = free + (isOfLower ? OfLower : OfHigher) + (turn == 0 ? Tolerated : TimeSpan.Zero);
            if (end > s_horizon || (turn >= MinOpeningTurns && end * ClockRateBound > s_fixedFrom))
            {
                break;
            }

            yield return (isOfLower, free, end);
            free = end * ClockRateBound;
        }

        isOfLower = true;
        for (TimeSpan start = s_fixedFrom; start < s_horizon; start *= Growth * ClockRateBound, isOfLower = !isOfLower)
        {
            if (start * Growth > free)
            {
                yield return (isOfLower, start > free ? start : free, start * Growth);
            }
        }
    }

    private bool Contains(TurnSchedule other) => LowerIsFirst && LowerEnds >= other.LowerEnds;
}
