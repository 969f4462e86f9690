namespace Cluster.Linearizability;

/// <summary>
/// The search for an order, in one key's history. It follows Wing and Gong (1993), with Lowe's two improvements ("Testing for
/// linearizability", 2017): an operation is put into the order only when an answer can't do without it (any order can be brought
/// into that shape by moving operations back), and no configuration is looked at twice. A configuration is the next answer, which
/// of the operations under way have taken effect, and the state: what was answered before has taken effect in any case.
/// </summary>
internal sealed class Search<TState, TCall>(ISpecification<TState, TCall> specification, Timeline<TCall> timeline, int limit)
    where TState : class, IEquatable<TState>
    where TCall : notnull
{
    private readonly HashSet<(int Answer, UInt128 Done, TState State)> _seen = [];
    private readonly Stack<Configuration> _left = new();
    private Configuration _furthest;

    public int Configurations => _seen.Count;

    public Verdict Run()
    {
        Reach(new Configuration(0, UInt128.Zero, specification.Initial, null));
        while (_left.TryPop(out Configuration at))
        {
            if (at.Answer == timeline.Answers.Count)
            {
                return Verdict.Linearizable;
            }

            if (_seen.Count > limit)
            {
                return Verdict.Unknown;
            }

            Advance(at);
        }

        return Verdict.NotLinearizable;
    }

    /// <summary>After a search in vain: how far it came.</summary>
    public Misfit<TCall> Explain()
    {
        List<Operation<TCall>> prefix = [];
        for (Placed? placed = _furthest.Last; placed is not null; placed = placed.Before)
        {
            prefix.Add(placed.Operation);
        }

        prefix.Reverse();
        Timeline<TCall>.Answer next = timeline.Answers[_furthest.Answer];
        return new Misfit<TCall>(
            prefix,
            _furthest.State.ToString()!,
            next.Own.Operation,
            [.. next.Others.Where(o => (_furthest.Done & o.Place) == 0).Select(o => o.Operation)]);
    }

    // The operation whose answer is next must take effect now, perhaps after others. What is pushed last is tried first: itself,
    // then those that must take effect soon.
    private void Advance(in Configuration from)
    {
        Timeline<TCall>.Answer next = timeline.Answers[from.Answer];
        for (int i = next.Others.Length - 1; i >= 0; i--)
        {
            if ((from.Done & next.Others[i].Place) == 0)
            {
                Place(from, next.Others[i]);
            }
        }

        Place(from, next.Own);
    }

    private void Place(in Configuration from, in Timeline<TCall>.Open placed)
    {
        if (specification.Step(from.State, placed.Operation.Call) is { } state)
        {
            Reach(new Configuration(from.Answer, from.Done | placed.Place, state, new Placed(placed.Operation, from.Last)));
        }
    }

    private void Reach(Configuration reached)
    {
        int answer = reached.Answer;
        UInt128 done = reached.Done;
        while (answer < timeline.Answers.Count && (done & timeline.Answers[answer].Own.Place) != 0)
        {
            done &= ~timeline.Answers[answer].Own.Place;
            answer++;
        }

        if (_seen.Add((answer, done, reached.State)))
        {
            reached = reached with { Answer = answer, Done = done };
            _left.Push(reached);
            if (answer > _furthest.Answer || _furthest.State is null)
            {
                _furthest = reached;
            }
        }
    }

    private sealed record Placed(Operation<TCall> Operation, Placed? Before);

    private readonly record struct Configuration(int Answer, UInt128 Done, TState State, Placed? Last);
}
