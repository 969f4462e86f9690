namespace Cluster.Locks.LinuxKernel.Posix.Tests;

/// <summary>A process with one thread, and what it knows of its locks from the results of its calls.</summary>
internal sealed class PosixProcess(PosixNode node, int id)
{
    private LockedBytes _held;

    // Released without an answer to wait for: by a close, by the end of a wait, or by a fence.
    private LockedBytes _lingering;

    public PosixNode Node => node;

    public int Id => id;

    public PlockCall? Call { get; private set; }

    public bool IsInterrupted { get; set; }

    /// <summary>What it may rely on at this moment.</summary>
    public LockedBytes Certain => node.IsFenced ? default : Call is null ? _held : _held.And(_held.After(Call.Request));

    /// <summary>What others may find in their way at this moment.</summary>
    public LockedBytes Possible => _lingering.Or(Call is null ? _held : _held.Or(_held.After(Call.Request)));

    public void Begin(PlockRecord request) => (Call, IsInterrupted) = (node.Kernel.Call(request), false);

    public void Finish()
    {
        _lingering = Call!.Result == PlockResult.Interrupted ? Possible : _lingering;
        _held = Call.Result == PlockResult.Success ? _held.After(Call.Request) : _held;
        Call = null;
    }

    /// <summary>As in the kernel, a process without a lock on the file sends nothing.</summary>
    public void Close(ulong inode)
    {
        PlockRecord close = Fcntl.Close(id) with { Inode = inode };
        if (_held.After(close) != _held)
        {
            node.Kernel.Call(close);
            (_lingering, _held) = (Possible, _held.After(close));
        }
    }

    /// <summary>It is killed while it waits, and at once replaced by a process with the same numbers.</summary>
    public void Kill()
    {
        node.Kernel.Kill(Call!);
        (_lingering, _held, Call) = (Possible, _held.After(Fcntl.Close(id) with { Inode = Call!.Request.Inode }), null);
    }

    /// <summary>Every release has reached its master.</summary>
    public void NoteSettled() => _lingering = default;
}
