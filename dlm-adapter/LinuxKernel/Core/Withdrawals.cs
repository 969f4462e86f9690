using Cluster.Client;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// From Linux 6.19 on, a GFS2 that withdraws releases its lock space with a dirty journal, and relies on the others to treat that
/// as a failure. A kernel does so if the member's <c>release_recover</c> is set, or its comms entry is gone or new. Every
/// survivor must: the first that recovers decides for all which journals are replayed.
/// </summary>
internal sealed class Withdrawals(CommsTable comms, List<Effect> effects, ControllerMutation mutation)
{
    /// <summary>The kernel's leave value for a withdraw. That for an unmount is 0.</summary>
    public const uint Recover = 1;

    /// <summary>The leave value for a release that no controller saw. It counts as a withdraw where the user is GFS2.</summary>
    public const uint Unseen = 2;

    // A leave or a join that was refused may leave a member behind, which is found after its lock space has been forgotten.
    private readonly Dictionary<string, uint> _lastValues = [];

    /// <inheritdoc cref="KernelSurvey.HasReleaseRecover"/>
    public bool HasReleaseRecover { get; set; }

    // Older kernels have the journal replayed before they release the lock space.
    private uint UnseenValue => HasReleaseRecover ? Unseen : 0;

    /// <summary>The kernel ignores <c>release_recover</c> for a node that is back in the same recovery.</summary>
    public static bool IsBackTooSoon(Space space, uint self, GroupChange.Started started) =>
        space.Use == KernelUse.Joining && started.Members.Count > 1
        && started.Departed.Any(member => member.Node.Value == self && NeedsReplay(space, member));

    /// <summary>The kernel has freed the lock space. While no controller runs, it does so without an offline event.</summary>
    public void Vanished(Space space, KernelUse last)
    {
        if (last is not (KernelUse.Mounted or KernelUse.Answering))
        {
            return;
        }

        space.LeaveValue = UnseenValue;

        if (Mutants.IsOn(mutation, ControllerMutation.UnseenReleaseAsClean))
        {
            space.LeaveValue = 0;
        }

        if (Mutants.IsOn(mutation, ControllerMutation.UnseenReleaseAsWithdraw))
        {
            space.LeaveValue = Recover;
        }
    }

    public void Joining(Space space) => _lastValues.TryAdd(space.Name, 0);

    public void Leaving(Space space) => _lastValues[space.Name] = space.LeaveValue;

    public uint OfFoundMember(Space space) => _lastValues.GetValueOrDefault(space.Name, UnseenValue);

    /// <summary>The group lists a departure until it is ready, and the record keeps it from then until the start.</summary>
    public void Note(Space space, IEnumerable<GroupMember> departed)
    {
        // A mount that has not been answered takes no part in replays.
        foreach (GroupMember member in departed.Where(member => space.Use == KernelUse.Mounted && NeedsReplay(space, member)))
        {
            space.Withdrawn[member.Node.Value] = Peer.Of(member);
        }

        if (Mutants.IsOn(mutation, ControllerMutation.WithdrawDropped) && !HasReleaseRecover)
        {
            space.Withdrawn.Clear();
        }
    }

    public uint ReleaseRecoverOf(Space space, uint node) => HasReleaseRecover && space.Withdrawn.ContainsKey(node) ? Recover : 0;

    /// <summary>
    /// Whether a start would replay all withdrawn journals. If not, the other kernels wait for this one in their recovery. The
    /// group does not wait, because it would fence this node for that.
    /// </summary>
    public bool TryPrepareStart(Space space)
    {
        Peer? untold = space.Withdrawn.Values.ToList().Find(peer => !TryTellKernel(space, peer));

        if (Mutants.IsOn(mutation, ControllerMutation.SharedCommsRemoved) && untold is not null)
        {
            effects.Add(new KernelEffect.RemoveComms(untold.Node));
        }

        bool isNews = untold is not null && untold != space.HeldFor;
        space.HeldFor = untold;
        if (isNews)
        {
            effects.Add(new Effect.ReportHeld(space.Name, space.WaitsFor));
        }

        return untold is null;
    }

    private static bool NeedsReplay(Space space, GroupMember departed) =>
        departed.LeaveValue != 0 && (departed.LeaveValue != Unseen || space.IsGfs2);

    private bool TryTellKernel(Space space, Peer peer) =>
        (HasReleaseRecover && !space.Nodes.ContainsKey(peer.Node)) || !comms.HasEntryOf(peer) || comms.TryRemoveUnused(peer.Node);
}
