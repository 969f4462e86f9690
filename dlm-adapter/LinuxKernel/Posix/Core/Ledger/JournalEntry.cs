using System.Runtime.InteropServices;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>One change of a <see cref="PosixLedger"/>, as it is stored. Fields, since they are written in place.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct JournalEntry(EntryKind kind, PlockRecord record, int number = 0)
{
    public EntryKind Kind = kind;
    public int Number = number;
    public PlockRecord Record = record;
}
