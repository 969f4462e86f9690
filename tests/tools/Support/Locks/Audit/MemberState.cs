using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Audit;

/// <summary>A copy of what one member believes. Making it changes nothing in the member, and unpacks nothing.</summary>
internal sealed class MemberState
{
    private readonly DirectoryShare[] _shares;
    private readonly Func<ResourceName, bool>? _isWithheld;

    /// <param name="core">A member that serves its generation.</param>
    public MemberState(LockSpaceCore core)
    {
        (LockSpaceView view, LocalLocks locks, LockTable table, ResourceDirectory directory, _, _, _) = core.Parts;
        Self = view.Self;
        Server = view.Policy == MasteringPolicy.LowestSlot ? view.Server : null;
        Unfenced = [.. view.Unfenced.Select(gone => gone.Member.Id)];
        NextToken = core.TokenAhead(1);
        TreesMoving = core.Counters.TreesMoving;
        _shares = DirectoryShare.Of(view.MemberIds.Select(member => (member, directory.WeightOf(member)!.Value)));
        _isWithheld = table.IsWithheld;
        CopyLocks(view, locks);
        CopyTable(table, view.Options.ValueBlockSize);
        for (int place = 0; place < directory.Count; place++)
        {
            Directory.Add(directory.Share.At(place).Name, directory.Share.At(place).Master);
        }
    }

    public MemberId Self { get; }

    /// <summary>The master of everything; null with a directory.</summary>
    public MemberId? Server { get; }

    public MemberId[] Unfenced { get; }

    public FencingToken NextToken { get; }

    public long TreesMoving { get; }

    /// <summary>The locks of its users.</summary>
    public Dictionary<LockId, HolderEntry> Locks { get; } = [];

    /// <summary>The routes that wait for a lookup or for the end of a move, or whose count of locks is wrong.</summary>
    public List<string> OpenRoutes { get; } = [];

    /// <summary>The trees that it masters, unused ones included.</summary>
    public List<ResourceName> Roots { get; } = [];

    /// <summary>The locks in those trees.</summary>
    public Dictionary<LockId, MasterEntry> Table { get; } = [];

    /// <summary>Its share of the directory.</summary>
    public Dictionary<ResourceName, MemberId> Directory { get; } = [];

    public MemberId DirectoryMemberOf(ResourceName root) => Rendezvous.Choose(root, _shares);

    public bool Withholds(ResourceName root) => _isWithheld?.Invoke(root) == true;

    private void CopyLocks(LockSpaceView view, LocalLocks locks)
    {
        for (int place = 0; place < locks.PackedCount; place++)
        {
            LockEntry packed = locks.PackedAt(place);
            HolderEntry entry = new(packed.Resource, packed.Resource, packed.Master, LocalLockState.Held);
            Locks.Add(new LockId(Self, packed.IdNumber), entry with { Held = packed.Mode, Token = packed.Token });
        }

        Dictionary<Route, int> counts = [];
        for (LocalLock? local = locks.First; local is not null; local = local.Next)
        {
            counts[local.Route] = counts.GetValueOrDefault(local.Route) + 1;
            Locks.Add(new LockId(Self, local.Number), EntryOf(local, view));
        }

        foreach (Route route in locks.WalkRoutes())
        {
            if (route.IsPaused || route.LookupUnderWay || route.Locks != counts.GetValueOrDefault(route))
            {
                OpenRoutes.Add(
                    $"{route.Name} (paused: {route.IsPaused}, looked up: {route.LookupUnderWay}, {route.Locks} locks counted)");
            }
        }
    }

    private HolderEntry EntryOf(LocalLock local, LockSpaceView view) =>
        new(local.Route.Name, local.Resource, local.Route.Master, local.State)
        {
            Parent = local.Branch is { } branch ? new LockId(Self, branch.ParentNumber) : default,
            Held = local.IsHeld ? local.Mode : null,
            Token = local.Token,
            Requested = local.Requested,
            SentTo = local.SentTo,
            Range = local.Range?.Range,
            Value = local.Value is { IsValid: true, Contents.IsNone: false } known ? known.Contents : default,
            AwaitsSummary = view.Summary?.Allows(local.Route.Name) == false,
        };

    private void CopyTable(LockTable table, int valueBlockSize)
    {
        List<LockRecord> records = [];
        Span<byte> contents = stackalloc byte[valueBlockSize];
        for (int place = 0; place < table.RootCount; place++)
        {
            TableRoot root = table.RootAt(place);
            Roots.Add(root.Name);
            records.Clear();
            if (root.Unpacked is not null)
            {
                table.TryCopyTree(root.Name, int.MaxValue, records);
            }
            else if (!root.IsIdle)
            {
                BlockList<LockRecord> packed = new();
                table.ListHeldAt(place, [root.Holder.Owner], packed);
                records.Add(packed[0]);
            }

            foreach (LockRecord record in records)
            {
                table.TryReadValue(record.Id, contents, out _, out bool isValid);
                string path = Table.TryGetValue(record.Parent, out MasterEntry? parent) ? $"{parent.Path}\n" : "";
                ValueContents value = isValid ? ValueContents.Copy(contents) : default;
                Table.Add(record.Id, new MasterEntry(root.Name, path + record.Resource.Text, record, value));
            }
        }
    }
}
