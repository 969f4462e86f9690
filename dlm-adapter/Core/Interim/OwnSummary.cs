using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// This member's <see cref="LockSummary"/>: the roots of the locks that its users hold or have requested. It is always current
/// in a file, and can be published too. A request that the published one may lack is then kept until the next is accepted.
/// </summary>
/// <param name="file">Begins with an empty bitmap; null if there is none.</param>
internal sealed class OwnSummary(IRecordMemory? file)
{
    private const int Bits = LockSummary.Bytes * 8;

    // A name that is locked again within this time costs no commit. A refused summary is repeated after it.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A count that has reached its greatest value stays there.
    private readonly ushort[] _counts = new ushort[Bits];
    private readonly byte[] _used = new byte[LockSummary.Bytes];
    private readonly byte[] _recent = new byte[LockSummary.Bytes];
    private readonly List<ulong> _kept = [];

    // What every summary names that the group may have; null while it can have none.
    private byte[]? _allowed;
    private string? _pending;
    private ulong _accepted;
    private MonotonicTime _dueAt = MonotonicTime.DistantPast;
    private bool _isFinal;

    /// <summary>What the file holds.</summary>
    public string Text => LockSummary.Encode(_used);

    /// <summary>Whether a request is kept for a summary that has not been made yet.</summary>
    public bool IsAwaited => _kept.Count > 0 && _pending is null;

    /// <summary>Whether a bitmap has both bits of a root. Null has all.</summary>
    public static bool Names(byte[]? bitmap, ResourceName root) =>
        bitmap is null || (Has(bitmap, BitOf(root)) && Has(bitmap, SecondBitOf(root)));

    public bool Allows(ResourceName root) => Names(_allowed, root);

    /// <summary>Before a lock is requested or granted.</summary>
    public void Add(ResourceName root)
    {
        Raise(BitOf(root));
        Raise(SecondBitOf(root));
    }

    /// <summary>After its user has given it up.</summary>
    public void Remove(ResourceName root)
    {
        Lower(BitOf(root));
        Lower(SecondBitOf(root));
    }

    /// <summary>The member ends. Its users may go on using their locks, so the file stays as it is.</summary>
    public void Freeze() => _isFinal = true;

    /// <summary>Keeps a request that is not allowed, for <see cref="Confirm"/> to return.</summary>
    public void Keep(ulong number) => _kept.Add(number);

    /// <inheritdoc cref="LockSpaceCore.NextSummary"/>
    public (ulong Serial, string Text)? Next(bool isWanted, MonotonicTime now)
    {
        bool isDue = now >= _dueAt;
        if ((!isWanted && _allowed is null) || !(isDue || IsAwaited))
        {
            return null;
        }

        _dueAt = isDue ? now + Interval : _dueAt;

        // The first is empty, so that no request waits where the cluster accepts no summaries.
        _pending ??= isWanted && _accepted > 0 ? Propose(shrinks: isDue) : "";
        return _pending is null ? null : (_accepted + 1, _pending);
    }

    /// <summary>The group has accepted the pending summary. Returns the requests to ask again.</summary>
    public ulong[] Confirm()
    {
        Invariant.Check(_pending is not null, "only a summary that was published is accepted");
        _allowed = LockSummary.Decode(_pending);
        _dueAt = _allowed is null ? MonotonicTime.DistantPast : _dueAt;
        _pending = null;
        _accepted++;
        ulong[] kept = [.. _kept];
        _kept.Clear();
        return kept;
    }

    private static int BitOf(ResourceName root) => (int)(root.Hash % Bits);

    private static int SecondBitOf(ResourceName root) => (int)(root.Hash / Bits % Bits);

    private static bool Has(byte[] bitmap, int bit) => (bitmap[bit / 8] & MaskOf(bit)) != 0;

    private static byte MaskOf(int bit) => (byte)(1 << (bit % 8));

    private void Raise(int bit)
    {
        if (_allowed is not null)
        {
            _recent[bit / 8] |= MaskOf(bit);
        }

        if (_counts[bit] < ushort.MaxValue && ++_counts[bit] == 1)
        {
            Flip(bit);
        }
    }

    private void Lower(int bit)
    {
        if (_counts[bit] < ushort.MaxValue && --_counts[bit] == 0)
        {
            Flip(bit);
        }
    }

    private void Flip(int bit)
    {
        if (_isFinal)
        {
            return;
        }

        _used[bit / 8] ^= MaskOf(bit);
        if (file is not null)
        {
            Span<byte> stored = file.Bytes;
            stored[bit / 8] = _used[bit / 8];
        }
    }

    // Null if the group has that summary already.
    private string? Propose(bool shrinks)
    {
        byte[] retained = shrinks || _allowed is null ? _recent : _allowed;
        byte[] next = new byte[LockSummary.Bytes];
        for (int at = 0; at < next.Length; at++)
        {
            next[at] = (byte)(_used[at] | retained[at]);
        }

        if (shrinks)
        {
            Array.Clear(_recent);
        }

        if (_allowed is not null && next.AsSpan().SequenceEqual(_allowed))
        {
            _kept.Clear(); // Their bits are not in use, so they were given up.
            return null;
        }

        _allowed ??= next;
        for (int at = 0; at < next.Length; at++)
        {
            _allowed[at] &= next[at];
        }

        return LockSummary.Encode(next);
    }
}
