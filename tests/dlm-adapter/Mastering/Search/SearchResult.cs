using System.Globalization;
using Cluster.Tests.Search;

namespace Cluster.Locks.Mastering.Tests.Search;

internal sealed record SearchResult(SearchBounds Bounds)
{
    public long States { get; init; }

    public long MemberStates { get; init; }

    public long Audits { get; init; }

    public TimeSpan Took { get; init; }

    public Counterexample? Counterexample { get; init; }

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Bounds}: {States:N0} states, {MemberStates:N0} of single members, {Audits:N0} audited, in {Took.TotalSeconds:F0} s")
        + (Counterexample is null ? "" : $"\n{Counterexample}");
}
