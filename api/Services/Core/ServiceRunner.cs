using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Planning.Supervision;

/// <summary>
/// One service on one node. Two rules keep it from running twice. A release is sent only while every resource is known to be
/// stopped. A start needs a claim that the log has confirmed to this very process, with no release sent since.
/// </summary>
internal sealed partial class ServiceRunner(SupervisorMutations mutations)
{
    /// <summary>Each candidate leaves this long to each better one, whose supervisor may hang.</summary>
    private static readonly TimeSpan s_turn = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_stopRetry = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_blockedRetry = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_reportRetry = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_longestTrial = TimeSpan.FromSeconds(10);

    private readonly ServiceFailures _failures = new(mutations);
    private readonly StopTimer _stopTimer = new(mutations);
    private ResourceChain? _chain;
    private ulong _revision;
    private ulong _heldRound;
    private (int Index, ResourceOrder Order)? _action;
    private ResourceResult? _result;
    private ServiceReportRequest? _request;
    private ServicePhase? _loggedPhase;

    private ClaimState _claim;
    private CopyOrigin _origin;

    // Whether this process had a report accepted.
    private bool _hasReported;
    private bool _asksForFence;

    // Whether the supervisor stops for good, but has had to stay in its group for another service.
    private bool _isLingering;

    private bool _hasPassedChecks;
    private int _nextCheck;
    private MonotonicTime? _freeSince;
    private MonotonicTime _actedAt = MonotonicTime.DistantPast;
    private MonotonicTime _startAt = MonotonicTime.DistantPast;
    private MonotonicTime _stopAt = MonotonicTime.DistantPast;
    private MonotonicTime _reportAt = MonotonicTime.DistantPast;

    public ConditionWatch Conditions { get; } = new(mutations);

    public bool IsActing => _action is not null && _result is null;

    public bool IsBlocked => _chain is { IsBlocked: true };

    public bool IsReporting => _request is not null;

    /// <summary>Whether nothing of the service runs here, and nothing is under way.</summary>
    public bool IsStopped => _chain is { IsStopped: true } && _action is null && _request is null;

    public void Finished(ResourceResult result) => _result = result;

    public void Reported(bool isAccepted, MonotonicTime now)
    {
        _hasReported |= isAccepted;
        _claim = isAccepted && _claim == ClaimState.Sent && _request is { Holds: true } ? ClaimState.Confirmed : _claim;
        _reportAt = isAccepted ? now : now + s_reportRetry;
        _request = null;
    }

    public void Advance(ServiceDocument service, Surroundings here, SupervisorEffects effects)
    {
        bool holds = service.Node == here.Host.Name;
        ServiceCondition? reported = ServicePlacement.ReportOf(service, here.Host.Name)?.Condition;
        _claim = _claim == ClaimState.Confirmed && !holds ? ClaimState.Releasing : _claim;
        _isLingering |= here.IsLeaving
            && here.List.Services.Any(other => other.Node == here.Host.Name && other.Name != service.Name);
        _heldRound = Math.Max(_heldRound, reported?.HeldRound ?? 0);
        _failures.Follow(service.Definition, reported, here.Now);
        Conditions.Advance(service, here, effects);
        _failures.Forgive(service, Conditions.MeetsAll);
        _stopTimer.Advance(here.Now);
        if (holds && IsLeftAlone(service, here))
        {
            StandBack(service, here, effects);
            return;
        }

        TakeResult(service, here, effects);
        if (_chain is null || _revision != service.Definition.Revision || (holds && _claim == ClaimState.None))
        {
            if (_action is not null)
            {
                return;
            }

            _chain = NextChain(service.Definition, reported, holds);
            (_revision, _spec, _nextCheck) = (service.Definition.Revision, service.Definition.Spec, 0);
            if (!holds || _claim == ClaimState.None)
            {
                _claim = holds ? ClaimState.Sent : ClaimState.None;
            }
        }

        ResourceChain chain = _chain;
        chain.LacksCondition = !holds && Conditions.BarsStart;
        if (holds)
        {
            _failures.FollowTry(_hasPassedChecks);
        }
        else
        {
            _failures.ConsiderTry(service, isAble: chain.IsStopped && !here.HasOlderDaemon);
        }

        bool isWanted = ReasonToStop(service, here, holds) == StopReason.None;
        FollowOrders(chain, service, here, isWanted);
        if (_action is null && (chain.NextProbe() ?? NextStep(chain, service, here, isWanted)) is { } step)
        {
            ServiceSpec spec = service.Definition.Spec;
            ResourceSpec resource = spec.Resources![step.Index];
            if (step.Action == ResourceAction.Stop)
            {
                _stopTimer.Start(resource);
            }
            else if (chain.IsVerifying(step.Index))
            {
                resource = StopTimer.ForProbe(resource);
            }

            var order = new ResourceOrder(service.Name, resource, step.Action, spec.CheckEveryMs ?? 0)
            {
                Node = here.Host.Name,
                Earlier = [.. spec.Resources.Take(step.Index)],
                IsStandby = !holds,
                IsForeign = !holds && !ServicePlacement.Allows(service, here.Host.Name),
            };
            _action = (step.Index, order);
            effects.Orders.Add(order);
        }

        if (chain.IsProbed && (holds || Conditions.IsKnown))
        {
            Report(chain, service, here, isWanted, effects);
        }
    }

