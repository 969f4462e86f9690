using System.Net;
using System.Net.Sockets;

namespace Cluster.Transport;

/// <summary>
/// The last good addresses of host names, so that a name server that fails holds up no lease, lock or fence. Lookups run on
/// threads of their own and are never cancelled: glibc asks the second server only after 5 s. Safe for use by many threads.
/// </summary>
/// <param name="lookUp">Looks a name up, and may block.</param>
/// <param name="time">The clock.</param>
public sealed class NameCache(Func<string, IPAddress[]> lookUp, TimeProvider time)
{
    private const int MaxThreads = 16;
    private const int MinRefreshSeconds = 30;

    private static readonly TimeSpan s_promptAnswer = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_minInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_forgetAfter = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Entry> _entries = new(StringComparer.OrdinalIgnoreCase);
    private readonly List<Entry> _waiting = [];
    private int _threads;

    /// <summary>Raised on a lookup's thread when a name has other addresses than before. A handler must not throw.</summary>
    public event EventHandler? Changed;

    /// <summary>The cache of this process, over the system's resolver.</summary>
    public static NameCache Shared { get; } = new(Dns.GetHostAddresses, TimeProvider.System);

    /// <summary>All names, in order.</summary>
    public IReadOnlyList<NameStatus> Status
    {
        get
        {
            lock (_gate)
            {
                return [.. _entries.Values.Select(StatusOf).OrderBy(name => name.Host, StringComparer.Ordinal)];
            }
        }
    }

    /// <summary>
    /// The addresses to dial. Each call starts a lookup, at most two a second. A known name waits for it only while its server
    /// answers promptly, and for 100 ms at most, so that a host that has moved is not dialled at its former address.
    /// </summary>
    /// <param name="host">A name, or an address.</param>
    /// <param name="cancellation">Ends the wait, but not the lookup.</param>
    /// <exception cref="SocketException">The name has never had an address.</exception>
    public Task<IPAddress[]> ResolveAsync(string host, CancellationToken cancellation) =>
        ResolveAsync(host, awaitsLookup: false, cancellation);

    /// <summary>The same; a caller that has no use for the known addresses can wait for the lookup to end.</summary>
    public async Task<IPAddress[]> ResolveAsync(string host, bool awaitsLookup, CancellationToken cancellation)
    {
        if (IPAddress.TryParse(host, out IPAddress? literal))
        {
            return [literal];
        }

        Entry entry;
        Task answer;
        lock (_gate)
        {
            entry = Refresh(host, s_minInterval);
            if (_waiting.Remove(entry))
            {
                _waiting.Insert(0, entry);
            }

            TimeSpan left = entry.Duration > s_promptAnswer ? TimeSpan.Zero : s_promptAnswer - time.GetElapsedTime(entry.AskedAt);
            answer = entry.Lookup is not { Task: var lookup } ? Task.CompletedTask
                : awaitsLookup || entry.Addresses.Length == 0 ? lookup.WaitAsync(cancellation)
                : left > TimeSpan.Zero ? lookup.WaitAsync(left, time, cancellation)
                : Task.CompletedTask;
        }

        await answer.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        lock (_gate)
        {
            return entry.Addresses.Length > 0 ? [.. entry.Addresses] : throw new SocketException((int)entry.Error);
        }
    }

    /// <summary>The last good addresses of a name, or none. Starts no lookup.</summary>
    public IPAddress[] Known(string host)
    {
        lock (_gate)
        {
            return _entries.TryGetValue(host, out Entry? entry) ? [.. entry.Addresses] : [];
        }
    }

    /// <summary>Looks names up now, and keeps them fresh until the result is disposed.</summary>
    /// <param name="hosts">Asked again every 10 s, and must not throw. Addresses among them are skipped.</param>
    public IDisposable Keep(Func<IEnumerable<string>> hosts)
    {
        Check(null);
        return time.CreateTimer(Check, null, s_checkInterval, s_checkInterval);

        void Check(object? state)
        {
            foreach (string host in hosts().Where(host => !IPAddress.TryParse(host, out _)))
            {
                lock (_gate)
                {
                    // About one lookup a second at most, however large the cluster is.
                    Refresh(host, TimeSpan.FromSeconds(Math.Max(MinRefreshSeconds, _entries.Count)));
                }
            }
        }
    }

