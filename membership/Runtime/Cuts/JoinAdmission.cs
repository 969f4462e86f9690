using System.Collections.Concurrent;
using System.Globalization;
using Cluster.Client;
using Cluster.Client.Protocol;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Inspection;
using Cluster.Runtime.MemberSocket;

namespace Cluster.Runtime.Cuts;

/// <summary>Keeps a joiner out of a group that it would stall: a member objects to it, or a cut separates it from one.</summary>
internal sealed class JoinAdmission(NodeId self, NodeRuntime runtime, Inspector inspector, PortProber prober)
{
    /// <summary>Of the daemons' questions that <see cref="ProbeJoinerAsync"/> answers.</summary>
    public const string Topic = "joiner";

    private const string Reached = "reached";

    // How the admission question of a lock manager begins.
    private const string ReachQuestion = "reach ";

    // All members of a small lock space, and a sample of a large one.
    private const int MaxProbedMembers = 32;

    // For the probes to notice a cut that has just ended. It is shorter than the time for which lockd lets a client wait.
    private static readonly TimeSpan s_probeWait = TimeSpan.FromSeconds(2.5);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_voterTimeout = TimeSpan.FromSeconds(3);

    // Far longer than a service manager takes to start a refused lockd again.
    private static readonly TimeSpan s_refusalShown = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<string, (string Objection, MonotonicTime Until)> _refusals = new();

    /// <summary>The groups whose members have lately failed to reach a joiner on this node, each with an objection.</summary>
    public IReadOnlyList<(string Group, string Objection)> Refusals =>
    [
        .. _refusals.Where(each => BootTime.Now < each.Value.Until).OrderBy(each => each.Key, StringComparer.Ordinal)
            .Select(each => (each.Key, each.Value.Objection)),
    ];

