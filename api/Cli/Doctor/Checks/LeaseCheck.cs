namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Whether each node may act.</summary>
internal static class LeaseCheck
{
    public static IEnumerable<Finding> Run(Examination examination) =>
        examination.Reports.Where(report => !report.HasLease).Select(report => new Finding(
            Severity.Serious,
            $"{report.Node} has no lease: nothing is granted there",
            $"see the cause: clusterctl status on {report.Node}"));
}
