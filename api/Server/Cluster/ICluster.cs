using Cluster.Api.Contract;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Settings;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Runtime.Inspection;
using Cluster.Transport.Security;
using Protocol = Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>All that the REST API needs of the node it speaks for. Every call ends within a few seconds or by its token.</summary>
internal interface ICluster : IClusterHistory
{
    /// <summary>The cluster's id.</summary>
    string Name { get; }

    /// <summary>How fresh what this node knows is at this moment. Costs nothing.</summary>
    Freshness Freshness { get; }

    /// <summary>Waits until this node knows everything that was acknowledged to anybody before the call. Without a majority only the token ends it.</summary>
    Task CatchUpAsync(CancellationToken cancellation);

    /// <summary>The whole cluster as this node knows it, read at one moment.</summary>
    /// <exception cref="TimeoutException">The node's loop does not answer.</exception>
    Task<ClusterDocument> ReadAsync(CancellationToken cancellation);

    /// <summary>This node alone, at a cost that does not grow with the cluster.</summary>
    /// <exception cref="TimeoutException">The node's loop does not answer.</exception>
    Task<OwnStatus> ReadOwnStatusAsync(CancellationToken cancellation);

    /// <summary>Updates the part of the health status that lock managers and peers must be asked for. Never fails.</summary>
    Task RefreshHealthAsync(CancellationToken cancellation);

    /// <summary>Updates only what peers have found of this node's devices in their files, and returns it. Never fails.</summary>
    Task<FenceReadinessDocument?> RefreshOwnReadinessAsync(CancellationToken cancellation);

    /// <summary>This node's name, what it measures of its machine, and the timing in force.</summary>
    Task<(string Node, MachineReadings Readings, MembershipTiming Timing)> ReadMachineAsync(CancellationToken cancellation);

    /// <summary>Fence operations.</summary>
    Task<IReadOnlyList<FenceOperationDocument>> ReadOperationsAsync(OperationQuery query, CancellationToken cancellation);

    /// <summary>This node's attempts on its peer that the ledger can't hold yet; null without any.</summary>
    Task<UnrecordedFenceDocument?> ReadUnrecordedFenceAsync(CancellationToken cancellation);

    /// <summary>One fence operation, or null.</summary>
    Task<FenceOperationDocument?> ReadOperationAsync(ulong id, CancellationToken cancellation);

    /// <summary>Retained events after a position, at most <paramref name="limit"/>.</summary>
    Task<EventSlice> ReadEventsAsync(EventPosition after, int limit, CancellationToken cancellation);

    /// <summary>All events after a position as they are committed.</summary>
    /// <exception cref="EventsGoneException">Events after the position are not retained any more.</exception>
    IAsyncEnumerable<ClusterEvent> WatchAsync(EventPosition after, CancellationToken cancellation);

    /// <summary>Whether this node refuses a certificate. Does not wait for the node's loop.</summary>
    bool IsRevoked(CertificateIdentity? certificate);

    /// <summary>The revocations in force.</summary>
    Task<IReadOnlyList<Revocation>> ReadRevocationsAsync(CancellationToken cancellation);

    /// <summary>The join tokens, by id.</summary>
    Task<IReadOnlyList<KnownToken>> ReadTokensAsync(CancellationToken cancellation);

    /// <summary>The nodes that the cluster began with, with where they are reached as far as it is known.</summary>
    Task<IReadOnlyList<JoinPeer>> ReadFoundersAsync(CancellationToken cancellation);

    /// <summary>The settings that this node goes by, and the nodes that they may name.</summary>
    Task<(SettingsView Settings, NodeNumbers Nodes)> ReadSettingsAsync(CancellationToken cancellation);

    /// <summary>The settings after each change that is retained, oldest first.</summary>
    Task<IReadOnlyList<SettingsView>> ReadSettingsHistoryAsync(CancellationToken cancellation);

    /// <summary>What the replicated state says of fencing.</summary>
    Task<FencingView> ReadFencingAsync(CancellationToken cancellation);

    /// <summary>The services, and the nodes that could run them.</summary>
    Task<ServiceList> ReadServicesAsync(CancellationToken cancellation);

    /// <summary>The fencing drills, and the levels that they proved.</summary>
    Task<DrillsView> ReadDrillsAsync(CancellationToken cancellation);

    /// <summary>How far this node has applied the log: what the state says is the same while this is.</summary>
    Task<ulong> ReadAppliedAsync(CancellationToken cancellation);

    /// <summary>What would be done to a node if it were fenced now; null when there is none of that name.</summary>
    Task<FencePlanDocument?> PlanFenceAsync(string node, Protocol.FenceKind kind, CancellationToken cancellation);

    /// <summary>What would happen if a node failed, now or after planned work.</summary>
    /// <exception cref="Http.ProblemException">The state would refuse that work.</exception>
    Task<ForecastDocument> ForecastAsync(ForecastQuestion question, CancellationToken cancellation);

    /// <summary>The whole replicated state as this node knows it, as a snapshot of the log holds it.</summary>
    Task<StateCopy> CopyStateAsync(CancellationToken cancellation);

    /// <summary>The ways from this node to the others, as they are now.</summary>
    IReadOnlyList<LinkDocument> Links { get; }

    /// <summary>Whether another node's daemon answers within this time. One before 0.9.0 never does.</summary>
    Task<bool> AnswersAsync(uint node, TimeSpan timeout);

    /// <summary>Asks a member of a group something about itself, wherever it runs.</summary>
    /// <exception cref="InspectionException">It has no answer, or gave none in time.</exception>
    Task<string> InspectAsync(uint node, ulong member, string question, CancellationToken cancellation);

    /// <summary>The command with which an operator says to go on without the nodes that were not seen.</summary>
    Task<Command> MakeAssembleAsync(string who, CancellationToken cancellation);

    /// <summary>Whether the others would still have a quorum if a node left.</summary>
    Task<bool> CanSpareAsync(uint node, CancellationToken cancellation);

    /// <summary>The incarnation of this daemon; 0 while it is no member. The list of nodes may show that of a daemon before it.</summary>
    Task<ulong> ReadOwnLifeAsync(CancellationToken cancellation);

    /// <summary>
    /// Where this node is one of two and does not hear the other: takes a human's word that the other is stopped, upon which this node goes on alone.
    /// </summary>
    /// <returns>Null when that is not the situation; empty when the word was taken, or would be in a dry run; otherwise why it is not, and what to do.</returns>
    Task<string?> ConfirmPeerAsync(NodeDocument node, ulong incarnation, string who, string note, bool isDry, CancellationToken cancellation);

    /// <summary>Hands a command to the leader, wherever it is, and waits until it is committed.</summary>
    /// <exception cref="OperationCanceledException">The token was signalled; the command may still take effect.</exception>
    Task<CommandOutcome> SubmitAsync(Command command, CancellationToken cancellation);

    /// <summary>Tries a command on a copy of what this node knows. Nothing is changed anywhere.</summary>
    /// <returns>What the state's rules say of it, and the cluster as it would be afterwards.</returns>
    Task<(CommandOutcome Outcome, ICluster After)> TryAsync(Command command, CancellationToken cancellation);
}
