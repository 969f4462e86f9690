namespace Cluster.Locks.Mastering;

/// <summary>
/// Chooses a generation's policy under <see cref="MasteringPolicy.DirectoryIfAllCan"/>, once all members are introduced. Until a
/// member has chosen, no holder looks for a new master, so a member that never gets so far may keep its table.
/// <para>
/// From the lowest slot to the directory nothing is rebuilt: the former server reports what it masters like any master, the other
/// tables are empty, and its resources then move to their users.
/// </para>
/// <para>
/// The other way all members drop their tables, the server too, and report that with the first phase. Every holder then sends
/// all its locks to the server. That also settles the moves that were cut short, which a lockd of release 0.6.0 can't: it would
/// report them to the directory's member instead of the server.
/// </para>
/// </summary>
internal static class PolicySwitch
{
    public static void Choose(LockSpaceView view, LockTable table, RecoveryPeers peers)
    {
        if (view.Options.Policy != MasteringPolicy.DirectoryIfAllCan)
        {
            return;
        }

        bool wasDirectory = view.Policy == MasteringPolicy.Directory;
        view.Policy = view.Abilities.AllHave(Abilities.MasteringByUse) ? MasteringPolicy.Directory : MasteringPolicy.LowestSlot;
        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.IgnoreOlderMembers))
        {
            view.Policy = MasteringPolicy.Directory;
        }

        if (Mutants.IsOn(view.Mutations, LockSpaceMutations.KeepTableOnFallback) && wasDirectory)
        {
            return;
        }

        if (view.Policy == MasteringPolicy.Directory)
        {
            return;
        }

        if (view.Server != view.Self)
        {
            table.DropAll();
            peers.NoteOwnLocksDropped();
        }
        else if (wasDirectory)
        {
            table.DropAll();
            peers.NoteEarlierLocksDropped();
        }
    }
}
