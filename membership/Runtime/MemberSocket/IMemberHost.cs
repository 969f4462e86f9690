using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership.Protocol;
using Cluster.Membership;
using Cluster.Runtime.Feed;
using Cluster.Runtime.Loop;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;

namespace Cluster.Runtime.MemberSocket;

/// <summary>What the member socket needs of the node.</summary>
internal interface IMemberHost
{
    /// <summary>The cluster's id.</summary>
    string ClusterId { get; }

    /// <summary>This node.</summary>
    NodePeer Self { get; }

    /// <summary>Lease and incarnation.</summary>
    LeaseBoard Lease { get; }

    /// <summary>The events.</summary>
    EventFeed Events { get; }

    /// <summary>The nodes as of some position of the event order.</summary>
    Task<Snapshot> SnapshotAsync(CancellationToken cancellation);

    /// <summary>Brings a command to its outcome.</summary>
    /// <param name="command">The command.</param>
    /// <param name="cancellation">Ends the waiting; the command may still take effect.</param>
    /// <param name="unwanted">Withdraws the command, and ends the waiting, if it has not left this node when it is signalled; otherwise nothing happens.</param>
    Task<CommandOutcome> SubmitAsync(Command command, CancellationToken cancellation, CancellationToken unwanted = default);

    /// <summary>The level that the cluster runs at.</summary>
    uint FeatureLevel { get; }

    /// <summary>The processes for which local members hold something.</summary>
    HolderRegistry Holders { get; }

    /// <summary>The local members, for the daemon's next start.</summary>
    MembershipFile Memberships { get; }

    /// <inheritdoc cref="NodeRuntimeOptions.RestartInPlace"/>
    Func<bool, Task<RestartRefusal?>>? RestartInPlace { get; }

    /// <summary>The members of an incarnation that are not proven stopped.</summary>
    Task<List<UnprovenMember>> UnprovenMembersAsync(Incarnation incarnation, CancellationToken cancellation);

    /// <summary>Passes a member's report to the core.</summary>
    void Report(LocalMemberReport report);

    /// <summary>A client has reported that its process runs.</summary>
    void Heard(MemberSession session);

    /// <summary>Puts a joiner's question to the members of its group.</summary>
    /// <returns>Why one of them objects; null if none does.</returns>
    Task<string?> FindObjectionAsync(MemberSession joiner, JoinGroup join, CancellationToken cancellation);

    /// <summary>A process says that its member holds nothing any more.</summary>
    void DeclareExit(MemberId member, ProcessIdentity process);
}
