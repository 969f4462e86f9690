namespace Cluster.Tests.Search;

/// <summary>
/// Visits every state that a model can reach, depth first. It remembers a state by its 64-bit hash: among 100 million states, the
/// chance that any two are taken for one is below 1 in 3,000.
/// </summary>
internal sealed class Explorer<TState, TStep>(IModel<TState, TStep> model)
{
    private readonly List<(TState State, int Next, int End)> _path = [];

    // The steps that can follow each state of the path, one state's after another's.
    private readonly List<TStep> _steps = [];
    private ulong[] _seen = new ulong[1 << 16];

    public long States { get; private set; }

    public long Transitions { get; private set; }

    /// <summary>
    /// Returns the broken invariant and the steps that lead to it; null if none breaks. It skips states of earlier calls.
    /// </summary>
    public Counterexample? Explore(TState start)
    {
        _path.Clear();
        _steps.Clear();
        try
        {
            Enter(start);
            while (_path.Count > 0)
            {
                (TState state, int next, int end) = _path[^1];
                if (next == end)
                {
                    _path.RemoveAt(_path.Count - 1);
                    int kept = _path.Count > 0 ? _path[^1].End : 0;
                    _steps.RemoveRange(kept, _steps.Count - kept);
                    continue;
                }

                _path[^1] = (state, next + 1, end);
                Transitions++;
                Enter(model.Take(state, _steps[next]));
            }

            return null;
        }
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            return new Counterexample(broken.Message, [.. _path.Select(at => model.Describe(at.State, _steps[at.Next - 1]))]);
        }
    }

    private void Enter(in TState state)
    {
        if (!TryAdd(_seen, Math.Max(1, model.Hash(state))))
        {
            return;
        }

        if (++States > _seen.Length * 0.7)
        {
            ulong[] larger = new ulong[_seen.Length * 2];
            Array.ForEach(_seen, hash => _ = hash != 0 && TryAdd(larger, hash));
            _seen = larger;
        }

        model.Check(state);
        int first = _steps.Count;
        model.ListSteps(state, _steps);
        _path.Add((state, first, _steps.Count));
    }

    // An open table in which 0 is a free place.
    private static bool TryAdd(ulong[] table, ulong hash)
    {
        int mask = table.Length - 1;
        for (int place = (int)(hash >> 32) & mask; table[place] != hash; place = (place + 1) & mask)
        {
            if (table[place] == 0)
            {
                table[place] = hash;
                return true;
            }
        }

        return false;
    }
}
