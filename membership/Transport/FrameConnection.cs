using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace Cluster.Transport;

/// <summary>
/// Frames over a stream: length of the body (4 bytes, little-endian), CRC-32C of the body (4 bytes, little-endian), body. One
/// reader and
/// one writer may be at work at once. The check finds what TCP's sum misses; after any error the stream is out of step, so the
/// connection has to be closed.
/// </summary>
public sealed class FrameConnection : IAsyncDisposable
{
    /// <summary>Bytes in front of each body.</summary>
    public const int HeaderBytes = 8;

    private const int KeptBytes = 1024 * 1024;
    private const int SmallInputBytes = 2048;
    private const int InputBytes = 64 * 1024;

    private readonly Stream _stream;
    private byte[] _input = [];
    private int _inputStart;
    private int _inputEnd;
    private bool _wasReadShort;
    private byte[] _output = [];
    private int _outputLength;

    /// <summary>Takes over a stream.</summary>
    /// <param name="stream">Disposed with this.</param>
    /// <param name="maxFrameBytes">The greatest body, sent or received.</param>
    public FrameConnection(Stream stream, int maxFrameBytes)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(maxFrameBytes);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(maxFrameBytes, Array.MaxLength / 2);
        _stream = stream;
        MaxFrameBytes = maxFrameBytes;
    }

    /// <summary>The greatest body; may be raised once the other end is trusted.</summary>
    public int MaxFrameBytes { get; internal set; }

    /// <summary>A body that has arrived whole is not copied: it is good until the next one is read.</summary>
    public bool LendsFrames { get; set; }

    /// <summary>The input buffer is small until a read fills it: for connections that are many and mostly quiet.</summary>
    public bool StartsSmall { get; init; }

    /// <summary>Bytes waiting for <see cref="FlushAsync"/>.</summary>
    public int BufferedBytes => _outputLength;

    /// <summary>True when the next frame has arrived whole: reading it does not wait.</summary>
    public bool HasFrame =>
        _inputEnd - _inputStart >= HeaderBytes
        && _inputEnd - _inputStart - HeaderBytes >= BinaryPrimitives.ReadUInt32LittleEndian(_input.AsSpan(_inputStart));

    /// <summary>True when a part of a frame, or more, has arrived and is unread.</summary>
    public bool HasInput => _inputEnd > _inputStart;

    /// <summary>
    /// True when all input is used, and the last read left room. SslStream returns every whole record that fits, so the next
    /// frame has to come from the socket.
    /// </summary>
    internal bool IsDrained => _wasReadShort && !HasInput;

    /// <summary>Takes what has arrived on its own stream, without waiting. False: neither data nor the end has.</summary>
    /// <exception cref="IOException">The connection is gone.</exception>
    public bool TryFill(Polling.LoopStream own)
    {
        int? read = own.TryReceive(RoomForInput().Span, default);
        _inputEnd += read ?? 0;
        return read is not null;
    }

    /// <summary>Puts a frame into the output buffer; nothing is sent yet.</summary>
    /// <exception cref="ArgumentException">The body is larger than <see cref="MaxFrameBytes"/>.</exception>
    public void Buffer(ReadOnlySpan<byte> body)
    {
        Span<byte> place = Reserve(body.Length);
        body.CopyTo(place);
        Complete(place);
    }

    /// <summary>Writes a frame into the output buffer; nothing is sent yet.</summary>
    /// <exception cref="ArgumentException">The body is larger than <see cref="MaxFrameBytes"/>.</exception>
    public void Buffer(OutgoingFrame frame)
    {
        Span<byte> place = Reserve(frame.Length);
        frame.Write(place);
        Complete(place);
    }

    /// <summary>Sends all buffered frames in one write.</summary>
    /// <exception cref="IOException">The connection is gone.</exception>
    public async ValueTask FlushAsync(CancellationToken cancellation)
    {
        await _stream.WriteAsync(_output.AsMemory(0, _outputLength), cancellation).ConfigureAwait(false);
        await _stream.FlushAsync(cancellation).ConfigureAwait(false);
        _outputLength = 0;
        if (_output.Length > KeptBytes)
        {
            _output = new byte[4096];
        }
    }

    /// <summary>Waits for the next frame.</summary>
    /// <returns>
    /// Its body, which belongs to the caller unless <see cref="LendsFrames"/>; null when the other end closed between two frames.
    /// </returns>
    /// <exception cref="FrameException">What arrived is no frame.</exception>
    /// <exception cref="IOException">The connection is gone.</exception>
    public ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellation) =>
        LendsFrames && HasFrame ? new(Lend()) : WaitAndReadAsync(cancellation);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<ReadOnlyMemory<byte>?> WaitAndReadAsync(CancellationToken cancellation)
    {
        while (_inputEnd - _inputStart < HeaderBytes)
        {
            int read = await _stream.ReadAsync(RoomForInput(), cancellation).ConfigureAwait(false);
            if (!Took(read))
            {
                return null;
            }
        }

        if (LendsFrames && HasFrame)
        {
            return Lend();
        }

        byte[] body = BeginBody(out uint check, out int have);
        while (have < body.Length)
        {
            have += Some(await _stream.ReadAsync(body.AsMemory(have), cancellation).ConfigureAwait(false));
        }

        return Checked(body, check);
    }

    /// <summary>The same, blocking the thread; ends only with the connection.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public ReadOnlyMemory<byte>? Read()
    {
        while (_inputEnd - _inputStart < HeaderBytes)
        {
            if (!Took(_stream.Read(RoomForInput().Span)))
            {
                return null;
            }
        }

        if (LendsFrames && HasFrame)
        {
            return Lend();
        }

        byte[] body = BeginBody(out uint check, out int have);
        while (have < body.Length)
        {
            have += Some(_stream.Read(body.AsSpan(have)));
        }

        return Checked(body, check);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _stream.DisposeAsync();

    /// <summary>Makes room for a frame; what is there counts once <see cref="Complete"/> was called.</summary>
    private Span<byte> Reserve(int length)
    {
        if (length > MaxFrameBytes)
        {
            throw new ArgumentException($"a frame of {length} bytes was to be sent; at most {MaxFrameBytes} are allowed");
        }

        int end = _outputLength + HeaderBytes + length;
        if (end > _output.Length)
        {
            Array.Resize(ref _output, (int)Math.Min(Array.MaxLength, Math.Max(2L * _output.Length, end)));
        }

        return _output.AsSpan(_outputLength + HeaderBytes, length);
    }

    /// <summary>Writes the <see cref="HeaderBytes"/> that go in front of a body.</summary>
    public static void WriteHeader(Span<byte> header, ReadOnlySpan<byte> body)
    {
        BinaryPrimitives.WriteInt32LittleEndian(header, body.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(header[4..], Crc32C.Of(body));
    }

    private void Complete(ReadOnlySpan<byte> body)
    {
        WriteHeader(_output.AsSpan(_outputLength), body);
        _outputLength += HeaderBytes + body.Length;
    }

    private static int Some(int read) => read > 0 ? read : throw new FrameException("the connection ended within a frame");

    private static ReadOnlyMemory<byte> Checked(ReadOnlyMemory<byte> body, uint check) =>
        Crc32C.Of(body.Span) == check ? body : throw new FrameException($"a frame of {body.Length} bytes failed its check");

    private Memory<byte> RoomForInput()
    {
        if (_inputEnd == _input.Length)
        {
            Array.Resize(ref _input, StartsSmall && _input.Length == 0 ? SmallInputBytes : InputBytes);
        }

        _input.AsSpan(_inputStart, _inputEnd - _inputStart).CopyTo(_input);
        _inputEnd -= _inputStart;
        _inputStart = 0;
        return _input.AsMemory(_inputEnd);
    }

    /// <summary>Takes note of what was read; false at the end between two frames.</summary>
    private bool Took(int read)
    {
        _inputEnd += read;
        _wasReadShort = _inputEnd < _input.Length;
        return read > 0 || (_inputEnd == _inputStart ? false : throw new FrameException("the connection ended within the head of a frame"));
    }

    private ReadOnlyMemory<byte> Lend()
    {
        int length = ReadHeader(out uint check);
        ReadOnlyMemory<byte> body = _input.AsMemory(_inputStart, length);
        _inputStart += length;
        return Checked(body, check);
    }

    private int ReadHeader(out uint check)
    {
        uint length = BinaryPrimitives.ReadUInt32LittleEndian(_input.AsSpan(_inputStart));
        check = BinaryPrimitives.ReadUInt32LittleEndian(_input.AsSpan(_inputStart + 4));
        if (length > MaxFrameBytes)
        {
            throw new FrameException($"a frame of {length} bytes was announced; at most {MaxFrameBytes} are allowed");
        }

        _inputStart += HeaderBytes;
        return (int)length;
    }

    /// <summary>Reads the header; the body comes back with as much of it as is here already.</summary>
    private byte[] BeginBody(out uint check, out int have)
    {
        int length = ReadHeader(out check);
        byte[] body = length == 0 ? [] : GC.AllocateUninitializedArray<byte>(length);
        have = Math.Min(body.Length, _inputEnd - _inputStart);
        _input.AsSpan(_inputStart, have).CopyTo(body);
        _inputStart += have;
        _wasReadShort &= have == length;
        return body;
    }
}
