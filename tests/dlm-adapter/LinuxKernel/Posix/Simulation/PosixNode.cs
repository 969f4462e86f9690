using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>One boot of a machine: its kernel, its /run, and the controller while that runs.</summary>
internal sealed class PosixNode(GroupMember member) : IJournalMemory
{
    // Few, so that snapshots are frequent.
    private const int FreeSlots = 12;

    private JournalEntry[] _slots = [];

    public GroupMember Member => member;

    public ModelPlockDevice Kernel { get; } = new();

    /// <summary>Null while the controller is down.</summary>
    public PosixDriver? Driver { get; set; }

    /// <summary>Group changes that the controller has not seen yet.</summary>
    public Queue<Action<PosixCore>> Changes { get; } = new();

    /// <summary>Messages on their way here. Those of one sender keep their order.</summary>
    public List<(MemberId From, LockMessage Message)> Inbox { get; } = [];

    /// <summary>Declared down. Its processes may still use their locks.</summary>
    public bool IsDown { get; set; }

    public bool IsFenced { get; set; }

    public bool HasLease { get; set; } = true;

    public bool IsRunFull { get; set; }

    public Span<JournalEntry> Slots => _slots;

    public bool TryReplace(ReadOnlySpan<JournalEntry> entries)
    {
        Kernel.AtSystemCall?.Invoke();
        if (IsRunFull)
        {
            return false;
        }

        _slots = [.. entries, .. new JournalEntry[FreeSlots]];
        Kernel.AtSystemCall?.Invoke();
        return true;
    }
}
