using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Reads that are to see all that was acknowledged before they were asked for: has the engine say how far the state must have come, asks again where it can't say, and tells when
/// the state is there.
/// </summary>
internal sealed class ReadBarriers(DutyLog log, MembershipMutations mutations) : IDuty
{
    private readonly SortedDictionary<ulong, LogIndex?> _waiting = [];
    private readonly List<ulong> _toAsk = [];
    private ulong _last;

    bool IDuty.IsIdle => _waiting.Count == 0;

    /// <summary>A read begins to wait.</summary>
    /// <returns>Its number.</returns>
    public ulong Add()
    {
        _waiting.Add(++_last, null);
        _toAsk.Add(_last);
        return _last;
    }

    /// <summary>Nobody waits for it any more.</summary>
    public void Forget(ulong read)
    {
        _waiting.Remove(read);
        _toAsk.Remove(read);
    }

    /// <summary>Asks the engine for those that it has not been asked for, or refused.</summary>
    public void Tick(IDutyHost host, MonotonicTime now)
    {
        int asked = 0;
        while (asked < _toAsk.Count && log.TryRead(_toAsk[asked], now))
        {
            asked++;
        }

        _toAsk.RemoveRange(0, asked);
    }

    /// <summary>Takes the engine's answer. One that it refuses is asked for again: there may be another leader by then.</summary>
    public void Take(ReadResult result)
    {
        if (!_waiting.ContainsKey(result.Context))
        {
            return;
        }

        if (result.IsRefused)
        {
            _toAsk.Add(result.Context);
        }
        else
        {
            _waiting[result.Context] = result.Index;
        }
    }

    /// <summary>Takes out those for which the state has come far enough.</summary>
    public void Finish(LogIndex applied, List<ulong> done)
    {
        if (_waiting.Count == 0)
        {
            return;
        }

        int before = done.Count;
        foreach ((ulong read, LogIndex? index) in _waiting)
        {
            bool isThere = index is { } needed && needed.Value <= applied.Value;
            if (Mutants.IsOn(mutations, MembershipMutations.ReadBehind))
            {
                isThere = index is not null;
            }

            if (Mutants.IsOn(mutations, MembershipMutations.ReadAtOnce))
            {
                isThere = true;
            }

            if (isThere)
            {
                done.Add(read);
            }
        }

        for (int at = before; at < done.Count; at++)
        {
            _waiting.Remove(done[at]);
        }
    }
}