    /// <returns>A member's objection; null if there is none. A cut is recorded by then, and refuses the join.</returns>
    public async Task<string?> FindObjectionAsync(MemberSession joiner, JoinGroup join, CancellationToken cancellation)
    {
        GroupJoin asked = new() { Group = join.Group, Node = self.Value, Endpoint = join.Endpoint, Nonce = join.Nonce };
        MonotonicTime deadline = BootTime.Now + s_probeWait;
        while (await runtime.ReadAsync((node, _) => node.State.IsCutOff(asked), cancellation).ConfigureAwait(false))
        {
            if (BootTime.Now > deadline)
            {
                return null;
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
        }

        GroupMember[] members = await runtime.ReadAsync(
            (node, _) => node.State.FindGroup(join.Group)?.Members is { } present && present.All(each => each.Nonce != join.Nonce)
                ? present.Select(each => each.Member).ToArray()
                : [], // The group is empty, or the join is repeated and has taken effect.
            cancellation).ConfigureAwait(false);
        ConcurrentQueue<GroupMember> silent = [];
        string? objection =
            await inspector.FindObjectionAsync(members, join.Admission, silent.Enqueue, cancellation).ConfigureAwait(false);
        bool isLockManager = IsLockManager(join);
        Remember(join.Group, isLockManager ? objection : null);

        // A lone member whose own port is blocked objects to every joiner, and has no other member to report it.
        uint level = runtime.Status.FeatureLevel;
        bool doubtsMember = isLockManager && members.Length == 1 && level >= FeatureLevels.TestedPaths;
        if ((objection is null || doubtsMember) && level >= FeatureLevels.Tolerance)
        {
            await Task.WhenAll(silent.Union(members.Take(isLockManager ? MaxProbedMembers : 0))
                .Where(member => member.Node != self && member.KeyFingerprint.Length > 0)
                .Select(member => AwaitPathAsync(joiner, join, member, !silent.Contains(member), objection, cancellation)))
                .ConfigureAwait(false);
        }

        return objection;
    }

    /// <summary>Probes a joiner's port for its daemon. The question is the joiner's node number and endpoint.</summary>
    public async Task<string> ProbeJoinerAsync(string question) =>
        question.Split(' ', 2) is [string number, string endpoint]
        && uint.TryParse(number, CultureInfo.InvariantCulture, out uint node)
        && await prober.PassesAsync(new CutProbe(new NodeId(node), endpoint, [], MustAccept: true)).ConfigureAwait(false)
            ? Reached
            : "";

    private static bool IsLockManager(JoinGroup join) => join.Admission.StartsWith(ReachQuestion, StringComparison.Ordinal);

    /// <summary>Null if the member is gone, or the cluster is dealing with its node's silence.</summary>
    private static CutProbe? ProbeOf(ClusterState state, string group, GroupMember member, bool listens) =>
        state.FindGroup(group)?.Members.Any(each => each.Member.Id == member.Id) == true
        && state.FindNode(member.Node) is { IsSuspect: false } node
            ? new CutProbe(node.Id, member.Endpoint, node.Addresses, MustAccept: listens)
            : null;

    private void Remember(string group, string? objection)
    {
        foreach (var outdated in _refusals.Where(each => each.Key == group || BootTime.Now >= each.Value.Until))
        {
            _refusals.TryRemove(outdated);
        }

        if (objection is not null)
        {
            _refusals[group] = (objection, BootTime.Now + s_refusalShown);
        }
    }

    /// <summary>
    /// Tests the direction that the members' probes do not. The joiner waits a short cut out (L5). While a member answers its
    /// daemon it listens, so a refused connection comes from a firewall.
    /// </summary>
    private async Task AwaitPathAsync(
        MemberSession joiner, JoinGroup join, GroupMember member, bool listens, string? objection, CancellationToken cancellation)
    {
        MonotonicTime deadline = await runtime.ReadAsync(
            static (node, now) => now + node.Settings.Timing.Tolerance + node.Settings.Timing.LeaseBound,
            cancellation).ConfigureAwait(false);
        while (await runtime.ReadAsync((node, _) => ProbeOf(node.State, join.Group, member, listens), cancellation)
            .ConfigureAwait(false) is { } probe && !await prober.PassesAsync(probe).ConfigureAwait(false))
        {
            if (objection is not null)
            {
                // The wait may outlast the time for which a refusal is shown.
                Remember(join.Group, objection);
                if (!await VoterReachesAsync(join, member.Node, cancellation).ConfigureAwait(false))
                {
                    return;
                }
            }

            // A firewall may stop only this daemon, so the joiner's own probe decides. If it makes none, it is enough that the
            // member has reached it.
            string question = $"{ReachQuestion}{member.Node.Value} 0 {PortProber.TargetOf(member.Endpoint)}";
            if (IsLockManager(join)
                && (await inspector.JoinerAgreesAsync(joiner, join.Request, question, cancellation).ConfigureAwait(false)
                    ?? listens))
            {
                return;
            }

            // Without a lease it is this node that is cut off, and the join waits for quorum.
            if (BootTime.Now > deadline && BootTime.Now < runtime.LeaseDeadline)
            {
                CutReport report = new() { From = self.Value, To = member.Node.Value, Endpoint = member.Endpoint };
                report.JoinerEndpoint = IsLockManager(join) ? join.Endpoint : "";
                await runtime.SubmitAsync(new Command { CutReport = report }, cancellation).ConfigureAwait(false);
                return;
            }

            await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
            if (listens)
            {
                await inspector.FindObjectionAsync([member], join.Admission, _ => listens = false, cancellation)
                    .ConfigureAwait(false);
            }
        }
    }

    /// <summary>
    /// Whether a voter on a third node reaches the joiner. Without that test, two joiners behind firewalls of their own would
    /// outweigh a healthy member.
    /// </summary>
    private async Task<bool> VoterReachesAsync(JoinGroup join, NodeId objector, CancellationToken cancellation)
    {
        NodeId[] voters = await runtime.ReadAsync(
            (node, _) => node.State.Voters.Where(id => id != self && id != objector).ToArray(), cancellation)
            .ConfigureAwait(false);
        string question = $"{self.Value} {join.Endpoint}";
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        deadline.CancelAfter(s_voterTimeout);
        bool[] answers = await Task.WhenAll(voters.Select(async voter =>
        {
            try
            {
                return await runtime.AskDaemonAsync(voter, Topic, question, deadline.Token).ConfigureAwait(false) == Reached;
            }
            catch (Exception e) when (e is InspectionException or OperationCanceledException)
            {
                return false;
            }
        })).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        return Array.Exists(answers, reaches => reaches);
    }
}