    private void TakeResult(ServiceDocument service, Surroundings here, SupervisorEffects effects)
    {
        if (_action is not { } action || _result is not { } result || _chain is not { } chain)
        {
            return;
        }

        _action = null;
        _result = null;
        bool isStopping = action.Order.Action == ResourceAction.Stop || chain.IsVerifying(action.Index);

        // The definition was not validated for a node that may not run it, and its check may fail there for any reason.
        bool isStranger = !chain.IsProbed && service.Node != here.Host.Name && !ServicePlacement.Allows(service, here.Host.Name);

        // What this supervisor can't call, a former one may have started.
        bool isBlind = !chain.IsProbed && service.Node == here.Host.Name && !result.WasCalled;
        ResourceOutcome outcome = isBlind ? ResourceOutcome.Failed
            : isStranger && result is { Outcome: not ResourceOutcome.Success, Leftover: null } ? ResourceOutcome.NotRunning
            : result.Outcome;
        StopSetback? setback = isStopping ? _stopTimer.Take(action.Order.Action, result) : null;
        bool hasTimeLeft = setback == StopSetback.HasTimeLeft;
        bool hasFailed = chain.Take(action.Index, action.Order.Action, result with { Outcome = outcome }, hasTimeLeft);
        _failures.Obstacle = hasFailed || action.Order.Action == ResourceAction.Probe ? null : _failures.Obstacle;
        _asksForFence = hasFailed && setback == StopSetback.Failed;
        bool isAlone = ServicePlacement.CopyBeside(service, here.Host.Name) is null;
        _origin = _origin switch
        {
            _ when action.Order.Action == ResourceAction.Start => CopyOrigin.Own,
            _ when action.Order.Action == ResourceAction.Check && isAlone => CopyOrigin.Own,
            CopyOrigin.Found when _asksForFence && !isAlone => CopyOrigin.FoundEverywhere,
            CopyOrigin.FoundEverywhere when !hasFailed && !chain.IsVerifying(action.Index) => CopyOrigin.Found,
            _ => _origin,
        };
        if (hasFailed)
        {
            string problem = ServiceFailures.Describe(action.Order, result, isStopping);
            effects.Notes.Add($"{service.Name}: {problem}");
            if (hasTimeLeft || setback == StopSetback.Unconfirmed || (isStopping && result.Leftover is not null))
            {
                _failures.Obstacle = problem;
            }
            else
            {
                // An agent's own refusal may pass: Filesystem calls a disk that is late "not installed".
                bool isMissing = result is { WasCalled: false, Outcome: ResourceOutcome.Unusable };
                _failures.Add(service.Definition, problem, isFinal: isStopping || isMissing);
            }

            _stopAt = isStopping ? here.Now + (chain.IsBlocked ? s_blockedRetry : s_stopRetry) : _stopAt;
            _startAt = action.Order.Action == ResourceAction.Start ? here.Now + _failures.StartPause : _startAt;
        }
        else if (!chain.IsVerifying(action.Index))
        {
            _stopTimer.Reset();
        }

        _nextCheck = action.Order.Action == ResourceAction.Check && !isStopping ? (action.Index + 1) % chain.Count : 0;
        _hasPassedChecks = action.Order.Action == ResourceAction.Check && !isStopping && !hasFailed
            && (_hasPassedChecks || _nextCheck == 0);
        _actedAt = here.Now;
    }

