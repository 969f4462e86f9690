using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// One service on one node. Two rules keep it from running twice. A release is sent only while every resource is known to be
/// stopped. A start needs a claim that the log has confirmed to this very process, with no release sent since.
/// </summary>
internal sealed partial class ServiceRunner(SupervisorMutations mutations)
{
    private static readonly TimeSpan s_stopRetry = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_blockedRetry = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_reportRetry = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan s_longestTrial = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_probeAgain = TimeSpan.FromSeconds(5);

    private readonly ServiceFailures _failures = new(mutations);
    private readonly StopTimer _stopTimer = new(mutations);
    private readonly EditProgress _edits = new(mutations);
    private ResourceChain? _chain;
    private ulong _revision;
    private ulong _heldRound;
    private (int Index, ResourceOrder Order, bool IsEdit)? _action;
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

    private LastLook _lastLook;
    private bool _hasPassedChecks;
    private int _nextCheck;
    private MonotonicTime _probedAt = MonotonicTime.DistantPast;
    private MonotonicTime _actedAt = MonotonicTime.DistantPast;
    private MonotonicTime _startAt = MonotonicTime.DistantPast;
    private MonotonicTime _stopAt = MonotonicTime.DistantPast;
    private MonotonicTime _reportAt = MonotonicTime.DistantPast;

    public ConditionWatch Conditions { get; } = new(mutations);

    public CopyInquiry Inquiry { get; } = new(mutations);

    public bool IsActing => _action is not null && _result is null;

    public bool IsBlocked => _chain is { IsBlocked: true };

    public bool IsReporting => _request is not null;

    /// <summary>Whether nothing of the service runs here, and no action but a look is under way.</summary>
    public bool IsIdle => _chain is { IsStopped: true } && _action is null or { Order.IsLook: true };

    /// <summary>Whether a supervisor that stops for good has nothing more to do for it.</summary>
    public bool IsDone => _request is null && _lastLook != LastLook.UnderWay && (IsIdle || (IsSparing && _action is null));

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
        Inquiry.Advance(service, here, IsStartUnderWay, IsActing, _chain);
        Conditions.Advance(service, here, effects);
        _failures.Forgive(service, Conditions.MeetsAll);
        _stopTimer.Advance(here.Now);
        _mayHaveFrozen |= MayBeFrozen(here);
        if (holds && IsLeftAlone(service, here))
        {
            StandBack(service, here, effects);
            return;
        }

        TakeResult(service, here, effects);
        LookBeforeLeaving(service, here);

        // Only a probe shows when an operator has ended a copy, or has installed what was missing.
        bool probesAgain = !holds && _action is null && !here.IsLeaving && service.Definition.Unmanaged != true
            && here.Now > _probedAt + s_probeAgain;
        if (_chain is null || _revision != service.Definition.Revision || (holds && _claim == ClaimState.None)
            || (probesAgain && IsSparing))
        {
            if (_revision != service.Definition.Revision)
            {
                Inquiry.Withdraw();
            }

            if (_action is not null)
            {
                ReportLooking(service, here, effects);
                return;
            }

            _chain = NextChain(service, reported, here.Host.Name);
            (_revision, _nextCheck) = (service.Definition.Revision, 0);
            if (!holds || _claim == ClaimState.None)
            {
                _claim = holds ? ClaimState.Sent : ClaimState.None;
            }
        }

        ResourceChain chain = _chain;
        chain.LacksCondition = !holds && Conditions.BarsStart;
        chain.IsKnownStandby = !holds && (chain.WasOnlyBroken || !ServicePlacement.IsNew(service));
        _edits.Follow(service, chain, reported, here.Now);
        if (holds)
        {
            _failures.FollowTry(_hasPassedChecks);
        }
        else
        {
            _failures.ForgiveIf(chain.IsWhole && IsHandedBack(service));
            _failures.ConsiderTry(service, isAble: (chain.IsStopped || (IsSparing && chain.IsWhole)) && !here.HasOlderDaemon);
            Inquiry.Answer(chain, isActing: _action is not null);
            _origin = IsIdle ? CopyOrigin.Found : _origin;
        }

        ScheduleLooks(chain, service, here, probesAgain);
        FollowOrders(chain, service, here);
        StopReason reason = ReasonToStop(chain, service, here);
        bool isWanted = reason == StopReason.None;
        IsSparing = !holds && Spares(chain, service, here, reason);
        bool claims = Claims(chain, service, here, reason);
        if (claims && chain.IsStopped)
        {
            // The question travels with the claim, which the other nodes read at once.
            Inquiry.Ask(here);
        }
        else if (!holds || !isWanted)
        {
            Inquiry.Withdraw();
        }

        if (_action is null)
        {
            Act(chain, service, here, isWanted, effects);
        }

