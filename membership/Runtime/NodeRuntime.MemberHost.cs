using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership.Protocol;
using Cluster.Membership;
using Cluster.Runtime.Feed;
using Cluster.Runtime.Loop;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Processes;

namespace Cluster.Runtime;

/// <content>What the member socket is given of the node.</content>
public sealed partial class NodeRuntime
{
    private async Task FenceSelfAsync(string reason, CancellationToken cancellation)
    {
        FenceKind kind = await ReadAsync(static (node, _) => node.Settings.Fencing.OnDown, cancellation).ConfigureAwait(false);
        var open = new FenceOpen { Node = _options.Self.Value, Kind = kind, Reason = reason, Requester = FenceOperation.ByCluster };
        await SubmitAsync(new Command { FenceOpen = open }, cancellation).ConfigureAwait(false);
    }

    private sealed class MemberHost(NodeRuntime runtime) : IMemberHost
    {
        public string ClusterId => runtime._options.ClusterId;

        public NodePeer Self => runtime._options.Own;

        public LeaseBoard Lease => runtime._lease;

        public EventFeed Events => runtime._feed;

        public Task<Snapshot> SnapshotAsync(CancellationToken cancellation) =>
            runtime.ReadAsync(static (node, _) => MemberSnapshots.Of(node.State), cancellation);

        public Task<CommandOutcome> SubmitAsync(Command command, CancellationToken cancellation, CancellationToken unwanted) =>
            runtime.SubmitAsync(command, cancellation, unwanted);

        public HolderRegistry Holders => runtime._holders;

        public void Report(LocalMemberReport report) => runtime.Inbox.Post(new MemberReportedCall(report));

        public async Task<string?> FindObjectionAsync(JoinGroup join, CancellationToken cancellation)
        {
            GroupMember[] members = await runtime.ReadAsync(
                (node, _) => node.State.FindGroup(join.Group)?.Members is { } present && present.All(each => each.Nonce != join.Nonce)
                    ? present.Select(each => each.Member).ToArray()
                    : [], // The group is empty, or the join is repeated and has taken effect.
                cancellation).ConfigureAwait(false);
            return await runtime._inspector.FindObjectionAsync(members, join.Admission, cancellation).ConfigureAwait(false);
        }

        public void DeclareExit(MemberId member, ProcessIdentity process) => runtime._exits.Declare(member, process);
    }
}
