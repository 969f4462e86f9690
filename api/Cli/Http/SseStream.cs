using System.Net.ServerSentEvents;

namespace Cluster.Api.Cli.Http;

/// <summary>
/// The body of an event stream, with the two limits that <see cref="SseParser"/> lacks. They apply to bytes, below the parser,
/// because it drops the comments that show an idle connection to be alive.
/// </summary>
internal sealed class SseStream(Stream body, TimeSpan silenceTimeout, TimeProvider? time = null) : Stream
{
    public const int MaxEventBytes = 16 << 20;

    private int _eventBytes;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <exception cref="IOException">The stream ended or fell silent.</exception>
    /// <exception cref="CliException">An event is too large.</exception>
    public IAsyncEnumerable<SseItem<string>> EventsAsync(CancellationToken cancellation) =>
        SseParser.Create(this).EnumerateAsync(cancellation);

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        using var silence = new CancellationTokenSource(silenceTimeout, time ?? TimeProvider.System);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, silence.Token);
        try
        {
            int count = await body.ReadAsync(buffer, limit.Token).ConfigureAwait(false);
            int end = buffer.Span[..count].LastIndexOf("\n\n"u8);
            _eventBytes = end < 0 ? _eventBytes + count : count - end;
            if (_eventBytes > MaxEventBytes)
            {
                throw new CliException(
                    ExitCode.Refused, $"An event is larger than {MaxEventBytes >> 20} MiB. Check the daemon's address.");
            }

            return count > 0 ? count : throw new IOException("the stream ended");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException("the stream fell silent");
        }
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Flush() => throw new NotSupportedException();
}
