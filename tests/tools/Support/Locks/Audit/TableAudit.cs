using Cluster.Locks.Mastering.Tests.Simulation;
using static Cluster.Locks.Mastering.Tests.Audit.LockSpaceAudit;

namespace Cluster.Locks.Mastering.Tests.Audit;

/// <summary>
/// In a settled lock space, a master's table has only locks that their owners know, and obeys the rules of granting.
/// </summary>
internal static class TableAudit
{
    public static void Check(MemberState master, IReadOnlyList<MemberState> members)
    {
        foreach (IGrouping<string, MasterEntry> resource in master.Table.Values.GroupBy(entry => entry.Path))
        {
            MasterEntry[] locks = [.. resource];

            // A withheld tree keeps its releases, and may have an unfenced member's lock beside a replayed one.
            if (master.Withholds(locks[0].Root))
            {
                continue;
            }

            foreach (MasterEntry entry in locks)
            {
                CheckOwner(master, entry.Record, members);
                CheckLock(master, entry);
            }

            CheckResource(master, locks);
        }
    }

    private static void CheckOwner(MemberState master, LockRecord record, IReadOnlyList<MemberState> members)
    {
        LockId id = record.Id;
        if (!master.Unfenced.Contains(id.Owner) && !members.Any(member => member.Locks.ContainsKey(id)))
        {
            throw Broken("lock without an owner", $"{master.Self} has {record}");
        }
    }

    private static void CheckLock(MemberState master, MasterEntry entry)
    {
        LockRecord record = entry.Record;
        if (entry.IsHeld && record.Token >= master.NextToken)
        {
            throw Broken("token ahead of its master", $"{master.Self} would issue {master.NextToken}, but has {record}");
        }

        if (record.Parent != default
            && (master.Table.GetValueOrDefault(record.Parent) is not { IsHeld: true } || record.Parent.Owner != record.Id.Owner))
        {
            throw Broken("sub-lock without a parent", $"{master.Self} has {record}");
        }
    }

    private static void CheckResource(MemberState master, MasterEntry[] locks)
    {
        LockRecord[] held = [.. locks.Where(entry => entry.IsHeld).Select(entry => entry.Record)];
        if (held.Length == 0)
        {
            throw Broken("request behind no lock", $"{master.Self} has only {locks[0].Record}");
        }

        for (int one = 0; one < held.Length; one++)
        {
            for (int other = 0; other < one; other++)
            {
                if (Conflict(held[one], held[other], master))
                {
                    throw Broken("incompatible locks", $"{master.Self} has {held[one]} and {held[other]}");
                }
            }
        }
    }

    // A testimony may list a lock that its unfenced owner has since released, and a successor may have replayed the same one.
    private static bool Conflict(LockRecord one, LockRecord other, MemberState master) =>
        !LockCompatibility.AreCompatible(one.Granted, other.Granted)
        && LockLedger.Meet(one.Id, one.Range, other.Id, other.Range)
        && !master.Unfenced.Contains(one.Id.Owner)
        && !master.Unfenced.Contains(other.Id.Owner);
}
