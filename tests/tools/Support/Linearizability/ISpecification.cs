namespace Cluster.Linearizability;

/// <summary>What an object does when its operations come one after the other.</summary>
/// <typeparam name="TState">Immutable, and equal when nothing that follows could tell the difference.</typeparam>
/// <typeparam name="TCall">An operation with what was answered to it.</typeparam>
public interface ISpecification<TState, TCall>
    where TState : class, IEquatable<TState>
    where TCall : notnull
{
    /// <summary>The state before the first operation.</summary>
    TState Initial { get; }

    /// <summary>
    /// The state after <paramref name="call"/>; null when it could not have been answered so in <paramref name="state"/>. Of an
    /// operation that was never answered the call has no answer: any will do.
    /// </summary>
    TState? Step(TState state, TCall call);
}
