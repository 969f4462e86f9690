namespace Cluster.Linearizability;

/// <summary>
/// Decides whether a history is linearizable (Herlihy and Wing, 1990): whether its operations can be put in one order that the
/// sequential specification allows and in which none stands before another one that was answered before it was called.
/// </summary>
public static class LinearizabilityChecker
{
    /// <summary>The default bound for one key: some seconds of work, some hundred megabytes.</summary>
    public const int DefaultLimit = 2_000_000;

    /// <summary>Checks a history, key by key.</summary>
    /// <param name="specification">What each key does; all begin in its initial state.</param>
    /// <param name="history">The operations, in any order.</param>
    /// <param name="limit">
    /// How many configurations to look at for each key before giving up. A count, so that no clock decides.
    /// </param>
    /// <exception cref="ArgumentException">An operation was answered before it was called.</exception>
    public static CheckResult<TCall> Check<TState, TCall>(
        ISpecification<TState, TCall> specification, IEnumerable<Operation<TCall>> history, int limit = DefaultLimit)
        where TState : class, IEquatable<TState>
        where TCall : notnull
    {
        List<Misfit<TCall>> misfits = [];
        List<string> undecided = [];
        int configurations = 0;
        foreach (var key in history.GroupBy(o => o.Key).OrderBy(g => g.Key, StringComparer.Ordinal))
        {
            Timeline<TCall> timeline = new(key);
            if (timeline.MostOpen > Timeline<TCall>.MaxOpen)
            {
                undecided.Add(
                    $"'{key.Key}' is undecided: {timeline.MostOpen} operations at once are more than the "
                    + $"{Timeline<TCall>.MaxOpen} that can be checked. Record with fewer clients a key.");
                continue;
            }

            Search<TState, TCall> search = new(specification, timeline, limit);
            switch (search.Run())
            {
                case Verdict.NotLinearizable:
                    misfits.Add(search.Explain());
                    break;
                case Verdict.Unknown:
                    undecided.Add(
                        $"'{key.Key}' is undecided after {limit} configurations: raise the limit, or record with fewer clients "
                        + "a key.");
                    break;
            }

            configurations += search.Configurations;
        }

        Verdict verdict = misfits.Count > 0 ? Verdict.NotLinearizable
            : undecided.Count > 0 ? Verdict.Unknown
            : Verdict.Linearizable;
        return new CheckResult<TCall>(verdict, misfits, undecided, configurations);
    }
}
