namespace Cluster.Linearizability;

/// <summary>What the checker found in a history.</summary>
/// <param name="Verdict">
/// <see cref="Verdict.NotLinearizable"/> when one key is; otherwise <see cref="Verdict.Unknown"/> when one key is.
/// </param>
/// <param name="Misfits">An explanation for each key that is not linearizable.</param>
/// <param name="Undecided">Why the verdict about a key is unknown, for each such key.</param>
/// <param name="Configurations">How many pairs of operations done and state were looked at: the work it took.</param>
public sealed record CheckResult<TCall>(
    Verdict Verdict, IReadOnlyList<Misfit<TCall>> Misfits, IReadOnlyList<string> Undecided, int Configurations)
    where TCall : notnull
{
    /// <summary>The verdict with its reasons, for people.</summary>
    public override string ToString() =>
        string.Join('\n', [$"{Verdict} ({Configurations} configurations)", .. Misfits.Select(m => m.ToString()), .. Undecided]);
}