    private StopReason ReasonToStop(ServiceDocument service, Surroundings here, bool holds)
    {
        bool takesServices = here.Host.TakesServices && !here.IsLeaving;
        if (Mutants.IsOn(mutations, SupervisorMutations.KeepServiceWhenDrained))
        {
            takesServices |= holds;
        }

        return holds switch
        {
            _ when IsLeftAlone(service, here) => StopReason.Unmanaged,
            _ when !takesServices || !ServicePlacement.Allows(service, here.Host.Name) => StopReason.NodeExcluded,
            _ when !service.Definition.Enabled => StopReason.Ordered,
            _ when _failures.StaysOut => StopReason.GaveUp,
            _ when Conditions.Yields => StopReason.Unmet,
            true when ServicePlacement.Successor(here.List, service, here.Host.Name) is not null => StopReason.Moves,
            false when service.Node is not null => StopReason.HeldElsewhere,
            _ => StopReason.None,
        };
    }

    private (int Index, ResourceAction Action)? NextStep(
        ResourceChain chain, ServiceDocument service, Surroundings here, bool isWanted)
    {
        bool holds = service.Node == here.Host.Name;
        if (Mutants.IsOn(mutations, SupervisorMutations.StartBeforeFencing)
            && service.State == ServiceState.AwaitsFencing && chain.Healthy < chain.Count)
        {
            return (chain.Healthy, ResourceAction.Start);
        }

        if (here.Now < _stopAt || IsLeftAlone(service, here))
        {
            return null;
        }

        // A copy that may be adopted runs on. Any other is stopped, once an accepted report shows that the list is not stale.
        if (!holds && ((isWanted && chain.MayBeAdopted) || !_hasReported))
        {
            return null;
        }

        // Nothing may start before the other nodes have probed, so nothing is stopped to make way for a start.
        bool awaitsProbes = _heldRound < _revision;
        bool isToRun = holds && isWanted && !IsCutOff(service.Definition.Spec, here) && (awaitsProbes || !OwesRestart(service));
        if (isToRun && awaitsProbes && chain.Healthy < chain.Count)
        {
            return null;
        }

        if (chain.NextStop(isToRun ? chain.Healthy : 0) is { } stop)
        {
            return stop;
        }

        if (isToRun && chain.Healthy == chain.Count)
        {
            TimeSpan pause = TimeSpan.FromMilliseconds(service.Definition.Spec.CheckEveryMs ?? 0);
            pause = _failures.IsTrying && pause > s_longestTrial ? s_longestTrial : pause;
            return _nextCheck > 0 || here.Now >= _actedAt + pause ? (_nextCheck, ResourceAction.Check) : null;
        }

        bool isConfirmed = _claim == ClaimState.Confirmed;
        if (Mutants.IsOn(mutations, SupervisorMutations.StartOnUnconfirmedClaim))
        {
            isConfirmed = true;
        }

        bool mayStart = isToRun && isConfirmed && here.WithoutLease is null && (here.Now >= _startAt || _failures.IsTrying)
            && service.State != ServiceState.AwaitsFencing
            && ServicePlacement.CopyBeside(service, here.Host.Name) is null;
        return mayStart ? (chain.Healthy, ResourceAction.Start) : null;
    }

