using System.Runtime.InteropServices;
using Cluster.Locks.Mastering;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// Carries out a <see cref="PosixCore"/>'s effects in the order that lets the process be killed at any point: nothing is sent or
/// answered before the journal has what led to it, and nothing is read while an answer is unwritten. It does its I/O through
/// interfaces, so that the simulation runs it too.
/// </summary>
internal sealed class PosixDriver
{
    private readonly PosixView _view;
    private readonly PosixJournal _journal;
    private readonly IPlockDevice _device;
    private readonly Action<List<(uint Space, OutgoingMessage Message)>> _send;

    /// <summary>Continues where the journal ends.</summary>
    /// <exception cref="FormatException">The journal has another format.</exception>
    public PosixDriver(
        IJournalMemory memory,
        IPlockDevice device,
        Action<List<(uint Space, OutgoingMessage Message)>> send,
        PosixMutation mutation = PosixMutation.None,
        bool movesTrees = true)
    {
        PosixLedger ledger = new(mutation);
        _journal = new PosixJournal(memory, ledger);
        if (Mutants.IsOn(mutation, PosixMutation.LastAnswersNotRepeated))
        {
            ledger.Written = ledger.LastAnswers.Count;
        }

        (_view, _device, _send) = (new PosixView(ledger, mutation, movesTrees), device, send);
        Core = new PosixCore(_view);
    }

    public PosixCore Core { get; }

    /// <summary>The journal has no room. Effects are kept, and each <see cref="CarryOut"/> tries again.</summary>
    public bool IsStalled { get; private set; }

    /// <summary>While false, records stay in the kernel.</summary>
    public bool MayRead => !IsStalled && !_view.Ledger.Spaces.Any(space => space.IsFull);

    /// <summary>Gives the core the kernel's next record, if there is one and it may.</summary>
    public void Read()
    {
        CarryOut();
        if (MayRead && _journal.TryRead(_device, out PlockRecord record))
        {
            Core.Read(record);
        }
    }

    public void CarryOut()
    {
        if (Mutants.IsOn(_view.Mutation, PosixMutation.AnswersBeforeJournal))
        {
            WriteAnswers();
        }

        IsStalled = !_journal.TryStore(CollectionsMarshal.AsSpan(_view.Entries));
        if (IsStalled)
        {
            return;
        }

        _view.Entries.Clear();

        // Before the answers: the process that one wakes may take this CPU while another node waits.
        if (_view.Messages.Count > 0)
        {
            _send(_view.Messages);
            _view.Messages.Clear();
        }

        WriteAnswers();
    }

    // One write for each line. Only a line of equal requests can be too long for that.
    private void WriteAnswers()
    {
        PosixLedger ledger = _view.Ledger;
        while (ledger.Written < ledger.LastAnswers.Count)
        {
            ReadOnlySpan<PlockRecord> rest = CollectionsMarshal.AsSpan(ledger.LastAnswers)[ledger.Written..];
            int length = 1;
            while (length < Math.Min(rest.Length, IPlockDevice.MaxWrite) && rest[length].SharesLineWith(rest[0]))
            {
                length++;
            }

            _device.Write(rest[..length]);
            ledger.Written += length;
        }
    }
}
