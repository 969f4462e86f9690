using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Processes;

/// <summary>
/// The processes that act on what this node's members hold. A member counts as stopped only when none of its holders is left
/// (S3): each was released or is proven ended. No timeout stands in for that; a timeout only starts the policy that brings it
/// about.
/// </summary>
internal sealed partial class HolderRegistry : IAsyncDisposable
{
    /// <summary>Bounds the files that one member can make the daemon write.</summary>
    private const int MaxPerMember = 65_536;

    private const int SweepEvery = 256;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_actAgain = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly Dictionary<MemberId, Dictionary<HolderKey, Entry>> _members = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly HolderFiles _files;
    private readonly FenceRequest _fence;
    private readonly ILogger _logger;
    private readonly OwnedTasks _evictions;
    private bool _dropsGuards;

    /// <param name="files">Where the holders outlive this process.</param>
    /// <param name="fence">Asks the cluster to fence this node, with a reason.</param>
    /// <param name="logger">Where to log.</param>
    public HolderRegistry(HolderFiles files, FenceRequest fence, ILogger logger)
    {
        (_files, _fence, _logger, _evictions) = (files, fence, logger, new OwnedTasks(logger));
        foreach (Holder holder in files.Load())
        {
            Enter(holder);
            if (holder.Linger == TimeSpan.Zero && holder.Survivor is null)
            {
                Remove(holder);
            }
        }
    }

    /// <summary>The clock of the holders' timeouts.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Carries out the policy <c>kill</c>; false if that is not permitted.</summary>
    public Func<Holder, bool> Kill { get; init; } = static holder => holder.Process.TryKill();

    /// <summary>How many holders a policy is still at work on.</summary>
    public int Evictions => _evictions.Count;

    /// <summary>Asks the cluster to fence this node for a member's sake.</summary>
    /// <returns>False if the member's group does not wait for this node any more.</returns>
    public delegate Task<bool> FenceRequest(MemberId member, string reason, CancellationToken cancellation);

    /// <returns>Why it is refused; null if it is recorded.</returns>
    public string? Add(Holder holder)
    {
        // Also keeps 0 and negative numbers, which name groups of processes, away from kill(2).
        if (holder.Process.Id <= 0)
        {
            return $"{holder.Process.Id} is not a process id";
        }

        lock (_gate)
        {
            if (Find(holder.Member, holder.Key)?.Holder is { } before
                && (before.Linger < holder.Linger || (before.Heir is null && holder.Heir is not null)))
            {
                return $"process {holder.Process.Id} is a holder with a shorter linger or without an heir; release it first";
            }

            if (Find(holder.Member, holder.Key) is { } known)
            {
                if (!known.IsEvicted)
                {
                    return null;
                }

                // A new entry and an empty file end its eviction.
                holder = known.Holder;
            }

            int count = _members.GetValueOrDefault(holder.Member)?.Count ?? 0;
            if (count % SweepEvery == 0 && Living(holder.Member).Length >= MaxPerMember)
            {
                return $"member {holder.Member.Value} has {MaxPerMember} holders already; release those that hold nothing";
            }

            try
            {
                _files.Write(holder);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                return $"clusterd can't record process {holder.Process.Id} as a holder: {e.Message}; check its data folder";
            }

            Enter(holder);
            return null;
        }
    }

    /// <summary>Records where to look whether a holder holds nothing. False if that would not show it now.</summary>
    public bool TryMarkIdle(MemberId member, ProcessIdentity process, IdleMark mark)
    {
        bool isSet = HolderFiles.IsSet(mark);
        lock (_gate)
        {
            return isSet && Find(member, new(process))?.Holder is { Heir: null, Linger.Ticks: 0 } holder
                && _files.TryWriteMark(holder, mark);
        }
    }

    /// <summary>Starts the timeouts again that ran when the former daemon ended.</summary>
    public void ResumeEvictions()
    {
        lock (_gate)
        {
            Array.ForEach([.. _members.Keys.SelectMany(EntriesOf).Where(entry => _files.IsEvicted(entry.Holder))], Evict);
        }
    }

