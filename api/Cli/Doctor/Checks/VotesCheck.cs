using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Which failures the cluster would survive.</summary>
internal static class VotesCheck
{
    public static string Fine(Examination examination) => string.Create(
        CultureInfo.InvariantCulture, $"{examination.Simulation.Voters} nodes vote; any {examination.Simulation.Simultaneous.Guaranteed} of them may fail at once");

    public static IEnumerable<Finding> Run(Examination examination)
    {
        QuorumSimulationDocument simulation = examination.Simulation;
        string[] needed = [.. simulation.SinglePointsOfFailure.Where(each => each.Harm == SinglePointHarm.QuorumIsLost).Select(each => each.Node)];
        if (needed.Length > 0)
        {
            yield return new Finding(
                Severity.Warning,
                $"without {string.Join(" or ", needed)} there is no quorum",
                simulation is { TwoNode: true, Voters: 2 }
                    ? "see why: clusterctl forecast"
                    : "use three or more voters, none with half of the votes; try it with clusterctl quorum simulate");
        }

        string[] serving = [.. simulation.SinglePointsOfFailure.Where(each => each.Harm == SinglePointHarm.NobodyServes).Select(each => each.Node)];
        if (serving.Length > 0)
        {
            yield return new Finding(Severity.Warning, $"without {string.Join(" or ", serving)} only arbiters are left, and they hold no locks", "add a node that is not an arbiter");
        }

        // The simulation is about the cluster as it should be; some of it may be gone already.
        QuorumDocument quorum = examination.Cluster.Quorum;
        IEnumerable<string> lastVoters = examination.Forecast?.Nodes
            .Where(node => node.Hang.Obstacle?.Kind == Membership.FailoverObstacle.Votes).Select(node => node.Node)
            ?? (quorum is { Quorate: true, Stale: false } ? QuorumQuestion.LastVoters(examination.Cluster) : []);
        string[] last = [.. lastVoters.Except(needed)];
        if (last.Length > 0)
        {
            yield return new Finding(
                Severity.Warning,
                string.Create(CultureInfo.InvariantCulture, $"only {quorum.VotesUp} of {quorum.Votes} votes are up: if {string.Join(" or ", last)} fails now, quorum is lost"),
                "bring the other voters up again first");
        }

        // Two are told above, or have two-node mode.
        if (simulation.Voters > 2 && simulation.Voters % 2 == 0)
        {
            yield return new Finding(
                Severity.Notice,
                string.Create(CultureInfo.InvariantCulture, $"{simulation.Voters} nodes vote: an even number survives no more failures at once than one voter less"),
                "add a voter, or an arbiter, so that the number is odd");
        }
    }
}
