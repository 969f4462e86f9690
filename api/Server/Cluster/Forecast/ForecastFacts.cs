using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Server.Cluster;

/// <summary>What a forecast needs to know beyond the replicated state.</summary>
/// <param name="Self">The name of the node that answers.</param>
/// <param name="Settings">The settings in force, with the levels of this daemon's file.</param>
internal sealed record ForecastFacts(string Self, ClusterSettings Settings)
{
    /// <summary>The state may be outdated, or nothing can be committed.</summary>
    public bool IsStale { get; init; }

    public NodeId Leader { get; init; }

    public IReadOnlyList<string> VotersWithoutLog { get; init; } = [];

    public TurnSchedule? AgreedTurns { get; init; }

    public Func<string, IReadOnlyList<FileDevice>> FileDevices { get; init; } = _ => [];

    public static ForecastFacts Of(ClusterNode node, NodeId self, FencePolicy file, MonotonicTime now)
    {
        ClusterSettings settings = node.Settings with { Fencing = node.Settings.Fencing with { Levels = file.Levels } };
        return new(node.State.FindNode(self)?.Name ?? self.ToString(), settings)
        {
            IsStale = !node.IsQuorate(now) || (node.LeaseDeadline <= now && !node.Log.Status.IsLeader)
                || node.Stall is { CommitsStopped: true },
            Leader = node.Log.Status.Leader,
            VotersWithoutLog = node.VotersWithoutLog,
            AgreedTurns = node.AgreedTurns,
        };
    }

    /// <summary>After a change of the settings.</summary>
    public ForecastFacts With(ClusterSettings next) =>
        this with { Settings = next with { Fencing = next.Fencing with { Levels = Settings.Fencing.Levels } } };

    public FailoverForecast On(ClusterState state) => new(state, Settings)
    {
        Leader = Leader,
        VotersWithoutLog = VotersWithoutLog,
        AgreedTurns = AgreedTurns,
        FileDevices = FileDevices,
    };
}
