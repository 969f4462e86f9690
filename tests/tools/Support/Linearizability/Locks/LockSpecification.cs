using Cluster.Locks;

namespace Cluster.Linearizability.Locks;

/// <summary>
/// A lock resource with the six modes, as its holders see it: no two hold incompatible modes, each exclusive grant (PW, EX) has a
/// greater token than the one before it, and the value block is read and written by the table of transitions.
/// </summary>
/// <remarks>
/// Tokens of shared grants are not compared: a conversion down whose answer was lost with the master is granted once more by the
/// next one, with a newer token than others have got meanwhile.
/// </remarks>
public sealed class LockSpecification : ISpecification<LockState, LockCall>
{
    /// <inheritdoc/>
    public LockState Initial => LockState.Initial;

    /// <inheritdoc/>
    public LockState? Step(LockState state, LockCall call)
    {
        LockState.Holder? holder = state.Find(call.Lock);
        return call.Action switch
        {
            LockAction.Lock => holder is null ? Grant(state, null, call) : null,
            LockAction.Convert => holder is { } held ? Grant(state, held.Mode, call) : null,
            LockAction.Unlock => holder is { } held ? Unlock(state, held, call) : null,
            LockAction.Lose => holder is { } held ? Lose(state, held) : null,
            LockAction.Rebuild => state.HasWitnessOfValue() ? state : Doubt(state),
            _ => null,
        };
    }

    private static LockState? Grant(LockState state, LockMode? held, LockCall call)
    {
        FencingToken greatest = state.Greatest;
        if (!state.HasRoomFor(call.Lock, call.Mode))
        {
            return null;
        }

        if (ModeRules.IsExclusive(call.Mode) && call.Token != FencingToken.None)
        {
            if (call.Token <= greatest)
            {
                return null;
            }

            greatest = call.Token;
        }

        LockState granted = state.With(new LockState.Holder(call.Lock, call.Mode, call.UsesValueBlock), greatest);
        return ModeRules.ValueBlock(held, call.Mode) switch
        {
            'R' => call.Returned is { } returned ? Read(granted, returned) : granted,
            _ when call.Returned is not null => null,
            'W' => Write(granted, call),
            _ => granted,
        };
    }

    private static LockState? Unlock(LockState state, LockState.Holder held, LockCall call) =>
        call.Returned is not null ? null
        : ModeRules.IsExclusive(held.Mode) ? Write(state, call).Without(held.Lock)
        : state.Without(held.Lock);

    // Whoever could write may have had news that nobody else has.
    private static LockState Lose(LockState state, LockState.Holder held)
    {
        LockState left = state.Without(held.Lock);
        return held.UsesValueBlock && ModeRules.IsExclusive(held.Mode) ? Doubt(left) : left;
    }

    private static LockState Doubt(LockState state) =>
        state.WithValue(state.Value with { IsValid = false }, state.MayBeForgotten);

    private static LockState Write(LockState state, LockCall call) =>
        call.Invalidates ? state.WithValue(state.Value with { IsValid = false })
        : call.Given is { } given ? state.WithValue(new ValueBlock(given))
        : state;

    private static LockState? Read(LockState state, ValueBlock returned)
    {
        if (state.Value.IsValid ? returned == state.Value : !returned.IsValid)
        {
            return state.WithValue(state.Value);
        }

        return state.MayBeForgotten && returned == ValueBlock.Fresh ? state.WithValue(returned) : null;
    }
}