    private bool IsCutOff(ServiceSpec spec, Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.StopAtOnceWithoutQuorum))
        {
            return here.WithoutLease is not null;
        }

        return spec.NoQuorum == ServiceQuorumPolicy.Stop && here.WithoutLease?.TotalMilliseconds > spec.NoQuorumStopAfterMs;
    }

    private bool IsOwnTurn(ResourceChain chain, ServiceDocument service, Surroundings here)
    {
        bool awaitsChecks = ServicePlacement.Unchecked(here.List, service) is not null;
        if (Mutants.IsOn(mutations, SupervisorMutations.SkipSearchForCopies))
        {
            awaitsChecks = false;
        }

        if (awaitsChecks || !chain.IsStopped)
        {
            _freeSince = null;
            return !awaitsChecks && chain.MayBeAdopted;
        }

        List<string> nodes = _failures.IsTrying
            ? ServicePlacement.RetryOrder(here.List, service)
            : ServicePlacement.Candidates(here.List, service);
        bool mayClaim = ServicePlacement.CopyBeside(service, here.Host.Name) is null && !Conditions.BarsStart;
        int rank = mayClaim ? nodes.IndexOf(here.Host.Name) : -1;
        _freeSince = rank < 0 ? null : _freeSince ?? here.Now;

        // However many nodes there are, two tries are a turn apart.
        return _freeSince is { } since && here.Now >= since + (s_turn * (_failures.IsTrying ? rank + 1 : rank));
    }

    /// <summary>While another node has a copy too, the end of this one would not let the service start anywhere.</summary>
    private bool IsFenceUseless(ServiceDocument service, Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.FenceForWhatRunsEverywhere))
        {
            return false;
        }

        return _origin == CopyOrigin.FoundEverywhere || ServicePlacement.CopyBeside(service, here.Host.Name) is not null;
    }

    private void Report(ResourceChain chain, ServiceDocument service, Surroundings here, bool isWanted, SupervisorEffects effects)
    {
        bool holds = service.Node == here.Host.Name;
        _freeSince = isWanted && !holds ? _freeSince : null;
        bool claims = isWanted && !holds && IsOwnTurn(chain, service, here);
        bool keeps = claims || (holds && (isWanted || !chain.IsStopped || _action is not null));
        ServicePhase phase = chain.IsBlocked ? ServicePhase.Blocked
            : !keeps ? (chain.IsStopped && _action is null ? ServicePhase.Stopped : ServicePhase.Found)
            : !isWanted ? ServicePhase.Stopping
            : chain.Healthy == chain.Count && !OwesRestart(service) ? ServicePhase.Running
            : ServicePhase.Starting;
        if (phase != _loggedPhase)
        {
            _loggedPhase = phase;
            effects.Notes.Add($"{service.Name}: {(claims && _failures.IsTrying ? "is tried again" : Describe(phase))}");
        }

        // An older daemon drops the mark, which must not make the report repeat.
        ServiceReportDocument? last = ServicePlacement.ReportOf(service, here.Host.Name);
        bool isChecked = _hasPassedChecks || last?.Condition is { Phase: ServicePhase.Running, Unchecked: null };
        var condition = new ServiceCondition
        {
            Phase = phase,
            Unchecked = phase == ServicePhase.Running && !isChecked ? true : null,
            Revision = _revision,
            HeldRound = claims ? Math.Max(service.Definition.Round, _revision) : _heldRound,
            FailedRound = _failures.FailedRound,
            Restarts = keeps ? _failures.Restarts : 0,
            Problem = _failures.Problem,
            Degraded = phase == ServicePhase.Running && chain.IsDegraded && !here.HasOlderDaemon ? true : null,
            Retrying = keeps && _failures.IsTrying ? true : null,
            Restarted = keeps && _restarted > 0 ? _restarted : null,
            Leaving = _isLingering && !here.HasOlderDaemon ? true : null,
        };
        condition = Conditions.AddTo(condition, here.Now);

        // A service that is down anyway must not cost a machine at each try.
        bool isTry = _failures.IsTrying;
        if (Mutants.IsOn(mutations, SupervisorMutations.FenceForRetry))
        {
            isTry = false;
        }

        bool fences = _asksForFence && holds && !isTry && chain.WarrantsFence && !IsFenceUseless(service, here)
            && service.Definition.Spec.OnStopFailure != StopFailurePolicy.Block;
        bool isKnown = _hasReported && last is { Current: true } && last.Condition == condition
            && keeps == holds && keeps == (_claim == ClaimState.Confirmed) && !fences;
        if (!isKnown)
        {
            Send(condition, keeps, fences, service, here, effects);
        }
    }

    private void Send(
        ServiceCondition condition, bool keeps, bool fences, ServiceDocument service, Surroundings here,
        SupervisorEffects effects)
    {
        if (_request is not null || here.Now < _reportAt || here.WithoutLease is not null)
        {
            return;
        }

        _claim = (_claim, keeps) switch
        {
            (ClaimState.None or ClaimState.Releasing, true) => ClaimState.Sent,
            (ClaimState.Sent or ClaimState.Confirmed, false) => ClaimState.Releasing,
            _ => _claim,
        };
        _asksForFence = false;
        _request = new ServiceReportRequest
        {
            Incarnation = here.Host.Incarnation,
            BasedOn = ServicePlacement.ReportOf(service, here.Host.Name)?.Version ?? 0,
            ServiceVersion = service.Version,
            Holds = keeps,
            Fence = fences,
            Condition = condition,
        };
        effects.Reports.Add((service.Name, _request));
    }

    private static string Describe(ServicePhase phase) => phase switch
    {
        ServicePhase.Stopped => "is stopped on this node",
        ServicePhase.Found => "may be running, although this node does not hold it",
        ServicePhase.Starting => "is starting",
        ServicePhase.Running => "is running",
        ServicePhase.Stopping => "is stopping",
        _ => "can't be stopped",
    };
}
