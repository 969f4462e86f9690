using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Finds out during a recovery whether a name is in use, by asking every member. The directory can't tell before the last
/// barrier, because reports and claims may still be on their way. A member that calls a name unused sends neither for it in this
/// generation, so the directory may give it a master at once. "Recovery" in docs/internals/lock-managers.md has the argument.
/// </summary>
internal sealed class Canvass(LockSpaceView view, LockTable table, LocalLocks locks, ReliableChannel channel)
{
    // One at a time for each name, so that no answer is counted for a later one.
    private readonly Dictionary<ResourceName, (int Awaited, bool IsUnused)> _open = [];

    public void BeginGeneration() => _open.Clear();

    /// <summary>Asks the peers, unless that is under way. True if there are none, so that the name is unused.</summary>
    public bool Begin(ResourceName root)
    {
        if (view.Peers.Length > 0 && _open.TryAdd(root, (view.Peers.Length, true)))
        {
            channel.SendToPeers(new LockMessageBody.AskName(root));
        }

        return view.Peers.Length == 0;
    }

    public void Answer(MemberId asker, ResourceName root) =>
        channel.Send(asker, new LockMessageBody.NameAnswered(root, UseOf(root)));

    /// <summary>Counts an answer. True if it is the last, and all have called the name unused.</summary>
    public bool Count(ResourceName root, NameUse use)
    {
        if (!_open.Remove(root, out (int Awaited, bool IsUnused) open))
        {
            return false;
        }

        open = (open.Awaited - 1, open.IsUnused && use == NameUse.Unused);
        if (open.Awaited > 0)
        {
            _open.Add(root, open);
        }

        return open is (0, true);
    }

    private NameUse UseOf(ResourceName root)
    {
        // A member that has recovered may have given the name back, while its report of it is still on the way.
        bool hasRecovered = view.IsRecovered;
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.VouchAfterRecovery))
        {
            hasRecovered = false;
        }

        bool mayClaim = locks.MayHoldIn(root);
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.HideClaims))
        {
            mayClaim = false;
        }

        return table.HasHadSince(root, view.LastCompleted) ? NameUse.Mastered
            : hasRecovered || mayClaim || table.Contains(root) ? NameUse.Unknown
            : NameUse.Unused;
    }
}
