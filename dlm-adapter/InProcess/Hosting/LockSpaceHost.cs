using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Threading;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Runs one member of one lock space. Every input to the core is made under one short lock by whoever has it: a user's thread, a
/// link's read loop, the group's changes, the timer. Effects are carried out under the same lock, in order, and none of them
/// waits. A lock whose master is this process is therefore granted on its user's thread. A failure of the core ends the space.
/// </summary>
internal sealed partial class LockSpaceHost : IAsyncDisposable
{
    private readonly LockSpaceHostOptions _options;
    private readonly ILogger _logger;
    private readonly ILease _lease;
    private readonly Inbox? _inbox;
    private readonly MessageReceiver _receiver;
    private readonly GroupDuties _duties;
    private readonly SummaryPublisher? _publisher;
    private volatile bool _mayBeSetAside;

    private LockSpaceHost(
        IMembershipClient membership, IGroupMembership group, MemberNetwork network, string endpoint,
        LockSpaceHostOptions options)
    {
        _options = options;
        _logger = options.Logger;
        _lease = membership.Lease;
        _inbox = network.Inbox;
        GroupMembership = group;
        Endpoint = endpoint;
        Timeouts = new WaitTimer(options.Time ?? Lanes.Library.Time);
        GateQueue = new GateQueue(Gate);
        Core = new LockSpaceCore(OptionsOfCore(options, group.Id));
        Core.WatchDroppedDeclarations((sender, fault) => LogDroppedDeclaration(Name, sender.Value, fault));
        options.Testimonies?.LoadInto(Core);
        if (options.Summaries is { } summaries)
        {
            Core.KeepSummary(summaries.Create(LockSummary.StampOf(group.Id, network.KeyFingerprint)));
            _publisher = new SummaryPublisher(this, () => MayBeSetAside && (options.PublishesAlways || _duties!.IsMaintained));
        }

        Users = new UserLocks(Core, new HostCounters([.. LockWaitTimes.BoundsMs])) { KeepsOrphans = options.KeepsOrphans };
        Inquiries = new HostInquiries(this);
        Replay = new HostReplay(this);
        Inspector = new HostInspector(this, network, options.Policy, _logger);
        _duties = new GroupDuties(this, membership, options.OnSetAside, _logger);
        _receiver = new MessageReceiver(this, options.SharesLoop, _logger);
        Port = network.Open(group.Id, _receiver);
    }

    /// <summary>The space's name.</summary>
    public string Name => _options.Name;

    /// <summary>This stay in the group.</summary>
    public MemberId Id => GroupMembership.Id;

    /// <summary>Where other members were told to reach this one.</summary>
    public string Endpoint { get; }

    /// <summary>How many bytes a value block has in this space.</summary>
    public int ValueBlockSize => _options.ValueBlockSize;

    /// <summary>The weakest evidence on which the lock space goes on without a holder.</summary>
    public Evidence RequiredEvidence => _options.RequiredEvidence;

    /// <summary>Whether the space goes on without a node that may still run.</summary>
    public bool AcceptsExpiredLease => _options.RequiredEvidence <= Evidence.LeaseExpired;

    /// <summary>Signalled when the space has ended; everything held in it is lost.</summary>
    public LossSignal Loss { get; } = new();

    /// <summary>Whether all users would survive a hand-over. Otherwise it publishes no lock summary.</summary>
    public bool MayBeSetAside
    {
        get => _mayBeSetAside;
        set => _mayBeSetAside = value;
    }

    /// <inheritdoc cref="GroupDuties.IsExpelled"/>
    public bool IsExpelled => _duties.IsExpelled;

    /// <summary>Whether this member is asked to leave.</summary>
    public LeaveSignal Leave { get; } = new();

    /// <summary>The group membership, for registering the processes that hold locks through it.</summary>
    public IGroupMembership GroupMembership { get; }

    /// <summary>Held for each input to the core, or around several calls that must not be interleaved. Reentrant.</summary>
    public Lock Gate { get; } = new();

    public GateQueue GateQueue { get; }

    /// <inheritdoc cref="MessageReceiver.IsBehind"/>
    public bool IsBehind => _receiver.IsBehind;

    /// <summary>Read under the gate, and given inputs only within <see cref="Step"/>.</summary>
    public LockSpaceCore Core { get; }

    /// <inheritdoc cref="Core"/>
    public UserLocks Users { get; }

    /// <summary>The links to the other members. Used under the gate.</summary>
    public MemberPort Port { get; }

    public WaitTimer Timeouts { get; }

    public HostInquiries Inquiries { get; }

    public HostReplay Replay { get; }

    public HostInspector Inspector { get; }

    /// <summary>Told of requests before the core gets them; set before the first one, or never.</summary>
    public IRequestObserver? Observer { get; set; }

