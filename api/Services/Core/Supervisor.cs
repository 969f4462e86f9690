using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// Runs the services of one node: a pure core that keeps nothing across its own restart. Call <see cref="Advance"/> after each
/// input, and several times a second. See docs/decisions/0018-a-service-is-held-by-its-machine.md.
/// </summary>
public sealed class Supervisor(SupervisorMutations mutations = SupervisorMutations.None)
{
    private readonly SortedDictionary<string, ServiceRunner> _runners = new(StringComparer.Ordinal);
    private (ServiceList List, ServiceHostDocument Host)? _view;
    private MonotonicTime? _leaseAt;
    private Departure _departure;

    /// <summary>Whether an action is under way, or a failed stop is to be tried again.</summary>
    public bool IsBusy => _runners.Values.Any(runner => runner.IsActing || runner.IsBlocked);

    /// <summary>Whether this node is known to hold no service, and to run none but those that it leaves alone.</summary>
    public bool IsEmpty => _view is { } view && view.List.Services.All(service =>
        service.Node != view.Host.Name && _runners.GetValueOrDefault(service.Name) is { IsDone: true });

    /// <summary>Whether this node is known to hold a service.</summary>
    public bool HoldsAny => _view is { } view && view.List.Services.Any(service => service.Node == view.Host.Name);

    /// <summary>Whether it offers its node for services, by joining the supervisors' group.</summary>
    public bool TakesServices => _departure == Departure.None && _view is { Host.TakesServices: true };

    /// <summary>Whether a service should leave this node as soon as another one reports that it can take it.</summary>
    public bool AwaitsOffer => _runners.Values.Any(runner => runner.Conditions.AwaitsOffer);

    /// <summary>Whether a start waits for the other nodes' reports.</summary>
    public bool AwaitsLooks => _runners.Values.Any(runner => runner.Inquiry.IsOpen);

    /// <summary>Whether an operator may be at work on a service, so that it matters whether the machine goes down.</summary>
    public bool LeavesAnyAlone => _runners.Values.Any(runner => runner.IsSparing)
        || (_view is { } view && view.List.Services.Any(service => service.Definition.Unmanaged == true));

    /// <summary>Takes what the daemon has answered.</summary>
    /// <param name="list">The services.</param>
    /// <param name="incarnation">The node's own. A daemon that replays its log shows former ones and their claims.</param>
    public void Observe(ServiceList list, ulong incarnation)
    {
        if (incarnation != 0
            && list.Hosts.FirstOrDefault(host => host.Name == list.AnsweredBy && host.Incarnation == incarnation) is { } own
            && (_view is not { } view || view.Host.Incarnation != incarnation || list.Index >= view.List.Index))
        {
            _view = (list, own);
        }
    }

    /// <summary>Stops and releases all services, for good.</summary>
    /// <param name="machineRunsOn">Whether what an operator works on can run on.</param>
    public void Leave(bool machineRunsOn = false) => _departure = machineRunsOn ? Departure.Supervisor : Departure.Machine;

    public void Finished(string service, ResourceResult result) => _runners[service].Finished(result);

    public void Checked(ConditionOrder order, bool hasPassed) =>
        _runners.GetValueOrDefault(order.Service)?.Conditions.Checked(order, hasPassed);

    /// <summary>Takes the answer to a report.</summary>
    /// <param name="service">The service.</param>
    /// <param name="after">The services after it was accepted; null if it was refused, or may still take effect.</param>
    /// <param name="incarnation">That of the report.</param>
    /// <param name="now">The time.</param>
    public void Reported(string service, ServiceList? after, ulong incarnation, MonotonicTime now)
    {
        bool isAccepted = after is not null && _view?.Host.Incarnation == incarnation;
        if (isAccepted)
        {
            Observe(after!, incarnation);
        }

        _runners[service].Reported(isAccepted, now);
    }

    public SupervisorEffects Advance(MonotonicTime now, bool hasLease)
    {
        SupervisorEffects effects = new();
        MonotonicTime leaseAt = hasLease ? now : _leaseAt ?? now;
        _leaseAt = leaseAt;
        if (_view is not { } view)
        {
            return effects;
        }

        Surroundings here = new(view.List, view.Host, now, hasLease ? null : now - leaseAt, _departure, IsIdle);
        foreach (ServiceDocument service in view.List.Services)
        {
            if (!_runners.TryGetValue(service.Name, out ServiceRunner? runner))
            {
                runner = new ServiceRunner(mutations);
                _runners.Add(service.Name, runner);
            }

            runner.Advance(service, here, effects);
        }

        if (_runners.Count > view.List.Services.Count)
        {
            foreach (string removed in _runners.Keys.Except(view.List.Services.Select(service => service.Name)).ToArray())
            {
                if (_runners[removed] is { IsActing: false, IsReporting: false })
                {
                    _runners.Remove(removed);
                }
            }
        }

        return effects;
    }

    private bool IsIdle(string service) => _runners.GetValueOrDefault(service) is { IsIdle: true };
}
