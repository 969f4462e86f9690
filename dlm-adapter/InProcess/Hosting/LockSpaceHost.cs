using System.Threading.Channels;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Mastering;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Runs one member of one lock space. Every input to the core is made under one short lock by whoever has it: a user's thread, a
/// link's read loop, the group's changes, the timer. Effects are carried out under the same lock, in order, and none of them
/// waits. A lock whose master is this process is therefore granted on its user's thread. A failure of the core ends the space.
/// </summary>
internal sealed partial class LockSpaceHost : IAsyncDisposable
{
    private readonly Lock _gate = new();
    private readonly LockSpaceCore _core;
    private readonly LockSpaceHostOptions _options;
    private readonly ILogger _logger;
    private readonly IMembershipClient _membership;
    private readonly ILease _lease;
    private readonly IGroupMembership _group;
    private readonly MemberNetwork _network;
    private readonly MemberPort _port;
    private readonly Dictionary<LockId, HostedLock> _locks = [];
    private readonly Channel<Generation> _recovered =
        Channel.CreateUnbounded<Generation>(new UnboundedChannelOptions { SingleReader = true });

    private readonly HostCounters _counters = new();
    private MonotonicTime _leaseGiven = MonotonicTime.DistantPast;
    private bool _carryingOut;
    private bool _ended;

    private LockSpaceHost(
        IMembershipClient membership, IGroupMembership group, MemberNetwork network, string endpoint,
        LockSpaceHostOptions options)
    {
        _options = options;
        _logger = options.Logger;
        _membership = membership;
        _lease = membership.Lease;
        _group = group;
        _network = network;
        Endpoint = endpoint;
        _core = new LockSpaceCore(OptionsOfCore(options, group.Id));
        _unrecorded = new UnrecordedGrants(_core);
        _inbox = network.Inbox;
        _port = network.Open(group.Id, this);
    }

    /// <summary>The space's name.</summary>
    public string Name => _options.Name;

    /// <summary>This stay in the group.</summary>
    public MemberId Id => _group.Id;

    /// <summary>Where other members were told to reach this one.</summary>
    public string Endpoint { get; }

    /// <summary>How many bytes a value block has in this space.</summary>
    public int ValueBlockSize => _options.ValueBlockSize;

    /// <summary>Signalled when the space has ended; everything held in it is lost.</summary>
    public LossSignal Loss { get; } = new();

    /// <summary>
    /// Held by whoever gives the core an input; may be taken for several calls that nobody is to come between. It can be taken again by
    /// who has it.
    /// </summary>
    public Lock Gate => _gate;

    /// <summary>Told of requests before the core gets them; set before the first one, or never.</summary>
    public IRequestObserver? Observer { get; set; }

    /// <summary>True while this node may act on what it holds.</summary>
    public bool IsLeaseHeld => _lease.IsHeld;

    /// <summary>Joins the space's group and starts to run.</summary>
    /// <exception cref="ArgumentException">An option is out of its bounds.</exception>
    /// <exception cref="MembershipException">The daemon refused the join.</exception>
    public static async Task<LockSpaceHost> JoinAsync(
        IMembershipClient membership, MemberNetwork network, LockSpaceHostOptions options, CancellationToken cancellation)
    {
        // A core knows what it can't work with. Found after the join, that would hold up everybody: the others wait for a new member.
        _ = new LockSpaceCore(OptionsOfCore(options, new MemberId(1)));
        LockSpaceHost? host = null;
        string endpoint = options.Advertise ?? NodeAddresses.ToAdvertise(network.EndPoint, membership.Current);
        network.Attach(options.Link, endpoint);
        GroupJoinOptions join = new(options.Name, endpoint, options.RequiredEvidence)
        {
            Kind = options.Kind,
            RequiresKind = options.RequiresKind,
            KeyFingerprint = network.KeyFingerprint,
            Admission = JoinProbe.Of(network.Identity, endpoint).ToText(),
            Inspect = question => JoinProbe.TryParse(question) is { } probe
                ? network.Answer(probe)
                : host?.Inspect(question) ?? throw new InvalidOperationException("it is still joining; try again"),
            GraceAfterExit = options.GraceAfterExit,
            Holders = options.Holders,
            ReportsHealth = true,
        };
        IGroupMembership group = await membership.JoinGroupAsync(join, cancellation).ConfigureAwait(false);
        try
        {
            host = new LockSpaceHost(membership, group, network, endpoint, options);
        }
        catch
        {
            await group.DisposeAsync().ConfigureAwait(false);
            throw;
        }

        host.Start();
        host._inbox?.Start(host);
        return host;
    }

    /// <summary>Asks for a new lock; the answer comes to <paramref name="asked"/>, perhaps before this returns.</summary>
    /// <param name="asked">The lock.</param>
    /// <param name="resource">What it is on; with a parent the name below the parent's resource.</param>
    /// <param name="mode">The mode wanted.</param>
    /// <param name="flags">How to treat it.</param>
    /// <param name="terms">What happens when it is part of a deadlock.</param>
    /// <param name="parent">The lock that it is to be a sub-lock of.</param>
    public void Request(
        HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms, HostedLock? parent = null)
    {
        using Courier.Round round = BeginRound();
        lock (_gate)
        {
            _counters.Requests++;
            if (_ended)
            {
                asked.OnLost(Loss.Reason!);
                return;
            }

            Observer?.OnRequest(resource);
            if (parent is null && TryGrantUnrecorded(asked, resource, mode, flags, terms))
            {
                asked.OnGranted(asked.Held!.Value);
                return;
            }

            Step(
                (Host: this, asked, resource, mode, flags, terms, parent),
                static (s, now) => s.Host.RequestOfCore(s.asked, s.resource, s.mode, s.flags, s.terms, s.parent, now));
            if (_ended && asked.State == HostedLockState.New)
            {
                // This input found the end before the space knew of the lock, so the end has not told it.
                asked.OnLost(Loss.Reason!);
            }
        }
    }

