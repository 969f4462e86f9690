using System.Globalization;
using System.Net.Sockets;
using System.Text;
using System.Threading.Channels;
using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>
/// The host's end of the serial port of one boot, whose other end is <c>guest-init.sh</c>. QEMU connects when it starts, and
/// the connection ends with its process.
/// </summary>
internal sealed class GuestBoot
{
    private const int ClockSamples = 12;

    private static int s_lastJob;

    private readonly NodeDefinition _node;
    private readonly Socket _port;
    private readonly Dictionary<int, GuestJob> _jobs = [];
    private readonly TaskCompletionSource<bool> _booted = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Channel<(long Sent, long Guest, long Received)> _times = Channel.CreateUnbounded<(long, long, long)>();
    private volatile bool _isOver;

    public GuestBoot(NodeDefinition node, Socket port)
    {
        (_node, _port) = (node, port);
        new Thread(Read) { IsBackground = true, Name = "guest port" }.Start();
    }

    /// <summary>True once the guest takes commands; false if it went off before.</summary>
    public Task<bool> Booted => _booted.Task;

    public bool IsOver => _isOver;

    public GuestJob Start(string script)
    {
        int id = Interlocked.Increment(ref s_lastJob);
        GuestJob job = new(_node.Name, Path.Combine(_node.Folder, "jobs", $"{id}"), script, name => Send($"signal {id} {name}"));
        lock (_jobs)
        {
            if (_isOver)
            {
                job.End(GuestJob.PowerLost);
                return job;
            }

            _jobs.Add(id, job);
        }

        Send($"run {id}");
        return job;
    }

    /// <summary>Steps the guest's wall clock by its distance from the host's, measured on the fastest round trip.</summary>
    public async Task SetClockAsync(CancellationToken cancellation)
    {
        (long RoundTrip, long Behind) best = (long.MaxValue, 0);
        for (int sample = 0; sample < ClockSamples; sample++)
        {
            Send($"time {WorkloadJournal.NowMicroseconds}");
            await _times.Reader.WaitToReadAsync(cancellation).AsTask().WaitAsync(Guest.DefaultLimit, cancellation)
                .ConfigureAwait(false);
            if (_times.Reader.TryRead(out var time) && time.Received - time.Sent < best.RoundTrip)
            {
                best = (time.Received - time.Sent, ((time.Sent + time.Received) / 2) - time.Guest);
            }
        }

        // adjtimex(2) with ADJ_SETOFFSET. Setting an absolute time would be off by the time that the command takes to start.
        long seconds = (long)Math.Floor(best.Behind / 1e6);
        string timex = $"pack('L x68 q q x120', 0x100, {seconds}, {best.Behind - (seconds * 1_000_000)})";
        await Start($"perl -e \"exit(syscall(159, \\$_ = {timex}) < 0)\"").SucceedAsync(Guest.DefaultLimit, cancellation)
            .ConfigureAwait(false);
    }

    private void Send(string line)
    {
        try
        {
            _port.Send(Encoding.ASCII.GetBytes(line + "\n"));
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The guest is off, which ends its jobs.
        }
    }

    private void Read()
    {
        try
        {
            using StreamReader lines = new(new NetworkStream(_port, ownsSocket: true));
            while (lines.ReadLine() is { } line)
            {
                Handle(line.Split(' '));
            }
        }
        catch (IOException)
        {
            // QEMU was killed with a command unread.
        }

        lock (_jobs)
        {
            _isOver = true;
            foreach (GuestJob job in _jobs.Values)
            {
                job.End(GuestJob.PowerLost);
            }
        }

        _times.Writer.Complete();
        _booted.TrySetResult(false);
    }

    private void Handle(string[] words)
    {
        switch (words)
        {
            case ["booted"]:
                _booted.TrySetResult(true);
                break;
            case ["time", var sent, var guest]:
                _times.Writer.TryWrite((Number(sent), Number(guest), WorkloadJournal.NowMicroseconds));
                break;
            case ["ended", var id, var exitCode]:
                lock (_jobs)
                {
                    _jobs.Remove((int)Number(id), out GuestJob? job);
                    job?.End((int)Number(exitCode));
                }

                break;
            default:
                break;
        }

        static long Number(string word) => long.Parse(word, CultureInfo.InvariantCulture);
    }
}
