using System.Threading.Channels;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Threading;

namespace Cluster.Client.Connection;

/// <summary>
/// One stay in one group. Its changes are made from the events by the connection's thread, under the session's lock.
/// </summary>
internal sealed class GroupStay(ClientSession session, string group, MemberId id, Incarnation incarnation)
    : IGroupMembership, IIdleMarking
{
    /// <summary>How long <see cref="DisposeAsync"/> waits for the farewell to be committed.</summary>
    private static readonly TimeSpan FarewellPatience = TimeSpan.FromSeconds(5);

    private readonly Channel<GroupChange> _changes =
        Channel.CreateUnbounded<GroupChange>(new UnboundedChannelOptions { SingleWriter = true });

    private int _disposed;
    private volatile bool _leaving;
    private volatile bool _hasLeft;

    /// <inheritdoc/>
    public string Group => group;

    /// <inheritdoc/>
    public MemberId Id => id;

    /// <inheritdoc/>
    public ChannelReader<GroupChange> Changes => _changes.Reader;

    /// <summary>The life of the node that the stay belongs to.</summary>
    public Incarnation Incarnation => incarnation;

    /// <inheritdoc cref="GroupJoinOptions.Inspect"/>
    public Func<string, string>? Inspect { get; init; }

    /// <summary>With which a kernel-held member joined or was adopted; null for any other.</summary>
    public ulong? KernelNonce { get; init; }

    /// <summary>The log index of its adoption; 0 if it has joined.</summary>
    public ulong AdoptedAt { get; init; }

    /// <summary>The log index from which on the group's events are its own.</summary>
    public ulong Since => Math.Max(id.Value, AdoptedAt);

    /// <summary>True after <see cref="GroupChange.Ended"/> was given out. Guarded by the session's lock.</summary>
    public bool IsOver { get; private set; }

    /// <summary>True when it ended because the node's incarnation did. Guarded by the session's lock.</summary>
    public bool OutlivedIncarnation { get; private set; }

    /// <inheritdoc/>
    public bool TracksHolders { get; init; }

    /// <inheritdoc/>
    public bool TracksOrigins { get; init; }

    /// <inheritdoc/>
    public uint FeatureLevel { get; init; }

    /// <inheritdoc/>
    public void Report(MemberReport report) => session.Post(new ClientMessage
    {
        Report = new Report
        {
            Member = id.Value,
            Unreachable = { report.Unreachable.Select(member => member.Value) },
            Awaited = { report.Awaited.Select(member => member.Value) },
        },
    });

    /// <inheritdoc/>
    public Task AddHolderAsync(HolderProcess holder, CancellationToken cancellation) =>
        TracksHolders ? session.ChangeHolderAsync(id, ChangeHolder.Types.Change.Add, holder, cancellation) : Task.CompletedTask;

    /// <inheritdoc/>
    public Task MarkIdleAsync(HolderProcess holder, IdleMark mark, CancellationToken cancellation) =>
        session.ChangeHolderAsync(id, ChangeHolder.Types.Change.MarkIdle, holder, cancellation, mark);

    /// <inheritdoc/>
    public Task EvictHolderAsync(HolderProcess holder, CancellationToken cancellation) =>
        session.ChangeHolderAsync(id, ChangeHolder.Types.Change.Evict, holder, cancellation);

    /// <inheritdoc/>
    public async Task AcknowledgeAsync(Generation generation, CancellationToken cancellation)
    {
        RequestResult result = await session.RequestAsync(
            request => new ClientMessage
            {
                Acknowledge = new Acknowledge
                {
                    Request = request,
                    Group = group,
                    Member = id.Value,
                    Generation = generation.Value,
                },
            },
            cancellation).On(Lanes.Callers);
        if (!result.Accepted)
        {
            throw new MembershipException(result.Detail);
        }
    }

    /// <inheritdoc/>
    public async Task<bool> TrySummarizeAsync(ulong serial, string summary, CancellationToken cancellation)
    {
        RequestResult result = await session.RequestAsync(
            request => new() { Summarize = new() { Request = request, Member = id.Value, Serial = serial, Summary = summary } },
            cancellation).On(Lanes.Callers);
        return result.Accepted;
    }

    /// <inheritdoc/>
    public Task LeaveAsync(CancellationToken cancellation) => LeaveAsync(0, cancellation);

    /// <inheritdoc/>
    public async Task LeaveAsync(uint leaveValue, CancellationToken cancellation)
    {
        _leaving = true;
        RequestResult result = await session.RequestAsync(request => LeaveMessage(request, leaveValue), cancellation)
            .On(Lanes.Callers);
        if (!result.Accepted)
        {
            throw new MembershipException(result.Detail);
        }

        _hasLeft = true;
        session.Farewell(this);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0 || _hasLeft)
        {
            return;
        }

        using var patience = new CancellationTokenSource(FarewellPatience, Lanes.Callers.Time);
        try
        {
            // The kernel keeps its locks, whatever becomes of this object.
            if (KernelNonce is null)
            {
                await LeaveAsync(patience.Token).On(Lanes.Callers);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or MembershipException or ObjectDisposedException)
        {
            // The daemon can't be reached or knows of nothing: it takes the stay out when the process ends.
        }
        finally
        {
            session.Release(this);
        }
    }

    /// <summary>The request that leaves the group.</summary>
    public ClientMessage LeaveMessage(ulong request, uint value) => new()
    {
        LeaveGroup = new() { Request = request, Group = group, Member = id.Value, Nonce = KernelNonce ?? 0, Value = value },
    };

    /// <summary>Takes an event of this group, in order.</summary>
    public void Take(ClusterEvent clusterEvent)
    {
        if (IsOver || clusterEvent.Index < Since)
        {
            return;
        }

        switch (clusterEvent.KindCase)
        {
            case ClusterEvent.KindOneofCase.GroupStop:
                GroupStopEvent stop = clusterEvent.GroupStop;
                if (stop.Departed.Contains(id.Value))
                {
                    End(_leaving ? "left the group" : stop.Reason, outlived: false, isSetAside: stop.SetsAside && !_leaving);
                    return;
                }

                _changes.Writer.TryWrite(new GroupChange.Stopped(
                    new Generation(stop.Generation), [.. stop.Departed.Select(member => new MemberId(member))], stop.Reason)
                {
                    Unfenced = stop.Unfenced.Select(member => new MemberId(member)).ToArray(),
                });
                break;
            case ClusterEvent.KindOneofCase.GroupStart:
                GroupStartEvent start = clusterEvent.GroupStart;
                if (!start.Members.Any(member => member.Member == id.Value))
                {
                    End($"no longer a member since generation {start.Generation}", outlived: false);
                    return;
                }

                _changes.Writer.TryWrite(new GroupChange.Started(
                    new Generation(start.Generation),
                    [.. start.Members.Select(member => member.ToMember()).OrderBy(member => member.Slot)],
                    [.. start.Departed.Select(member => member.ToMember())])
                {
                    Unfenced = start.Unfenced
                        .Select(gone =>
                            new UnfencedMember(gone.Member.ToMember(), new(gone.LastGeneration)) { Summary = gone.Summary })
                        .ToArray(),
                });
                break;
            case ClusterEvent.KindOneofCase.GroupReady:
                _changes.Writer.TryWrite(new GroupChange.Ready(new Generation(clusterEvent.GroupReady.Generation)));
                break;
        }
    }

    /// <summary>Gives out the last change.</summary>
    /// <param name="reason">For people.</param>
    /// <param name="outlived">True when the node's incarnation ended under it.</param>
    /// <param name="isSetAside">See <see cref="GroupChange.Ended.IsSetAside"/>.</param>
    public void End(string reason, bool outlived, bool isSetAside = false)
    {
        if (IsOver)
        {
            return;
        }

        IsOver = true;
        OutlivedIncarnation = outlived;
        _changes.Writer.TryWrite(new GroupChange.Ended(reason) { IsSetAside = isSetAside });
        _changes.Writer.Complete();
    }

    /// <summary>The group of an event, or null when it is about none.</summary>
    public static string? GroupOf(ClusterEvent clusterEvent) => clusterEvent.KindCase switch
    {
        ClusterEvent.KindOneofCase.GroupStop => clusterEvent.GroupStop.Group,
        ClusterEvent.KindOneofCase.GroupStart => clusterEvent.GroupStart.Group,
        ClusterEvent.KindOneofCase.GroupReady => clusterEvent.GroupReady.Group,
        _ => null,
    };
}
