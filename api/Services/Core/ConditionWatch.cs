using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// A service's conditions and carriers on this node. The holder reports what it lacks, another node then passes all checks and
/// offers itself, and the holder then fails a check once more. Only that sequence moves the service, so a fault that begins or
/// ends on all nodes at once moves nothing, whichever node notices it first.
/// </summary>
internal sealed class ConditionWatch(SupervisorMutations mutations)
{
    private static readonly TimeSpan s_settling = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(2);

    private List<ConditionCounter> _counters = [];
    private ulong _version;
    private ulong? _unmetSince;
    private ulong? _question;
    private ulong? _offer;

    // Until when the checks before a start count. It moves on while they are under way.
    private MonotonicTime _freshUntil = MonotonicTime.DistantPast;

    public bool IsKnown => _counters.TrueForAll(each => each.IsMet is not null);

    public bool MeetsAll => _counters.TrueForAll(each => each.IsMet != false);

    /// <summary>A missing carrier only makes a node the last choice.</summary>
    public bool BarsStart => _counters.Exists(IsUnmet);

    public bool AwaitsOffer => _unmetSince is not null;

    /// <summary>Whether a start waits for checks that are under way.</summary>
    public bool IsClearing { get; private set; }

    /// <summary>Whether this node gives the service up. It does not change its mind when a flapping link returns.</summary>
    public bool Yields { get; private set; }

    public void Checked(ConditionOrder order, bool hasPassed) =>
        _counters.Find(each => ReferenceEquals(each.Order, order))?.Checked(hasPassed);

    public void Advance(ServiceDocument service, Surroundings here, SupervisorEffects effects)
    {
        bool holds = service.Node == here.Host.Name;
        ulong? asked = service.Node is { } holder ? ServicePlacement.ReportOf(service, holder)?.Condition.UnmetSince : null;
        Follow(service, here, presumed: holds && asked is null ? true : null);
        ulong? question = !holds ? asked : HasOffer(service, here) ? _unmetSince : null;
        if (question is not null && question != _question)
        {
            _counters.ForEach(each => each.Doubt());
        }

        _question = question;
        _counters.ForEach(each => each.Advance(here.Now, effects));
        _freshUntil = IsClearing ? here.Now + s_fresh : _freshUntil;
        IsClearing &= _counters.Exists(each => each is { HasAnswered: false, Order.Address: null });
        Yields = holds && question is not null && (Yields || _counters.Exists(each => each is { IsMet: false, IsCertain: true }));
        if (Mutants.IsOn(mutations, SupervisorMutations.YieldWithoutOffer))
        {
            Yields = holds && !MeetsAll;
        }

        if (Mutants.IsOn(mutations, SupervisorMutations.StayWithoutCarrier))
        {
            Yields = false;
        }

        bool hasPassed = _counters.Count > 0 && _counters.TrueForAll(each => each is { IsMet: true, IsCertain: true });
        _offer = !holds && hasPassed ? question : null;
        _unmetSince = holds && (Yields || !MeetsAll) ? _unmetSince ?? here.List.Index : null;
    }

    /// <summary>
    /// Whether a resource may start now. A condition that has just gone still counts as met until its fall, so each start has
    /// all of them checked once more.
    /// </summary>
    public bool ClearsStart(MonotonicTime now, SupervisorEffects effects)
    {
        List<ConditionCounter> needed = _counters.FindAll(each => each.Order.Address is null);
        if (Mutants.IsOn(mutations, SupervisorMutations.StartWithoutConditions))
        {
            needed.Clear();
        }

        if (needed.Count > 0 && now > _freshUntil && !IsClearing && !BarsStart)
        {
            IsClearing = true;
            needed.ForEach(each => each.Doubt());
            needed.ForEach(each => each.Advance(now, effects));
        }

        bool isCleared = needed.TrueForAll(each => each is { IsMet: true, IsCertain: true });
        _freshUntil = isCleared ? MonotonicTime.DistantPast : _freshUntil;
        return isCleared;
    }

    /// <summary>Adds its findings to a report.</summary>
    public ServiceCondition AddTo(ServiceCondition condition, MonotonicTime now)
    {
        bool isSettling = _counters.Exists(
            each => each.Order.Condition is { Check: null, Unit: null } && now < each.RoseAt + s_settling);
        if (Mutants.IsOn(mutations, SupervisorMutations.FailBackToFlappingLink))
        {
            isSettling = false;
        }

        return condition with
        {
            Unmet = BarsStart ? string.Join(", ", _counters.Where(IsUnmet).Select(each => each.Order.Condition.Name)) : null,
            NoCarrier = _counters.Exists(each => each is { IsMet: false, Order.Address: not null }) ? true : null,
            Settling = isSettling ? true : null,
            UnmetSince = _unmetSince,
            Offer = _offer,
        };
    }

    private static bool IsUnmet(ConditionCounter counter) => counter is { IsMet: false, Order.Address: null };

    private bool HasOffer(ServiceDocument service, Surroundings here) =>
        _unmetSince is not null && service.Definition.Unmanaged != true
        && ServicePlacement.IsAlone(here.List, service, here.Host.Name)
        && ServicePlacement.Candidates(here.List, service)
            .Select(node => ServicePlacement.ReportOf(service, node)!.Condition)
            .Any(report => report.Offer == _unmetSince && report.Unusable is null);

    /// <summary>An edit keeps the counts of the conditions that it does not change.</summary>
    private void Follow(ServiceDocument service, Surroundings here, bool? presumed)
    {
        ulong version = here.HasOlderDaemon || !ServicePlacement.Allows(service, here.Host.Name) ? 0 : service.Version;
        if (version == _version)
        {
            return;
        }

        List<ConditionCounter> former = _counters;
        _version = version;
        _counters = [];
        if (version != 0)
        {
            _counters.AddRange(ConditionRules.OrdersOf(service).DistinctBy(ConditionRules.Identity).Select(order =>
                former.Find(each => ConditionRules.Identity(each.Order) == ConditionRules.Identity(order))
                ?? new ConditionCounter(order, presumed)));
        }
    }
}
