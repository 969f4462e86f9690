using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// Keeps a service from starting on old knowledge. An operator may have mounted its disk by hand since the nodes last probed it.
/// So before each start the holder probes again and asks, in its report. Every other supervisor probes too and answers in its
/// own. Starts that follow each other share the answers. A node that is down or suspect is not waited for, and a silent one only
/// briefly.
/// </summary>
internal sealed class CopyInquiry(SupervisorMutations mutations)
{
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_slowLook = TimeSpan.FromMilliseconds(400);

    // A supervisor reads the list once a second.
    private static readonly TimeSpan s_shortWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_longWait = TimeSpan.FromSeconds(10);

    private MonotonicTime _now;
    private MonotonicTime? _askedAt;
    private MonotonicTime _freshUntil = MonotonicTime.DistantPast;
    private ulong? _asks;
    private ulong _lastAsked;
    private bool _wasDown;

    // The holder's question, since when it is known, and how far this node has got with it.
    private (ulong Number, MonotonicTime At) _question;
    private ulong _begun;
    private ulong _answered;

    public bool IsOpen { get; private set; }

    /// <summary>Whether the holder waits for this node's answer.</summary>
    public bool IsAsked => _answered != _question.Number;

    /// <summary>Whether no failover or restart waits for the looks, so that each may take its whole timeout.</summary>
    public bool HasTime(ResourceChain? chain) => _wasDown || chain is { IsWhole: true };

    /// <summary>For a look that may hold up a failover on its own node. It gets no more time than another node's.</summary>
    public static ResourceSpec ForBriefLook(ResourceSpec resource) => resource with
    {
        CheckTimeoutMs =
            Math.Min(ServiceRules.WithTimeouts(resource, null).CheckTimeoutMs ?? 0, (long)s_longWait.TotalMilliseconds),
    };

    /// <summary>Whether the other nodes have just looked. Their reports have what they found.</summary>
    public bool IsAnswered(Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.StartOnOldKnowledge))
        {
            return true;
        }

        return !here.HasRules || here.Now <= _freshUntil;
    }

    public void Ask(Surroundings here)
    {
        if (!IsOpen && !IsAnswered(here) && here.WithoutLease is null)
        {
            _lastAsked = Math.Max(here.List.Index, _lastAsked + 1);
            (IsOpen, _asks, _askedAt) = (true, _lastAsked, null);
        }
    }

    /// <summary>Collects the answers to this node's question.</summary>
    /// <param name="service">The service.</param>
    /// <param name="here">This node.</param>
    /// <param name="isStartUnderWay">Whether a start or its checks are under way, during which the answers stay good.</param>
    /// <param name="isActing">Whether an action is under way, behind which a start would have to wait.</param>
    /// <param name="chain">What this node knows of the resources, if anything.</param>
    public void Advance(ServiceDocument service, Surroundings here, bool isStartUnderWay, bool isActing, ResourceChain? chain)
    {
        _wasDown = service.State != ServiceState.Running
            && (_wasDown || service.State is ServiceState.Failed or ServiceState.Stopped || ServicePlacement.IsNew(service));
        if (here.WithoutLease is not null || here.Now - _now > s_shortWait)
        {
            Withdraw();
        }

        _freshUntil = isStartUnderWay && _now <= _freshUntil ? here.Now + s_fresh : _freshUntil;
        _now = here.Now;
        ulong? asked = ServiceEdits.ReportOfHolder(service)?.Asks;
        if (service.Node != here.Host.Name && asked is { } number && number != _question.Number)
        {
            _question = (number, _now);
        }

        if (IsOpen && service.Node == here.Host.Name && asked == _asks)
        {
            // A start would take over a program that was started here by hand, although that has begun without its disk.
            bool looks = _askedAt is null;
            if (Mutants.IsOn(mutations, SupervisorMutations.SkipOwnLook))
            {
                looks = false;
            }

            if (looks && chain is not null)
            {
                // In a restart, the check that has just confirmed a stop was this look.
                chain.LookAgain(except: link => _now <= link.StoppedAt + s_fresh);
            }

            TimeSpan waited = _now - (_askedAt ??= _now);
            bool hasTime = HasTime(chain);
            IsOpen = isActing || chain is { IsStale: true }
                || here.List.Hosts.Any(host => host.Name != here.Host.Name && waited < TimeoutFor(host, service, hasTime));
            _freshUntil = IsOpen ? _freshUntil : _now + s_fresh;
        }
    }

    public void Withdraw() => (IsOpen, _freshUntil) = (false, MonotonicTime.DistantPast);

    /// <summary>On a node that does not hold the service: has it probed again for the holder's question.</summary>
    public void Answer(ResourceChain chain, bool isActing)
    {
        _asks = IsOpen ? _asks : null;

        // An action under way has begun before the question.
        if (_begun != _question.Number && !isActing)
        {
            _begun = _question.Number;
            chain.LookAgain();
        }

        _answered = chain.IsStale || !chain.IsProbed ? _answered : _begun;
    }

    /// <summary>Adds the question or the answer to a report.</summary>
    public ServiceCondition AddTo(ServiceCondition condition, bool keeps, Surroundings here) => !here.HasRules ? condition
        : condition with
        {
            Asks = keeps ? _asks : null,

            // A drained node's supervisor is in no group, so only this shows its end.
            Looked = here is { IsLeaving: true, Host.TakesServices: false } ? null : _answered,
            Looking = !keeps && IsAsked && _now - _question.At > s_slowLook ? _question.Number : null,
        };

    /// <summary>A failover or restart is in a hurry. Any other start has time, and more likely follows work by hand.</summary>
    private TimeSpan TimeoutFor(ServiceHostDocument host, ServiceDocument service, bool hasTime)
    {
        ServiceCondition? report = ServicePlacement.ReportOf(service, host.Name) is { Current: true } own ? own.Condition : null;
        if (Mutants.IsOn(mutations, SupervisorMutations.WaitForSilentNode) && report is not null && report.Looked != _asks)
        {
            return TimeSpan.MaxValue;
        }

        bool willAnswer = report is null ? host.Supervisor is not null : report.Looked is not null && report.Looked != _asks;
        bool isLooking = report?.Looking == _asks;

        // When a drain ends, the node's supervisor needs a moment to join its group.
        bool mayBeJoining = isLooking && host.Unavailable == ServiceProjection.NoSupervisor;
        if (!willAnswer || !(ServicePlacement.IsResponsive(host) || mayBeJoining))
        {
            // Only its first report shows whether a drained node has a supervisor.
            return hasTime && report is null && ServicePlacement.IsResponsive(host) ? s_shortWait : TimeSpan.Zero;
        }

        long probesMs = service.Definition.Spec.Resources!.Sum(each => ServiceRules.WithTimeouts(each, null).CheckTimeoutMs ?? 0);
        return (IsLooking: isLooking, hasTime) switch
        {
            (IsLooking: false, hasTime: false) => s_shortWait,
            (IsLooking: true, hasTime: true) => s_longWait + TimeSpan.FromMilliseconds(probesMs),
            _ => s_longWait,
        };
    }
}