    public ILogger Logger => _logger;

    /// <summary>The lease's clock.</summary>
    public MonotonicTime Now => _options.Clock();

    /// <summary>True while this node may act on what it holds.</summary>
    public bool IsLeaseHeld => _lease.IsHeld;

    /// <summary>Whether a member of the lock space is on a suspect node. Read under the gate.</summary>
    public bool HasSuspect => Array.Exists(_duties.Suspects, node => Core.Members.Any(member => member.Node == node));

    /// <summary>How long the node's lease still runs; zero if it does not, or the space has ended.</summary>
    public TimeSpan LeaseLeft =>
        _lease.Deadline - Now is { Ticks: > 0 } left && _lease.IsHeld && !Loss.IsLost ? left : TimeSpan.Zero;

    /// <summary>The end of the lease of this member's incarnation; in the past once the member has ended.</summary>
    public MonotonicTime LeaseDeadline
    {
        get
        {
            // In this order: the next incarnation's lease is not held until this member has ended.
            MonotonicTime deadline = _lease.Deadline;
            return _lease.IsHeld && !Loss.IsLost ? deadline : MonotonicTime.DistantPast;
        }
    }

    /// <summary>Joins the space's group and starts to run.</summary>
    /// <exception cref="ArgumentException">An option is out of its bounds.</exception>
    /// <exception cref="MembershipException">The daemon refused the join.</exception>
    public static async Task<LockSpaceHost> JoinAsync(
        IMembershipClient membership, MemberNetwork network, LockSpaceHostOptions options, CancellationToken cancellation)
    {
        // A core knows what it can't work with. Found after the join, that would hold up everybody:
        // the others wait for a new member.
        _ = new LockSpaceCore(OptionsOfCore(options, new MemberId(1)));
        LockSpaceHost? host = null;
        MembershipSnapshot cluster = options.Advertise is null && NodeAddresses.IsWildcard(network.EndPoint.Address)
            ? await NodeAddresses.WhenCurrentAsync(membership, cancellation).On(Lanes.Callers)
            : membership.Current;
        string endpoint = options.Advertise ?? NodeAddresses.ToAdvertise(network.EndPoint, cluster);
        network.Attach(options.Link, endpoint);
        await NodeAddresses.WarmAsync(membership, network, endpoint, cancellation).On(Lanes.Callers);
        GroupJoinOptions join = new(options.Name, endpoint, options.RequiredEvidence)
        {
            Kind = options.Kind,
            RequiresKind = options.RequiresKind,
            TakesInterim = options is { Testimonies: not null, Policy: not MasteringPolicy.LowestSlot, Abilities: Abilities.All },
            SummaryFile = options.Summaries?.FullPath,
            KeyFingerprint = network.KeyFingerprint,
            Admission = JoinProbe.Of(network.Identity, endpoint).ToText(),
            Inspect = question => JoinProbe.TryParse(question) is { } probe
                ? network.Answer(probe)
                : host?.Inspector.Inspect(question) ?? throw new InvalidOperationException("it is still joining; try again"),
            GraceAfterExit = options.GraceAfterExit,
            Holders = options.Holders,
            ReportsHealth = true,
        };
        IGroupMembership group = await membership.JoinGroupAsync(join, cancellation).On(Lanes.Callers);
        try
        {
            host = new LockSpaceHost(membership, group, network, endpoint, options);
        }
        catch
        {
            await group.DisposeAsync().On(Lanes.Callers);
            throw;
        }

        host._duties.Start(host.TickAsync);
        host._inbox?.Start(host._receiver);
        return host;
    }

    /// <inheritdoc cref="HostInspector.GetStatus"/>
    public LockSpaceStatus GetStatus() => Inspector.GetStatus();

    /// <inheritdoc cref="GroupDuties.DisposeAsync"/>
    public async ValueTask DisposeAsync()
    {
        await _duties.DisposeAsync().On(Lanes.Callers);
        lock (Gate)
        {
            if (IsEnded) // Otherwise another call is still on its way here.
            {
                _options.Summaries?.Dispose();
            }
        }

        await (_options.Testimonies?.FlushAsync() ?? Task.CompletedTask).On(Lanes.Callers);
    }

    private static LockSpaceOptions OptionsOfCore(LockSpaceHostOptions options, MemberId self) => new()
    {
        Self = self,
        SliceSize = SliceSize,
        Policy = options.Policy,
        Abilities = options.Abilities,
        ValueBlockSize = options.ValueBlockSize,
        DeadlockInterval = options.DeadlockInterval,
        Weight = options.Weight,
        Moving = options.MovesTrees ? new MovingOptions() : MovingOptions.Off,
    };
}
