using System.Net;
using System.Net.Sockets;

namespace Cluster.Transport.Tests;

/// <summary>A resolver that gives one answer for all names, or keeps its callers waiting.</summary>
internal sealed class FakeNameServer : IDisposable
{
    private volatile TaskCompletionSource? _silence;
    private int _lookups;

    /// <summary>The answer; null fails the lookup.</summary>
    public string[]? Addresses { get; set; } = ["127.0.0.1"];

    public int Lookups => Volatile.Read(ref _lookups);

    public bool HasBlockedThePool { get; private set; }

    public NameCache NewCache(TimeProvider? time = null) => new(LookUp, time ?? TimeProvider.System);

    public void FallSilent() => _silence = new TaskCompletionSource();

    public void Answer() => _silence?.TrySetResult();

    public void Dispose() => Answer();

    private IPAddress[] LookUp(string host)
    {
        HasBlockedThePool |= Thread.CurrentThread.IsThreadPoolThread;
        Interlocked.Increment(ref _lookups);
        _silence?.Task.Wait();
        return Array.ConvertAll(Addresses ?? throw new SocketException((int)SocketError.TryAgain), IPAddress.Parse);
    }
}
