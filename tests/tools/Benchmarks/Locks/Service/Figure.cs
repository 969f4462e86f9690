using System.Globalization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Locks.Service;

/// <summary>One measured value, with its budget if it has one.</summary>
internal sealed record Figure(string Part, string What, double Value, string Unit, double? AtMost = null, double? AtLeast = null)
{
    public string ToText() => Inv($"{Part,-12} {What,-68} {Value,10:0.###} {Unit}\n");

    public Verdict? Judge() => (AtMost ?? AtLeast) is { } budget
        ? new Verdict(
            What,
            Inv($"{(AtMost is null ? ">=" : "<=")} {budget} {Unit}"),
            Inv($"{Value:0.##} {Unit}"),
            AtMost is null ? Value >= budget : Value <= budget)
        : null;

    public static double Median(List<double> values) => values.Order().ElementAt(values.Count / 2);

    private static string Inv(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
