using Cluster.Locks;

namespace Cluster.Linearizability.Locks;

/// <summary>
/// An operation on a lock resource that succeeded or may have. What was refused, timed out or given up changed nothing and isn't
/// part of a history.
/// </summary>
/// <param name="Action">What was asked.</param>
/// <param name="Lock">Which lock: a number for each lock that was ever granted, never used again.</param>
/// <param name="Mode">The mode that was granted.</param>
/// <param name="Token">The token of the grant; none: unknown.</param>
public sealed record LockCall(LockAction Action, int Lock, LockMode Mode = LockMode.NL, FencingToken Token = default)
{
    /// <summary>What a new lock covers. Only <see cref="RangeSpecification"/> looks at it.</summary>
    public LockRange Range { get; init; } = LockRange.Whole;

    /// <summary>New locks with the same family never conflict; 0: none. As <see cref="Range"/>, only for ranges.</summary>
    public ulong Family { get; init; }

    /// <summary>The value block that the caller handed in (VALBLK); null: it did not use it.</summary>
    public string? Given { get; init; }

    /// <summary>The value block that was returned; null: none was, or it is unknown.</summary>
    public ValueBlock? Returned { get; init; }

    /// <summary>Where the value block would be written it is declared not valid instead (IVVALBLK).</summary>
    public bool Invalidates { get; init; }

    /// <summary>Whether the lock uses the value block from this operation on.</summary>
    public bool UsesValueBlock => Given is not null || Returned is not null;

    /// <summary>
    /// A conversion as its holder may rely on it. On the way from PR to CW or back only CR is certain, and nothing when the old
    /// mode was given up to break a deadlock (<paramref name="demoted"/>): then others may have had the resource in between, and
    /// it is two conversions; the first one writes the value block, if any does.
    /// </summary>
    /// <param name="number">Which lock.</param>
    /// <param name="from">The mode held before.</param>
    /// <param name="to">The mode held since.</param>
    /// <param name="token">The token of the grant; none: unknown.</param>
    /// <param name="demoted">The old mode was given up, or may have been.</param>
    /// <param name="given">The value block that the holder handed in; null: it did not use it.</param>
    /// <param name="seen">The value block as the holder knows it since; counts only where the conversion returned it.</param>
    /// <param name="invalidates">Instead of writing the value block it is declared not valid.</param>
    public static IEnumerable<LockCall> Conversion(
        int number,
        LockMode from,
        LockMode to,
        FencingToken token,
        bool demoted,
        string? given = null,
        ValueBlock? seen = null,
        bool invalidates = false)
    {
        char transfer = ModeRules.ValueBlock(from, to);
        bool isWritten = transfer == 'W';
        bool sideways = (from, to) is (LockMode.PR, LockMode.CW) or (LockMode.CW, LockMode.PR);
        if (demoted || sideways)
        {
            yield return new LockCall(LockAction.Convert, number, demoted ? LockMode.NL : LockMode.CR)
            {
                Given = isWritten ? given : null,
                Invalidates = isWritten && invalidates,
            };
        }

        yield return new LockCall(LockAction.Convert, number, to, token)
        {
            Given = given,
            Returned = demoted || transfer == 'R' ? seen : null,
            Invalidates = isWritten && invalidates && !demoted,
        };
    }

    /// <inheritdoc/>
    public override string ToString()
    {
        string mode = Action is LockAction.Lock or LockAction.Convert ? $" in {Mode}, token {Token}" : "";
        string given = Given is null ? "" : $", value block given '{Given}'";
        string invalidates = Invalidates ? ", to invalidate" : "";
        string returned = Returned is { } block ? $", returned {block}" : "";
        string range = Range == LockRange.Whole ? "" : $" on {Range}";
        return $"{Action} #{Lock}{range}{mode}{given}{invalidates}{returned}";
    }
}