    /// <summary>
    /// Asks for a new lock if it can be had without waiting, neither for another holder nor for another member; else the lock does not exist
    /// afterwards.
    /// </summary>
    public bool TryRequest(HostedLock asked, ResourceName resource, LockMode mode)
    {
        lock (_gate)
        {
            if (_ended || _core.IsMasteredElsewhere(resource))
            {
                return false;
            }

            Request(asked, resource, mode, LockFlags.NoQueue, default);
            if (asked.State == HostedLockState.Requesting)
            {
                Release(asked); // no lease, a recovery, or the directory was asked: its answer makes the next try succeed
            }

            return asked.State == HostedLockState.Held;
        }
    }

    /// <inheritdoc cref="LockSpaceCore.TryKeepAlone"/>
    public bool TryKeepAlone(HostedLock held)
    {
        lock (_gate)
        {
            RecordGrants();
            return !_ended && _core.TryKeepAlone(held.Id);
        }
    }

    /// <inheritdoc cref="LockSpaceCore.CountTokens"/>
    public void CountTokens(FencingToken last)
    {
        lock (_gate)
        {
            RecordGrants();
            _core.CountTokens(last);
        }
    }

    /// <summary>
    /// Asks for another mode; the answer comes to the lock, perhaps before this returns. False, and no answer: the lock is not
    /// held, or something is in flight on it.
    /// </summary>
    public bool Convert(HostedLock held, LockMode mode, LockFlags flags, in WaitTerms terms, ValueContents value = default)
    {
        using Courier.Round round = BeginRound();
        lock (_gate)
        {
            if (held.State != HostedLockState.Held)
            {
                return false;
            }

            _counters.Conversions++;
            if (_ended)
            {
                held.OnLost(Loss.Reason!);
                return true;
            }

            Step(
                (Host: this, held, mode, flags, terms, value),
                static (s, now) => s.Host.ConvertInCore(s.held, s.mode, s.flags, s.terms, s.value, now));
            return true;
        }
    }

    /// <summary>
    /// Asks to give up the conversion in flight; its answer says whether that was in time. Nothing when none is.
    /// </summary>
    public void Cancel(HostedLock held)
    {
        using Courier.Round round = BeginRound();
        lock (_gate)
        {
            if (!_ended && held.State == HostedLockState.Converting)
            {
                Step((Host: this, held), static (s, now) => s.Host._core.Cancel(s.held.Id, now));
            }
        }
    }

    /// <summary>
    /// Gives up whatever stands: a request in flight, a lock, a lock with a conversion in flight; and its sub-locks before. No report
    /// about any of them follows.
    /// </summary>
    /// <param name="held">The lock.</param>
    /// <param name="flags">
    /// What to do with the value block: <see cref="LockFlags.ValBlk"/>, <see cref="LockFlags.IvValBlk"/> or nothing.
    /// </param>
    /// <param name="value">With ValBlk: what to leave there.</param>
    public void Release(HostedLock held, LockFlags flags = LockFlags.None, ValueContents value = default)
    {
        using Courier.Round round = BeginRound();
        lock (_gate)
        {
            if (held.State is HostedLockState.New or HostedLockState.Gone)
            {
                return;
            }

            ReleaseSubLocks(held, flags);
            bool isIdle = held.State == HostedLockState.Held;
            held.State = HostedLockState.Gone;
            if (!_ended)
            {
                _counters.Release(isHeld: held.Held is not null, isIdle);
                if (_unrecorded.TryRelease(held))
                {
                    return;
                }

                Step((Host: this, held, flags, value), static (s, now) => s.Host.Unlock(s.held, s.flags, s.value, now));
            }
            else
            {
                _locks.Remove(held.Id);
                LeaveIfUnused();
            }
        }
    }

    /// <summary>Where the space stands. Never throws.</summary>
    public LockSpaceStatus GetStatus()
    {
        lock (_gate)
        {
            string waitsFor = Loss.Reason is { } reason ? $"nothing: {reason}" : WaitsFor();
            return new LockSpaceStatus(
                _ended ? Contract.LockSpaceState.Ended : (Contract.LockSpaceState)(int)_core.State,
                waitsFor,
                _lease.IsHeld,
                _core.Generation.Value,
                _core.Members.Count,
                _counters.ToStatus(_core.Counters, _network.Refused));
        }
    }

    private static LockSpaceOptions OptionsOfCore(LockSpaceHostOptions options, MemberId self) => new()
    {
        Self = self,
        Policy = options.Policy,
        Abilities = options.Abilities,
        ValueBlockSize = options.ValueBlockSize,
        DeadlockInterval = options.DeadlockInterval,
        Weight = options.Weight,
        Moving = options.MovesTrees ? new MovingOptions() : MovingOptions.Off,
    };

    private string WaitsFor()
    {
        string core = _core.WaitsFor(_options.Clock());
        string links = string.Join(
            "; ",
            _core.Members.Select(m => _port.TroubleWith(m.Id) is { } trouble ? $"link to member {m.Id.Value} on {m.NodeName}: {trouble}" : null).OfType<string>());
        return core.Length > 0 && links.Length > 0 ? $"{core} ({links})" : core;
    }
}