    /// <summary>Takes the addresses that an earlier process knew, unless a lookup has found some.</summary>
    public void Restore(string host, IPAddress[] addresses)
    {
        lock (_gate)
        {
            Entry entry = EntryOf(host);
            entry.Addresses = entry.Addresses.Length > 0 ? entry.Addresses : addresses;
        }
    }

    private NameStatus StatusOf(Entry entry)
    {
        TimeSpan running = entry.Lookup is null ? TimeSpan.Zero : time.GetElapsedTime(entry.AskedAt);
        return new NameStatus(
            entry.Host,
            entry.Addresses,
            entry.Duration > running ? entry.Duration.Value : running,
            entry.Error != SocketError.Success,
            time.GetElapsedTime(entry.UsedAt) < 2 * s_checkInterval);
    }

    private Entry EntryOf(string host)
    {
        if (!_entries.TryGetValue(host, out Entry? entry))
        {
            foreach (Entry unused in _entries.Values.Where(each => time.GetElapsedTime(each.UsedAt) > s_forgetAfter).ToList())
            {
                _entries.Remove(unused.Host);
            }

            _entries.Add(host, entry = new Entry(host));
        }

        entry.UsedAt = time.GetTimestamp();
        return entry;
    }

    private Entry Refresh(string host, TimeSpan maxAge)
    {
        Entry entry = EntryOf(host);
        if (entry.Lookup is not null || (entry.Duration is not null && time.GetElapsedTime(entry.AskedAt) < maxAge))
        {
            return entry;
        }

        if (_threads < MaxThreads)
        {
            try
            {
                new Thread(Work) { IsBackground = true, Name = "name lookup" }.UnsafeStart();
                _threads++;
            }
            catch (Exception e) when (e is OutOfMemoryException or ThreadStartException)
            {
                // The process is out of threads or descriptors. The next call tries again.
                entry.Error = SocketError.TryAgain;
                return entry;
            }
        }

        entry.Lookup = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        entry.AskedAt = time.GetTimestamp();
        _waiting.Add(entry);
        return entry;
    }

    private void Work()
    {
        while (TakeNext() is { } entry)
        {
            (IPAddress[] found, SocketError error) = LookUp(entry.Host);
            bool hasChanged;
            lock (_gate)
            {
                // A server that only rotates its answer changes nothing.
                hasChanged = found.Length > 0 && !found.ToHashSet().SetEquals(entry.Addresses);
                entry.Addresses = hasChanged ? found : entry.Addresses;
                (entry.Error, entry.Duration) = (error, time.GetElapsedTime(entry.AskedAt));
                entry.Lookup!.SetResult();
                entry.Lookup = null;
            }

            if (hasChanged)
            {
                Changed?.Invoke(this, EventArgs.Empty);
            }
        }
    }

    private Entry? TakeNext()
    {
        lock (_gate)
        {
            if (_waiting is not [var next, ..])
            {
                _threads--;
                return null;
            }

            _waiting.RemoveAt(0);
            return next;
        }
    }

    private (IPAddress[] Found, SocketError Error) LookUp(string host)
    {
        try
        {
            IPAddress[] found = [.. lookUp(host).Distinct()];
            return (found, found.Length > 0 ? SocketError.Success : SocketError.NoData);
        }
        catch (Exception e)
        {
            // Whatever it is, it must not end the process.
            return ([], (e as SocketException)?.SocketErrorCode ?? SocketError.HostNotFound);
        }
    }

    private sealed class Entry(string host)
    {
        public string Host => host;

        public IPAddress[] Addresses { get; set; } = [];

        public long UsedAt { get; set; }

        public long AskedAt { get; set; }

        /// <summary>The lookup that waits or runs.</summary>
        public TaskCompletionSource? Lookup { get; set; }

        /// <summary>Of the last lookup that ended; null before the first.</summary>
        public TimeSpan? Duration { get; set; }

        public SocketError Error { get; set; }
    }
}
