using Cluster.Api.Contract;
using Cluster.Api.Planning;
using FailoverObstacle = Cluster.Membership.FailoverObstacle;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>What the forecast shows and the status does not, because it follows from a choice or passes by itself.</summary>
internal static class ForecastCheck
{
    public static IEnumerable<Finding> Run(Examination examination)
    {
        IReadOnlyList<NodeForecastDocument> nodes = examination.Forecast?.Nodes ?? [];
        if (With(node => node.Hang.Obstacle?.Kind == FailoverObstacle.Held) is { } held)
        {
            yield return Notice($"a limit on automatic fencing would hold back the fence of {held}");
        }

        if (With(node => node.Hang.Outcome == ForecastOutcomes.Stops) is { } last)
        {
            yield return Notice($"no other node could run a service of {last}");
        }

        string? With(Func<NodeForecastDocument, bool> isSo) =>
            nodes.Where(isSo).Select(node => node.Node).ToArray() is [_, ..] names ? LargeCluster.Few(names) : null;
    }

    private static Finding Notice(string what) => new(Severity.Notice, what, "see what would happen: clusterctl forecast");
}
