using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>Quorum, nodes and groups. What is wrong with them comes from the daemons: see <see cref="Judgements"/>.</summary>
internal static class StateCheck
{
    public static string Fine(Examination examination)
    {
        QuorumDocument quorum = examination.Cluster.Quorum;
        return string.Create(
            CultureInfo.InvariantCulture, $"quorate, {quorum.VotesUp} of {quorum.Votes} votes up, {quorum.Majority} needed; leader {quorum.Leader}; no node is down and no group waits");
    }
}
