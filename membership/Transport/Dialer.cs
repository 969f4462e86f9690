using System.Net;
using System.Net.Sockets;
using Cluster.Threading;

namespace Cluster.Transport;

/// <summary>
/// Makes connections to one endpoint. The kernel repeats a lost SYN only after a second, so further attempts run beside the
/// first: one to each address of a name, and while the dialer is eager a new one every <see cref="Interval"/>.
/// </summary>
internal sealed class Dialer(EndPoint endPoint, NameCache names, DialRestraint? restraint = null, bool sharesPool = false)
{
    /// <summary>Between attempts, and so about how long it takes to notice that a network is back.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private const long EagerMs = 60_000;

    // Bounds the packets and descriptors of a process that has lost hundreds of peers at once.
    private const int MaxEagerDials = 128;

    // The leader of a large cluster needs its CPU most when a rack has failed.
    private const int MaxEagerDialsUnderRestraint = 8;

    private long _eagerUntilMs = Environment.TickCount64 + EagerMs;

    public EndPoint EndPoint => endPoint;

    /// <summary>True for a minute after the start or the loss of a connection, while the peer may still be a member.</summary>
    public bool IsEager => Environment.TickCount64 < _eagerUntilMs;

    public void ConnectionLost() => _eagerUntilMs = Environment.TickCount64 + EagerMs;

    /// <exception cref="SocketException">The name has no address yet, or every address has failed.</exception>
    public async Task<Socket> ConnectAsync(CancellationToken deadline)
    {
        if (endPoint is DnsEndPoint name)
        {
            try
            {
                await names.ResolveAsync(name.Host, deadline).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                throw new SocketException((int)SocketError.TryAgain);
            }
        }

        List<Attempt> attempts = [];
        using EagerSlot slot = new(!IsEager ? 0 : restraint is { Applies: true } ? MaxEagerDialsUnderRestraint : MaxEagerDials);
        try
        {
            return await RaceAsync(attempts, slot, deadline).On(Lanes.Library);
        }
        finally
        {
            attempts.ForEach(attempt => attempt.Dispose());
        }
    }

    private async Task<Socket> RaceAsync(List<Attempt> attempts, EagerSlot slot, CancellationToken deadline)
    {
        HashSet<EndPoint> tried = [];
        Task due = Task.CompletedTask;
        Attempt? repeated = null;
        SocketException? failure = null;
        for (int turn = 0; ;)
        {
            deadline.ThrowIfCancellationRequested();
            if (due.IsCompleted || attempts.Count == 0)
            {
                Task? restrained = null;

                // Read each time: a lookup may have ended meanwhile.
                if (Array.Find(Targets(), tried.Add) is { } untried)
                {
                    attempts.Add(new Attempt(untried, sharesPool, deadline));
                }
                else if (attempts.Count == 0)
                {
                    throw failure ?? new SocketException((int)SocketError.HostNotFound);
                }
                else if (restraint is { Holds: true })
                {
                    slot.Release();
                    restrained = restraint.PauseAsync(failedAttempts: 1, deadline);
                }
                else if (slot.TryTake())
                {
                    // The first attempts stay, for a round trip that is longer than the interval.
                    EndPoint target = attempts[turn++ % attempts.Count].Target;
                    repeated?.Dispose();
                    attempts.RemoveAll(attempt => attempt == repeated);
                    attempts.Add(repeated = new Attempt(target, sharesPool, deadline));
                }

                due = restrained ?? Task.Delay(Interval, Lanes.Library.Time, deadline).Within(Lanes.Library, null, default);
            }

            await Task.WhenAny([due, .. attempts.Select(attempt => attempt.Failure)]).On(Lanes.Library);
            while (attempts.Find(attempt => attempt.Failure.IsCompleted) is { } ended)
            {
                failure = await ended.Failure.ConfigureAwait(false);
                if (failure is null)
                {
                    attempts.Remove(ended);
                    return ended.Socket!;
                }

                attempts.FindAll(attempt => attempt.Target == ended.Target).ForEach(attempt => attempt.Dispose());
                attempts.RemoveAll(attempt => attempt.Target == ended.Target);
            }
        }
    }

    private EndPoint[] Targets() => endPoint is not DnsEndPoint name ? [endPoint]
        : IPAddress.TryParse(name.Host, out IPAddress? literal) ? [new IPEndPoint(literal, name.Port)]
        : [.. names.Known(name.Host).Select(address => new IPEndPoint(address, name.Port))];

    /// <summary>One of the process's places for dials that repeat their attempts.</summary>
    private sealed class EagerSlot(int most) : IDisposable
    {
        private static int s_taken;

        private bool _isTaken;

        public bool TryTake()
        {
            if (!_isTaken && Interlocked.Increment(ref s_taken) > most)
            {
                Interlocked.Decrement(ref s_taken);
                return false;
            }

            return _isTaken = true;
        }

        public void Release()
        {
            Interlocked.Add(ref s_taken, _isTaken ? -1 : 0);
            _isTaken = false;
        }

        public void Dispose() => Release();
    }

    private sealed class Attempt : IDisposable
    {
        public Attempt(EndPoint target, bool sharesPool, CancellationToken deadline)
        {
            Target = target;
            Failure = ConnectAsync(sharesPool && Lanes.Library.IsPoolBehind, deadline);
        }

        public EndPoint Target { get; }

        public Socket? Socket { get; private set; }

        /// <summary>Gives null once it is connected.</summary>
        public Task<SocketException?> Failure { get; }

        public void Dispose() => Socket?.Dispose();

        private async Task<SocketException?> ConnectAsync(bool blocks, CancellationToken deadline)
        {
            try
            {
                Socket = LinkSocket.For(Target);
                Task connected = blocks
                    ? Task.Factory.StartNew(Connect, default, TaskCreationOptions.LongRunning, TaskScheduler.Default)
                    : Socket.ConnectAsync(Target, deadline).AsTask();
                await connected.On(Lanes.Library);
                return null;
            }
            catch (Exception e) when (e is SocketException or OperationCanceledException or ObjectDisposedException)
            {
                return e as SocketException ?? new SocketException((int)SocketError.OperationAborted);
            }

            // The race disposes the socket at its deadline, which ends this.
            void Connect() => Socket!.Connect(Target);
        }
    }
}
