namespace Cluster.Tests.Search;

/// <summary>A system with finitely many states, for <see cref="Explorer{TState, TStep}"/>.</summary>
/// <remarks>A broken invariant is any exception from <see cref="Take"/> or <see cref="Check"/>.</remarks>
internal interface IModel<TState, TStep>
{
    /// <summary>Adds everything that can happen next.</summary>
    void ListSteps(in TState state, List<TStep> into);

    TState Take(in TState state, TStep step);

    /// <summary>Called once for each state.</summary>
    void Check(in TState state);

    /// <summary>Equal for equal states, and evenly spread.</summary>
    ulong Hash(in TState state);

    string Describe(in TState state, TStep step);
}