        if (chain.IsProbed && (holds || Conditions.IsKnown))
        {
            Report(chain, service, here, reason, claims, effects);
        }
        else
        {
            ReportLooking(service, here, effects);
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
        if (_mayHaveFrozen && result.Outcome != ResourceOutcome.Success && action.Order.Action == ResourceAction.Check
            && chain.Links[action.Index].Mark == ResourceMark.Running)
        {
            return; // It is repeated when the node has its lease again.
        }

        bool isStopping = action.Order.Action == ResourceAction.Stop || chain.IsVerifying(action.Index);

        // The definition was not validated for a node that may not run it, and its check may fail there for any reason.
        bool isStranger = !chain.IsProbed && service.Node != here.Host.Name && !ServicePlacement.Allows(service, here.Host.Name);

        // What this supervisor can't call, a former one may have started.
        ResourceLink link = chain.Links[action.Index];
        bool isBlind = !chain.IsProbed && service.Node == here.Host.Name && !result.WasCalled && !link.IsNew;
        ResourceOutcome outcome = isBlind ? ResourceOutcome.Failed
            : isStranger && result is { Outcome: not ResourceOutcome.Success, Leftover: null } ? ResourceOutcome.NotRunning
            : result.Outcome;
        bool wasRunning = link.Mark == ResourceMark.Running;
        StopSetback? setback = isStopping && !action.IsEdit ? _stopTimer.Take(action.Order.Action, result) : null;
        bool hasTimeLeft = isStopping ? setback is null or StopSetback.HasTimeLeft
            : link.Mark == ResourceMark.Started && here.Now < link.ConfirmBy;
        link.IsPresumed = outcome != ResourceOutcome.Success && !isStopping && !hasTimeLeft && result.WasCalled
            && MayNeedLater(chain, action.Index, action.Order.Resource);
        outcome = link.IsPresumed ? ResourceOutcome.Success : outcome;
        bool hasFailed = chain.Take(action.Index, action.Order.Action, result with { Outcome = outcome }, hasTimeLeft)
            && !chain.TryDismiss(link, keepsTrying: action.IsEdit && link.Role == ResourceRole.Added);
        if (action.Order.Action == ResourceAction.Probe)
        {
            (_probedAt, link.IsUnusable) = (here.Now, !action.Order.IsForeign && ShowsUnusable(action.Order, result));
            link.StoppedAt = isStopping && link.Mark == ResourceMark.Stopped ? here.Now : link.StoppedAt;
        }

        if (result.IsUnsteady && link.Role == ResourceRole.Added)
        {
            _edits.RestartProbation();
        }

        Schedule(chain, action.Index, action.Order, wasRunning, action.IsEdit, service, here.Now);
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
            if (action.IsEdit)
            {
                EditProgress.Fail(link, problem, isStopping, here.Now);
                return;
            }

            Inquiry.Withdraw();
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

    private void Report(
        ResourceChain chain, ServiceDocument service, Surroundings here, StopReason reason, bool claims,
        SupervisorEffects effects)
    {
        bool holds = service.Node == here.Host.Name;
        bool isWanted = reason == StopReason.None;
        bool keeps = claims || (holds && (isWanted || !IsIdle));
        ServicePhase phase = chain.IsBlocked ? ServicePhase.Blocked
            : !keeps ? (IsIdle ? ServicePhase.Stopped : ServicePhase.Found)
            : !isWanted ? ServicePhase.Stopping
            : chain.IsWhole && !OwesRestart(service) && !chain.Links.Any(link => link.IsPresumed) ? ServicePhase.Running
            : ServicePhase.Starting;
        if (phase != _loggedPhase)
        {
            _loggedPhase = phase;
            string text = claims && reason == StopReason.Unmanaged ? "is unmanaged"
                : claims && _failures.IsTrying ? "is tried again"
                : Describe(phase);
            effects.Notes.Add($"{service.Name}: {text}");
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
        condition = Inquiry.AddTo(Conditions.AddTo(condition, here.Now), keeps, here);
        if (here.HasRules)
        {
            condition = _edits.AddTo(condition, chain) with
            {
                Unmanaged = keeps && reason == StopReason.Unmanaged ? true : null,
                Spared = IsSparing && !keeps && chain.MayBeAdopted ? true : null,
                Empty = holds && keeps && IsEmptyHolder(chain, here) ? true : null,
                Unusable = keeps ? null : service.Definition.Spec.Resources!.Where((_, at) => chain.Links[at].IsUnfit)
                    .FirstOrDefault()?.Name,
            };
            if (Mutants.IsOn(mutations, SupervisorMutations.ForgetSparedCopy) && here.IsLeaving)
            {
                condition = condition with { Spared = null };
            }
        }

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

        // Only news of a copy is worth holding up the exit for.
        if (_lastLook == LastLook.UnderWay && !chain.IsStale && (isKnown || condition.Spared != true))
        {
            _lastLook = LastLook.Done;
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
