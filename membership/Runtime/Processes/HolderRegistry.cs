using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Linux;
using Cluster.Membership;
using Cluster.Runtime.MemberSocket;
using Microsoft.Extensions.Logging;

namespace Cluster.Runtime.Processes;

/// <summary>The shell of this node's <see cref="HolderTable{THolder}"/>: its lock, its files and the holders' policies.</summary>
internal sealed partial class HolderRegistry : IHolderStore<Holder>, IAsyncDisposable
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_actAgain = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly HolderTable<Holder> _table;
    private readonly CancellationTokenSource _stop = new();
    private readonly HolderFiles _files;
    private readonly FenceRequest _fence;
    private readonly ILogger _logger;
    private readonly OwnedTasks _evictions;
    private long? _startedAt;

    /// <param name="files">Where the holders outlive this process.</param>
    /// <param name="fence">Asks the cluster to fence this node, with a reason.</param>
    /// <param name="logger">Where to log.</param>
    public HolderRegistry(HolderFiles files, FenceRequest fence, ILogger logger)
    {
        (_files, _fence, _logger, _evictions) = (files, fence, logger, new OwnedTasks(logger));
        _table = new HolderTable<Holder>(this, files.Load());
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

    // Under the gate.
    TimeSpan IHolderStore<Holder>.Now => Time.GetElapsedTime(_startedAt ??= Time.GetTimestamp());

    /// <returns>Why it is refused; null if it is recorded.</returns>
    public string? Add(Holder holder) => Locked(() => _table.Add(holder));

    /// <summary>Records where to look whether a holder holds nothing. False if that would not show it now.</summary>
    public bool TryMarkIdle(MemberId member, ProcessIdentity process, IdleMark mark) =>
        HolderFiles.IsSet(mark) && Locked(() =>
            _table.Find(member, KeyOf(process)) is { Heir: null, Linger.Ticks: 0 } holder && _files.TryWriteMark(holder, mark));

    /// <summary>Starts the timeouts again that ran when the former daemon ended.</summary>
    public void ResumeEvictions() => Locked(() =>
        Array.ForEach(Array.FindAll(_table.All, _files.IsEvicted), each => _table.TryEvict(each.Member, each.Key, user: 0)));

    /// <inheritdoc cref="HolderTable{THolder}.TryRelease"/>
    public bool TryRelease(MemberId member, ProcessIdentity process, uint user, MemberId origin = default) =>
        Locked(() => _table.TryRelease(member, KeyOf(process, origin), user));

    /// <returns>False if the guard is of another user's member.</returns>
    public bool TryReleaseGuard(MemberId member, ProcessIdentity process, uint user) =>
        Locked(() => _table.TryRelease(member, KeyOf(process) with { IsGuard = true }, user));

    /// <inheritdoc cref="HolderTable{THolder}.ReleaseByOrigin"/>
    public void ReleaseByOrigin(MemberId origin, ProcessIdentity process) =>
        Locked(() => _table.ReleaseByOrigin(origin, Holder.KeyOf(process)));

    /// <inheritdoc cref="HolderTable{THolder}.ReleaseByHeir"/>
    public void ReleaseByHeir(ProcessIdentity heir, uint user) => Locked(() => _table.ReleaseByHeir(Holder.KeyOf(heir), user));

    /// <inheritdoc cref="HolderTable{THolder}.DropGuards"/>
    public void DropGuards() => Locked(_table.DropGuards);

    /// <summary>A member's holders that have ended and started then. Their ids in a member's PID namespace are gone.</summary>
    public ProcessIdentity[] FindEnded(MemberId member, ulong startTicks) =>
        [.. Of(member).Select(holder => holder.Process).Where(process => process.StartTicks == startTicks && process.HasEnded())];

    /// <summary>A member's holders.</summary>
    public Holder[] Of(MemberId member) => Locked(() => _table.Of(member));

    /// <summary>Whether a process is a holder of any member.</summary>
    public bool Has(ProcessIdentity process) =>
        Array.Exists(Locked(() => _table.All), each => each.Process == process && !each.IsGuard);

    /// <inheritdoc cref="HolderTable{THolder}.TryEvict"/>
    public bool TryEvict(MemberId member, ProcessIdentity process, uint user, MemberId origin = default) =>
        Locked(() => _table.TryEvict(member, KeyOf(process, origin), user));

    /// <summary>The process ids of a member's holders that have not ended, in order.</summary>
    public int[] Living(MemberId member) => Locked(() => _table.Living(member));

    /// <summary>The member itself is gone: starts the timeout of each of its holders, and waits until none is left.</summary>
    /// <param name="member">The member.</param>
    /// <param name="remaining">Takes those that are left, at first and after each change, until it returns true.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task WaitAsync(MemberId member, Func<int[], Task<bool>> remaining, CancellationToken cancellation)
    {
        Holder[] idle = Array.FindAll(Of(member), _files.IsIdle);
        Locked(() => _table.MemberEnded(member, idle));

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

    bool IHolderStore<Holder>.HasEnded(ProcessKey process) => new ProcessIdentity(process.Id, process.StartTicks).HasEnded();

    string? IHolderStore<Holder>.TryWrite(Holder holder)
    {
        try
        {
            _files.Write(holder);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    void IHolderStore<Holder>.Delete(Holder holder) => BestEffort.Change(() => _files.Delete(holder));

    void IHolderStore<Holder>.StartTimeout(Holder holder, Func<bool> isLate)
    {
        if (!_stop.IsCancellationRequested)
        {
            _files.MarkEvicted(holder);
            _evictions.Own(Task.Run(() => EnforceAsync(holder, isLate)));
        }
    }

    [LoggerMessage(1080, LogLevel.Warning, "Member {Member} is gone; its locks wait for processes {Ids} to release them or exit")]
    private static partial void LogWaits(ILogger logger, ulong member, string ids);

    [LoggerMessage(1081, LogLevel.Warning, "Process {Id} has not released the locks of member {Member}: {Action}")]
    private static partial void LogLate(ILogger logger, int id, ulong member, string action);

    private static HolderKey KeyOf(ProcessIdentity process, MemberId origin = default) =>
        new(Holder.KeyOf(process), Origin: origin);

    private T Locked<T>(Func<T> call)
    {
        lock (_gate)
        {
            return call();
        }
    }

    private void Locked(Action call)
    {
        lock (_gate)
        {
            call();
        }
    }

    private async Task EnforceAsync(Holder holder, Func<bool> isLate)
    {
        for (TimeSpan pause = holder.Policy.Timeout; ; pause = s_actAgain)
        {
            await RunningTime.DelayAsync(pause, Time, _stop.Token).ConfigureAwait(false);
            lock (_gate)
            {
                if (!isLate())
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
}
