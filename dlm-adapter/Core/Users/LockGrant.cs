namespace Cluster.Locks;

/// <summary>What is held after an operation ended.</summary>
/// <param name="Mode">The mode.</param>
/// <param name="Token">Its token.</param>
/// <param name="Demoted">
/// The mode held before was given up meanwhile, or may have been: <c>HeldLock.WasDemoted</c>.
/// </param>
internal readonly record struct LockGrant(LockMode Mode, FencingToken Token, bool Demoted)
{
    // A range lock has no value block, so one field serves both, and a plain lock is no larger for it.
    private readonly object? _valueOrRange;

    /// <summary>The range granted; null for a plain lock.</summary>
    public RangeTerms? Range
    {
        get => _valueOrRange as RangeTerms;
        init => _valueOrRange = value ?? (_valueOrRange is RangeTerms ? null : _valueOrRange);
    }

    /// <summary>
    /// The value block as the holder knows it; none when the newest grant was without <see cref="LockFlags.ValBlk"/>.
    /// </summary>
    public ValueContents Value
    {
        get => _valueOrRange is ValueContents contents ? contents : default;
        init => _valueOrRange = value.IsNone ? Range : value;
    }

    /// <summary>Whether that is to be relied on.</summary>
    public bool IsValueValid { get; init; }

    /// <summary>Whether its mode and its token are all that there is to know.</summary>
    public bool IsPlain => _valueOrRange is null && !Demoted && !IsValueValid;
}
