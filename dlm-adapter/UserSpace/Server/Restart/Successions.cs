using System.Collections.Concurrent;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// The <see cref="SuccessionHost"/> of each lock space that has a member in this lockd, or files of a former one.
/// </summary>
internal sealed class Successions : IDisposable
{
    // Changes under the context's lock Placing.
    private readonly ConcurrentDictionary<string, SuccessionHost> _hosts = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly SuccessionContext _context;
    private readonly RestoredSessions _restored;
    private bool _isHandedOver;

    public Successions(SuccessionContext context, OpenSessions sessions, ClientLimits limits)
    {
        _context = context;
        _restored = new RestoredSessions(sessions, limits, context.Replay, context.Logger, _stop.Token);
        Dictionary<string, MemberRecord> left = context.Replay.Files.LoadRecords();
        HashSet<string> withGrants = [.. context.Replay.Files.SpacesWith(SpaceFile.Grants)];
        foreach (string name in withGrants.Union(left.Keys))
        {
            _hosts[name] = new SuccessionHost(name, left.GetValueOrDefault(name), withGrants.Contains(name), context, Forget);
        }
    }

    /// <summary>
    /// Whether a former lockd's holders may still come, to replay or to be released. A first recovery waits for them all. The
    /// order is that in which the answer passes from one to the next. In the middle of a <see cref="TakeOver"/> the holders are
    /// neither in the record nor in open sessions, so the answer waits for its end.
    /// </summary>
    public bool AwaitsHolders
    {
        get
        {
            lock (_context.Placing)
            {
                return All.Any(host => host.Step(core => core.AwaitsHolders))
                    || _context.Rejoins.AwaitsHolders
                    || All.Select(host => host.Space).OfType<ServedSpace>().Any(TakesReplays);
            }
        }
    }

    private SuccessionHost[] All => [.. _hosts.Values];

    /// <summary>Takes up what former lockds have left. Never fails.</summary>
    public async Task RunAsync()
    {
        foreach (SuccessionHost host in All)
        {
            host.FindEndedProcesses();
            host.Decide(core => core.Look());
        }

        await Task.WhenAll(All.Select(host => host.When(core => !core.HasLeftRecord)))
            .WaitAsync(_context.Stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _context.Rejoins.RunAsync(_context.Stopping).ConfigureAwait(false);
    }

    /// <inheritdoc cref="SuccessionHost.Ending"/>
    public Task WhenEnded(string space) => _hosts.GetValueOrDefault(space)?.Ending ?? Task.CompletedTask;

    /// <summary>Has a member that has just joined restore the locks of the former ones.</summary>
    public ServedSpace TakeOver(LockSpaceHost member, Func<HolderTickets, ServedSpace> serve)
    {
        lock (_context.Placing)
        {
            SuccessionHost host = _hosts.GetOrAdd(member.Name, name => new(name, left: null, hasGrants: false, _context, Forget));
            if (_isHandedOver)
            {
                host.Decide(core => core.HandOver());
            }

            return host.TakeOver(member, serve, _restored);
        }
    }

    /// <summary>Ends the unplaced sessions that a report names. Afterwards any other that it names is an open session.</summary>
    public void Report(HolderReport report)
    {
        lock (_context.Placing)
        {
            Array.ForEach(All, host => host.Step(core => core.Reported(report)));
        }
    }

    /// <inheritdoc cref="HolderReport.Judge"/>
    public ReportVerdict Judge(HolderReport report) =>
        report.Judge(_context.IsRecorded(report.Member), All.Any(host => host.ProtectsUncounted(report)));

    /// <inheritdoc cref="Lockd.HandOverAsync"/>
    public async Task HandOverAsync()
    {
        await _context.Replay.HandOverAsync().ConfigureAwait(false);
        lock (_context.Placing)
        {
            _isHandedOver = true;
            Array.ForEach(All, host => host.Decide(core => core.HandOver()));
        }

        await FinishAsync(HolderCalls.DaemonTimeout).ConfigureAwait(false);
    }

    /// <summary>No next lockd will come, unless there was a hand-over. Call it before the members are ended.</summary>
    public void EndForGood() => _context.EndForGood();

    /// <summary>After a hand-over or the end of all members: waits so long at most for the last records and releases.</summary>
    public async Task FinishAsync(TimeSpan timeout) =>
        await Task.WhenAll(All.Select(host => host.When(core => core.IsFinal)))
            .WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    /// <summary>After the end of all members: the restored sessions have so long to finish.</summary>
    public void StopAfter(TimeSpan timeout) => _stop.CancelAfter(timeout);

    /// <summary>After the end of all members and connections: waits so long at most for the releases of their holders.</summary>
    public async Task StopAsync(TimeSpan timeout)
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _restored.AllAsync().ConfigureAwait(false);
        await Task.WhenAll(All.Select(host => host.FlushAsync()))
            .WaitAsync(timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>After <see cref="StopAsync"/>: leaves the files to the next lockd.</summary>
    public void Dispose()
    {
        Array.ForEach(All, host => host.Close());
        _stop.Dispose();
    }

    private static bool TakesReplays(ServedSpace space)
    {
        lock (space.Host.Gate)
        {
            return space.Holders.IsTracking && space.Host.Replay.TakesReplays;
        }
    }

    private void Forget(SuccessionHost host)
    {
        lock (_context.Placing)
        {
            if (host.IsDone)
            {
                _hosts.TryRemove(KeyValuePair.Create(host.Name, host));
            }
        }
    }
}
