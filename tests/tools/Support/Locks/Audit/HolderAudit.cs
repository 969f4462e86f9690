using Cluster.Membership;
using static Cluster.Locks.Mastering.Tests.Audit.LockSpaceAudit;

namespace Cluster.Locks.Mastering.Tests.Audit;

/// <summary>
/// In a settled lock space, each lock and each request is in the table that its member names, and is the same there.
/// </summary>
internal static class HolderAudit
{
    public static void Check(MemberState member, Dictionary<ResourceName, MemberState> masters)
    {
        foreach ((LockId id, HolderEntry own) in member.Locks)
        {
            MemberState? master = masters.GetValueOrDefault(own.Root);
            MasterEntry? theirs = master?.Table.GetValueOrDefault(id);
            if (own.State == LocalLockState.Releasing)
            {
                throw Broken("unsent release", $"{id} {own}");
            }

            if (own.Held is not null)
            {
                CheckHeld(id, own, master, theirs);
            }

            // A withheld tree takes no operation until the next generation.
            if (own.State == LocalLockState.Asking && !member.Withholds(own.Root))
            {
                CheckOperation(id, own, master, theirs);
            }
        }

        if (member.OpenRoutes.Count > 0 || member.TreesMoving > 0)
        {
            string routes = string.Join(", ", member.OpenRoutes);
            throw Broken("open route", $"{member.Self} moves {member.TreesMoving} trees, and has {routes}");
        }
    }

    private static void CheckHeld(LockId id, HolderEntry own, MemberState? master, MasterEntry? theirs)
    {
        if (master is null || theirs is not { IsHeld: true })
        {
            throw Broken("lock in no table", $"{id} {own}");
        }

        if (own.Route != master.Self)
        {
            throw Broken("wrong route", $"{id} on {own.Root} is in the table of {master.Self}, but its route names {own.Route}");
        }

        LockRecord record = theirs.Record;
        if (record.Resource != own.Resource || record.Parent != own.Parent || record.Range?.Range != own.Range)
        {
            throw Broken("wrong place", $"{id} is {own}, but its master has {record}");
        }

        // The master may have lowered the mode of a conversion that waits.
        if (own.State != LocalLockState.Held)
        {
            return;
        }

        // A replayed lock that was refused stays in NL, and keeps no token.
        if (record.State != TableLockState.Granted || record.Granted != own.Held
            || (record.Token != own.Token && own.Held != LockMode.NL))
        {
            throw Broken("wrong mode or token", $"{id} is {own}, but its master has {record}");
        }

        // Above CR, a lock excludes every other writer of the value block.
        if (own.Held > LockMode.CR && !own.Value.IsNone && !theirs.Value.IsNone
            && !own.Value.Span.SequenceEqual(theirs.Value.Span))
        {
            throw Broken("wrong value block", $"{id} has {own.Value}, but its master has {theirs.Value}");
        }
    }

    private static void CheckOperation(LockId id, HolderEntry own, MemberState? master, MasterEntry? theirs)
    {
        if (own is { AwaitsSummary: true } && own.SentTo == MemberId.None && (own.Held is not null || theirs is null))
        {
            return;
        }

        TableLockState queue = own.Held is null ? TableLockState.Waiting : TableLockState.Converting;
        if (master is null || theirs?.Record.State != queue || theirs.Record.Requested != own.Requested)
        {
            throw Broken("request in no queue", $"{id} is {own}, but its master has {theirs?.Record.ToString() ?? "nothing"}");
        }

        if (own.SentTo != master.Self)
        {
            throw Broken("wrong addressee", $"{id} waits at {master.Self}, but its member takes {own.SentTo} for its master");
        }
    }
}
