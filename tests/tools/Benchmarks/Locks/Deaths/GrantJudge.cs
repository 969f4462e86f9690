using Cluster.Locks;

namespace Cluster.Benchmarks.Locks.Deaths;

/// <summary>
/// Sees every grant and every end of a lock, and says whether two held what excludes each other (S8) and whether tokens grew (S6). Locks are PR or EX. Who
/// is dead holds what it held until it is proven stopped (S3).
/// </summary>
internal sealed class GrantJudge(int resources)
{
    private const int Exclusive = -1;

    // How many hold it in PR; or that one has it in EX.
    private readonly int[] _holders = new int[resources];
    private readonly FencingToken[] _greatest = new FencingToken[resources];
    private readonly FencingToken[] _greatestExclusive = new FencingToken[resources];

    public long Grants { get; private set; }

    public long Violations { get; private set; }

    public void Granted(int resource, LockMode mode, FencingToken token)
    {
        Grants++;
        bool isShared = mode == LockMode.PR;

        // Several who share it may hear of their grants in another order.
        bool isExcluded = isShared ? _holders[resource] == Exclusive : _holders[resource] != 0;
        bool isTokenOld = token <= (isShared ? _greatestExclusive[resource] : _greatest[resource]);
        Violations += isExcluded || isTokenOld ? 1 : 0;

        _greatest[resource] = Max(token, _greatest[resource]);
        _greatestExclusive[resource] = isShared ? _greatestExclusive[resource] : Max(token, _greatestExclusive[resource]);
        _holders[resource] = isShared ? Math.Max(_holders[resource], 0) + 1 : Exclusive;
    }

    public void Ended(int resource) => _holders[resource] = Math.Max(_holders[resource] - 1, 0);

    private static FencingToken Max(FencingToken left, FencingToken right) => left > right ? left : right;
}
