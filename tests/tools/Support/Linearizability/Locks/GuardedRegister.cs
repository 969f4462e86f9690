using Cluster.Locks;

namespace Cluster.Linearizability.Locks;

/// <summary>
/// A register, at first 0, that is read by who holds its lock in any mode but NL, and written by who holds it in CW, PW or EX.
/// </summary>
public sealed class GuardedRegister : ISpecification<GuardedState, GuardedCall>
{
    private readonly LockSpecification _lock = new();

    /// <inheritdoc/>
    public GuardedState Initial { get; } = new(LockState.Initial, 0);

    /// <inheritdoc/>
    public GuardedState? Step(GuardedState state, GuardedCall call) => call switch
    {
        GuardedCall.OfLock of => _lock.Step(state.Lock, of.Call) is { } next ? state with { Lock = next } : null,
        GuardedCall.Read read => MayRead(state, read.Lock) && (read.Value is null || read.Value == state.Value) ? state : null,
        GuardedCall.Write write => MayWrite(state, write.Lock) ? state with { Value = write.Value } : null,
        _ => null,
    };

    private static bool MayRead(GuardedState state, int number) => state.Lock.ModeOf(number) is > LockMode.NL;

    private static bool MayWrite(GuardedState state, int number) =>
        state.Lock.ModeOf(number) is LockMode.CW or LockMode.PW or LockMode.EX;
}