    /// <summary>One with an heir is released only while it lives: afterwards its member can't know what it has left.</summary>
    /// <returns>False if the holder is of another user's member.</returns>
    public bool TryRelease(MemberId member, ProcessIdentity process, uint user, MemberId origin = default) =>
        TryChange(member, new(process, Origin: origin), user, entry =>
        {
            if (entry.Holder.Heir is null || !process.HasEnded())
            {
                Remove(entry.Holder);
            }
        });

    /// <returns>False if the guard is of another user's member.</returns>
    public bool TryReleaseGuard(MemberId member, ProcessIdentity process, uint user) =>
        TryChange(member, new(process, IsGuard: true), user, entry => Remove(entry.Holder));

    /// <summary>A process uses nothing of a former member any more: releases it from those that have taken that over.</summary>
    public void ReleaseByOrigin(MemberId origin, ProcessIdentity process)
    {
        lock (_gate)
        {
            foreach (MemberId successor in origin.Value == 0 ? [] : _members.Keys.ToArray())
            {
                TryRelease(successor, process, user: 0, origin);
            }
        }
    }

    /// <summary>An heir has ended what its holders have left: releases those that have ended, in that user's members.</summary>
    public void ReleaseByHeir(ProcessIdentity heir, uint user)
    {
        lock (_gate)
        {
            Holder[] left = [.. _members.Keys.SelectMany(EntriesOf).Select(each => each.Holder).Where(each => each.Heir == heir)];
            Array.ForEach(Array.FindAll(left, each => (user == 0 || user == each.User) && each.Process.HasEnded()), Remove);
        }
    }

    /// <summary>The node stops, so no successor can release a guard: those that have ended count no more.</summary>
    public void DropGuards()
    {
        lock (_gate)
        {
            _dropsGuards = true;
        }
    }

    /// <summary>A member's holders that have ended and started then. Their ids in a member's PID namespace are gone.</summary>
    public ProcessIdentity[] FindEnded(MemberId member, ulong startTicks)
    {
        lock (_gate)
        {
            IEnumerable<ProcessIdentity> all = EntriesOf(member).Select(entry => entry.Holder.Process);
            return [.. all.Where(process => process.StartTicks == startTicks && process.HasEnded())];
        }
    }

    /// <summary>A member's holders.</summary>
    public Holder[] Of(MemberId member)
    {
        lock (_gate)
        {
            return [.. EntriesOf(member).Select(entry => entry.Holder)];
        }
    }

    /// <summary>Whether a process is a holder of any member.</summary>
    public bool Has(ProcessIdentity process)
    {
        lock (_gate)
        {
            return _members.Values.Any(entries => entries.Keys.Any(key => key.Process == process && !key.IsGuard));
        }
    }

    /// <summary>Starts a holder's timeout.</summary>
    /// <returns>False if the holder is of another user's member.</returns>
    public bool TryEvict(MemberId member, ProcessIdentity process, uint user, MemberId origin = default) =>
        TryChange(member, new(process, Origin: origin), user, Evict);

    /// <summary>The process ids of a member's holders that have not ended, in order.</summary>
    public int[] Living(MemberId member)
    {
        lock (_gate)
        {
            foreach (Entry entry in EntriesOf(member).Where(IsOver))
            {
                Remove(entry.Holder);
            }

            return [.. EntriesOf(member).Select(entry => (entry.Holder.Survivor ?? entry.Holder.Process).Id).Distinct().Order()];
        }
    }

