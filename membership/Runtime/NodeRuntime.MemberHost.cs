using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership.Protocol;
using Cluster.Membership;
using Cluster.Runtime.Feed;
using Cluster.Runtime.Loop;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Processes;
using Cluster.Runtime.Restarts;

namespace Cluster.Runtime;

/// <content>What the member socket is given of the node.</content>
public sealed partial class NodeRuntime
{
    private static Incarnation? UnprovenIncarnation(ClusterState state, MemberId member) => state.Groups
        .SelectMany(group => group.Members.Select(each => each.Member).Concat(group.Departed.Where(each => !each.Clean).Select(each => each.Member)))
        .FirstOrDefault(each => each.Id == member)?.Incarnation;

    private static string GroupOf(ClusterState state, MemberId member) => state.Groups.FirstOrDefault(group =>
        group.Members.Any(each => each.Member.Id == member) || group.Departed.Any(each => each.Member.Id == member))?.Name ?? "";

    /// <summary>A request that lay here until a quorum came back would fence a node whose holder has long let go, so none is left waiting.</summary>
    private async Task<bool> FenceSelfAsync(MemberId member, string reason, CancellationToken cancellation)
    {
        (FenceKind kind, Incarnation? incarnation, string group) = await ReadAsync(
            (node, _) => (node.Settings.Fencing.OnDown, UnprovenIncarnation(node.State, member), GroupOf(node.State, member)),
            cancellation).ConfigureAwait(false);
        if (incarnation is { } meant && BootTime.Now < LeaseDeadline)
        {
            var open = new FenceOpen { Node = _options.Self.Value, Incarnation = meant.Value, Kind = kind, Reason = reason, Requester = FenceOperation.ByCluster };
            (open.Cause, open.Group) = (FenceCause.LateHolder, group);
            using var unwanted = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            try
            {
                await SubmitAsync(new Command { FenceOpen = open }, cancellation, unwanted.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
            {
                // Withdrawn; it is asked for again if the holder is still there.
            }
        }

        return incarnation is not null;
    }

    /// <summary>The command that follows from the end of a process also names it in the history.</summary>
    private Command WithEndedProcesses(Command command)
    {
        if (command.GroupLeave is { } leave)
        {
            leave.Ended = _ender.TakeNote(new MemberId(leave.Member));
        }
        else if (command.GroupJoin is { Adopts: true } join)
        {
            join.Ended = _ender.TakeNote(MemberId.None, new ProcessIdentity(join.FormerProcessId, join.FormerProcessStart));
        }

        return command;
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
            runtime.SubmitAsync(runtime.WithEndedProcesses(command), cancellation, unwanted);

        public uint FeatureLevel => runtime.Status.FeatureLevel;

        public HolderRegistry Holders => runtime._holders;

        public MembershipFile Memberships => runtime._memberships;

        public Func<bool, Task<RestartRefusal?>>? RestartInPlace => runtime._options.RestartInPlace;

        public Task<List<UnprovenMember>> UnprovenMembersAsync(Incarnation incarnation, CancellationToken cancellation) =>
            runtime.ReadAsync((node, _) => UnprovenMember.AllOf(node.State, incarnation), cancellation);

        public void Heard(MemberSession session) => runtime._hangs.Heard(session);

        public void Report(LocalMemberReport report)
        {
            runtime._hangs.Heard(report);
            runtime.Inbox.Post(new MemberReportedCall(report));
        }

        public Task<string?> FindObjectionAsync(MemberSession joiner, JoinGroup join, CancellationToken cancellation) =>
            runtime._admission.FindObjectionAsync(joiner, join, cancellation);

        public void DeclareExit(MemberId member, ProcessIdentity process) => runtime._exits.Declare(member, process);
    }
}
