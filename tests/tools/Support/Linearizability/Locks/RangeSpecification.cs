using Cluster.Locks;
using Grant = Cluster.Linearizability.Locks.RangeState.Grant;

namespace Cluster.Linearizability.Locks;

/// <summary>
/// A resource with range locks, as its holders see it: no two hold incompatible modes on one position (S8), and an exclusive
/// grant has a greater token than every earlier one that it overlaps (S6). It has no value block.
/// </summary>
public sealed class RangeSpecification : ISpecification<RangeState, LockCall>
{
    /// <inheritdoc/>
    public RangeState Initial { get; } = new([], []);

    /// <inheritdoc/>
    public RangeState? Step(RangeState state, LockCall call)
    {
        int at = Array.FindIndex(state.Holders, holder => holder.Lock == call.Lock);
        Grant[] others = [.. state.Holders.Where(holder => holder.Lock != call.Lock)];
        return call.Action switch
        {
            LockAction.Lock when at < 0 =>
                Add(state, others, new Grant(call.Lock, call.Mode, call.Range, call.Family, default), call.Token),
            LockAction.Convert when at >= 0 => Add(state, others, state.Holders[at] with { Mode = call.Mode }, call.Token),
            LockAction.Unlock or LockAction.Lose when at >= 0 => new RangeState(others, state.Exclusive),
            LockAction.Rebuild => state,
            _ => null,
        };
    }

    private static RangeState? Add(RangeState state, Grant[] others, Grant granted, FencingToken token)
    {
        if (Array.Exists(others, other => other.Meets(granted) && !ModeRules.AreCompatible(other.Mode, granted.Mode)))
        {
            return null;
        }

        Grant[] holders = [.. others.Append(granted).OrderBy(holder => holder.Lock)];
        if (!ModeRules.IsExclusive(granted.Mode) || token == FencingToken.None)
        {
            return new RangeState(holders, state.Exclusive);
        }

        if (Array.Exists(state.Exclusive, earlier => earlier.Meets(granted) && earlier.Token >= token))
        {
            return null;
        }

        IEnumerable<Grant> kept = state.Exclusive.Where(earlier => granted.Family != 0 || !granted.Range.Contains(earlier.Range));
        return new RangeState(holders, [.. kept.Append(granted with { Token = token }).OrderBy(each => each.Token)]);
    }
}