    /// <summary>The member itself is gone: starts the timeout of each of its holders, and waits until none is left.</summary>
    /// <param name="member">The member.</param>
    /// <param name="remaining">Takes those that are left, at first and after each change, until it returns true.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task WaitAsync(MemberId member, Func<int[], Task<bool>> remaining, CancellationToken cancellation)
    {
        // The member clears a mark before it requests a lock, and grants nothing any more.
        foreach (Holder idle in Of(member).Where(_files.IsIdle))
        {
            TryChange(member, idle.Key, user: 0, entry => Remove(entry.Holder));
        }

        lock (_gate)
        {
            Array.ForEach(EntriesOf(member), Evict);
        }

        (int[] logged, int[] told) = ([], []);
        for (int round = 0; Living(member) is { Length: > 0 } living; round++)
        {
            if (!living.SequenceEqual(logged))
            {
                logged = living;
                string processes = string.Join(", ", living);
                LogWaits(_logger, member.Value, processes);
            }

            if (!living.SequenceEqual(told) && await remaining(living).ConfigureAwait(false))
            {
                told = living;
            }

            await Task.Delay(round < 100 ? s_pause : 10 * s_pause, cancellation).ConfigureAwait(false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _evictions.AllAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    [LoggerMessage(1080, LogLevel.Warning, "Member {Member} is gone; its locks wait for processes {Ids} to release them or exit")]
    private static partial void LogWaits(ILogger logger, ulong member, string ids);

    [LoggerMessage(1081, LogLevel.Warning, "Process {Id} has not released the locks of member {Member}: {Action}")]
    private static partial void LogLate(ILogger logger, int id, ulong member, string action);

    private bool TryChange(MemberId member, HolderKey key, uint user, Action<Entry> change)
    {
        lock (_gate)
        {
            if (Find(member, key) is not { } entry)
            {
                return true;
            }

            if (user != 0 && user != entry.Holder.User)
            {
                return false;
            }

            change(entry);
            return true;
        }
    }

    // The linger counts from when this daemon first saw the end, which is never before the end itself.
    private bool IsOver(Entry entry) => entry.Holder.Survivor is null
        && ((_dropsGuards && entry.Holder.IsGuard)
            || Time.GetElapsedTime(entry.SeenEndedAt ??= Time.GetTimestamp()) >= entry.Holder.Linger);

    private Entry? Find(MemberId member, HolderKey key) => _members.GetValueOrDefault(member)?.GetValueOrDefault(key);

    private Entry[] EntriesOf(MemberId member) => _members.TryGetValue(member, out var entries) ? [.. entries.Values] : [];

    private void Enter(Holder holder)
    {
        _members.TryAdd(holder.Member, []);
        _members[holder.Member][holder.Key] = new Entry(holder);
    }

    private void Remove(Holder holder)
    {
        Dictionary<HolderKey, Entry> entries = _members[holder.Member];
        entries.Remove(holder.Key);
        if (entries.Count == 0)
        {
            _members.Remove(holder.Member);
        }

        // A file too many only makes the daemon's next start wait for that process.
        BestEffort.Change(() => _files.Delete(holder));
    }

    private void Evict(Entry entry)
    {
        if (entry.Holder.Linger > TimeSpan.Zero)
        {
            return; // It stands for others, whose leases end by themselves.
        }

        if (!entry.IsEvicted && entry.Holder.Policy.Action != LateHolder.Wait && !_stop.IsCancellationRequested)
        {
            entry.IsEvicted = true;
            _files.MarkEvicted(entry.Holder);
            _evictions.Own(Task.Run(() => EnforceAsync(entry)));
        }
    }

    private async Task EnforceAsync(Entry entry)
    {
        Holder holder = entry.Holder;
        for (TimeSpan pause = holder.Policy.Timeout; ; pause = s_actAgain)
        {
            await RunningTime.DelayAsync(pause, Time, _stop.Token).ConfigureAwait(false);
            lock (_gate)
            {
                // A process that let go and holds something again has another entry.
                if (Find(holder.Member, holder.Key) != entry || holder.Survivor is null)
                {
                    return;
                }

                if (holder.Policy.Action == LateHolder.Kill)
                {
                    string action = holder.Heir is not null ? "it is not killed, since it stands for its descendants; end those"
                        : holder.MayBeKilled() && Kill(holder) ? "killed it"
                        : "clusterd may not kill it (it may have neither the member's user nor its group); kill it yourself";
                    LogLate(_logger, holder.Process.Id, holder.Member.Value, action);
                    return;
                }
            }

            LogLate(_logger, holder.Process.Id, holder.Member.Value, "asking for this node to be fenced");
            string reason = $"process {holder.Process.Id} did not release the locks of member {holder.Member.Value}";
            if (!await _fence(holder.Member, reason, _stop.Token).ConfigureAwait(false))
            {
                return;
            }
        }
    }

    private sealed class Entry(Holder holder)
    {
        public Holder Holder => holder;

        public bool IsEvicted { get; set; }

        public long? SeenEndedAt { get; set; }
    }
}
