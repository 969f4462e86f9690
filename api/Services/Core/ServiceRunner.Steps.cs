using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <content>Which action comes next.</content>
internal sealed partial class ServiceRunner
{
    private static readonly TimeSpan s_confirmRetry = TimeSpan.FromMilliseconds(500);

    // Whether the service's writes may have been frozen at any time during the action under way.
    private bool _mayHaveFrozen;

    /// <summary>Whether a resource that has not run here must wait until all nodes have probed this revision.</summary>
    private bool AwaitsProbes => _heldRound < _revision;

    /// <summary>
    /// Whether a probe shows that a standby could not start the resource. An agent may also refuse for lack of an earlier
    /// resource, and a command may be on an earlier disk.
    /// </summary>
    private static bool ShowsUnusable(ResourceOrder order, ResourceResult result)
    {
        bool needsNothing = order.Earlier.All(each => SharedResources.AddressOf(each) is not null);
        bool mayBeOnDisk = order.Resource.Start is not null && order.Earlier.Any(ServiceEdits.IsStorage);
        return result.IsMissing
            || (result.Outcome == ResourceOutcome.Unusable && (result.WasCalled ? needsNothing : !mayBeOnDisk));
    }

    /// <summary>
    /// Whether the check after a start may fail for lack of a later resource, as a proxy's does without its backend. The first
    /// regular round then judges it. Nothing starts on a disk or an address that has not passed.
    /// </summary>
    private static bool MayNeedLater(ResourceChain chain, int index, ResourceSpec resource) =>
        chain.Links[index] is { Mark: ResourceMark.Started, Role: ResourceRole.Needed }
        && !ServiceEdits.IsStorage(resource) && SharedResources.AddressOf(resource) is null
        && chain.Links.Skip(index + 1).Any(later => later is { Mark: ResourceMark.Stopped, Role: ResourceRole.Needed });

    private void Order(
        (int Index, ResourceAction Action) step, bool isEdit, ResourceChain chain, ServiceDocument service, Surroundings here,
        SupervisorEffects effects)
    {
        ServiceSpec spec = service.Definition.Spec;
        int count = spec.Resources!.Count;
        ResourceSpec resource = step.Index < count ? spec.Resources[step.Index] : _removed[step.Index - count];
        if (step.Action == ResourceAction.Stop && !isEdit)
        {
            _stopTimer.Start(resource);
        }
        else if (chain.IsVerifying(step.Index))
        {
            resource = StopTimer.ForProbe(resource);
        }
        else if (chain.Links[step.Index].IsStale && (service.Node == here.Host.Name
            ? !Inquiry.HasTime(chain)
            : service.State == ServiceState.Running && !Inquiry.IsAsked))
        {
            resource = CopyInquiry.ForBriefLook(resource);
        }

        var order = new ResourceOrder(service.Name, resource, step.Action, spec.CheckEveryMs ?? 0)
        {
            Node = here.Host.Name,
            Earlier = [.. spec.Resources.Take(step.Index)],
            IsStandby = service.Node != here.Host.Name,
            IsForeign = service.Node != here.Host.Name && !ServicePlacement.Allows(service, here.Host.Name),
            IsAdded = chain.Links[step.Index] is { Role: ResourceRole.Added } or { IsNew: true },
            IsLook = chain.Links[step.Index].IsStale,
            IsTakeover = service.Node == here.Host.Name && chain.Links[step.Index].Mark == ResourceMark.Unknown,
        };
        (_action, _mayHaveFrozen) = ((step.Index, order, isEdit), false);
        effects.Orders.Add(order);
    }

    private void Act(ResourceChain chain, ServiceDocument service, Surroundings here, bool isWanted, SupervisorEffects effects)
    {
        bool holds = service.Node == here.Host.Name;
        (int Index, ResourceAction Action)? step = chain.NextProbe();
        if (Mutants.IsOn(mutations, SupervisorMutations.StartBeforeFencing)
            && service.State == ServiceState.AwaitsFencing && !chain.IsWhole)
        {
            step ??= (chain.Healthy, ResourceAction.Start);
        }

        // A copy that may be adopted runs on. Any other is stopped, once an accepted report shows that the list is not stale.
        bool waits = here.Now < _stopAt || IsSparing || (!holds && ((isWanted && chain.MayBeAdopted) || !_hasReported));
        bool isEdit = false;
        if (step is null && !waits)
        {
            // Nothing is stopped for a start that would wait for another node's probe.
            bool restarts = OwesRestart(service) && !AwaitsProbes && !ServicePlacement.IsProbing(here.List, service);
            if (holds && isWanted && !IsCutOff(service.Definition.Spec, here) && !restarts)
            {
                step = EditProgress.Next(
                        chain, here.Now, link => MayAdd(link, service, here) && MayStart(chain, service, here, effects))
                    ?? NextRepair(chain, service, here, effects)
                    ?? NextCheck(chain, service, here);
                isEdit = step is { } next && chain.Links[next.Index].Role != ResourceRole.Needed;
            }
            else
            {
                step = chain.NextStop(0);
            }
        }

        if (step is { } chosen)
        {
            Order(chosen, isEdit, chain, service, here, effects);
        }
    }

    /// <summary>The next step towards running all needed resources; null if they run, or if it has to wait.</summary>
    private (int Index, ResourceAction Action)? NextRepair(
        ResourceChain chain, ServiceDocument service, Surroundings here, SupervisorEffects effects)
    {
        int index = chain.Healthy;
        if (chain.IsWhole || (AwaitsProbes && !chain.Links[index].IsVetted))
        {
            return null;
        }

        if (chain.Links[index] is { Mark: ResourceMark.Started } started)
        {
            return here.Now >= started.DueAt ? (index, ResourceAction.Check) : null;
        }

        if (chain.NextStop(index, isRestart: true) is { } stop)
        {
            return stop;
        }

        bool isDue = here.Now >= _startAt || _failures.IsTrying;
        return isDue && MayStart(chain, service, here, effects) ? (index, ResourceAction.Start) : null;
    }

    /// <summary>What runs is checked while the rest waits, unless a start is imminent.</summary>
    private (int Index, ResourceAction Action)? NextCheck(ResourceChain chain, ServiceDocument service, Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.SuspendCareForProbes)
            && chain.Links.Any(link => link.Mark == ResourceMark.Stopped))
        {
            return null;
        }

        int index = RunningFrom(chain, _nextCheck);
        _nextCheck = index < 0 ? 0 : _nextCheck;
        bool isDue = _nextCheck > 0 || here.Now >= _actedAt + CheckPause(service);
        bool isStartImminent = Conditions.IsClearing || (Inquiry.IsOpen && !chain.IsWhole);
        return index >= 0 && isDue && !isStartImminent && !MayBeFrozen(here) ? (index, ResourceAction.Check) : null;
    }

    private bool MayBeFrozen(Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.CheckFrozenDisk))
        {
            return false;
        }

        return here.WithoutLease is not null && DrbdResources.MayFreeze(_resources);
    }

    private static int RunningFrom(ResourceChain chain, int first) => Enumerable.Range(0, chain.Count).Skip(first).FirstOrDefault(
        index => chain.Links[index] is { Mark: ResourceMark.Running, Role: not ResourceRole.Removed }, -1);

    private TimeSpan CheckPause(ServiceDocument service)
    {
        TimeSpan pause = TimeSpan.FromMilliseconds(service.Definition.Spec.CheckEveryMs ?? 0);
        return _failures.IsTrying && pause > s_longestTrial ? s_longestTrial : pause;
    }

    /// <summary>An added resource waits for every node's probe, because a node that can't answer may run it already.</summary>
    private bool MayAdd(ResourceLink link, ServiceDocument service, Surroundings here)
    {
        bool isProbed = link.IsVetted || ServicePlacement.Unprobed(here.List, service) is null;
        if (Mutants.IsOn(mutations, SupervisorMutations.StartAddedUnprobed))
        {
            isProbed = true;
        }

        return isProbed && (service.Definition.Spec.Retry != false || link.Failures <= service.Definition.Spec.Restarts);
    }

    /// <summary>Every start passes here. It asks for the looks and the checks of conditions that are still missing.</summary>
    private bool MayStart(ResourceChain chain, ServiceDocument service, Surroundings here, SupervisorEffects effects)
    {
        bool isConfirmed = _claim == ClaimState.Confirmed;
        if (Mutants.IsOn(mutations, SupervisorMutations.StartOnUnconfirmedClaim))
        {
            isConfirmed = true;
        }

        if (!isConfirmed || here.WithoutLease is not null || service.State == ServiceState.AwaitsFencing
            || ServicePlacement.CopyBeside(service, here.Host.Name) is not null)
        {
            return false;
        }

        bool hasLooked = Inquiry.IsAnswered(here);
        if (Mutants.IsOn(mutations, SupervisorMutations.RestartOnOldKnowledge))
        {
            hasLooked |= chain.HasCopy;
        }

        if (!hasLooked && !Conditions.BarsStart)
        {
            Inquiry.Ask(here);
        }

        return hasLooked && Conditions.ClearsStart(here.Now, effects);
    }

    private bool IsCutOff(ServiceSpec spec, Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.StopAtOnceWithoutQuorum))
        {
            return here.WithoutLease is not null;
        }

        return spec.NoQuorum == ServiceQuorumPolicy.Stop && here.WithoutLease?.TotalMilliseconds > spec.NoQuorumStopAfterMs;
    }

    /// <summary>Sets the times that follow from an action's result, and where the round of checks goes on.</summary>
    private void Schedule(
        ResourceChain chain, int index, ResourceOrder order, bool wasRunning, bool isEdit, ServiceDocument service,
        MonotonicTime now)
    {
        (ResourceLink link, ResourceAction action) = (chain.Links[index], order.Action);
        if (link.Mark == ResourceMark.Started)
        {
            // A program may need a moment after its start has returned. It gets the time until the next regular check.
            long limitMs = ServiceRules.WithTimeouts(order.Resource, null).StartTimeoutMs ?? 0;
            TimeSpan limit = TimeSpan.FromMilliseconds(Math.Min(limitMs, CheckPause(service).TotalMilliseconds));
            link.ConfirmBy = action == ResourceAction.Start ? now + limit : link.ConfirmBy;
            link.DueAt = action == ResourceAction.Start ? now : now + s_confirmRetry;
        }
        else if (link is { Mark: ResourceMark.Stopped, Role: ResourceRole.Added, Failures: > 0 } && isEdit)
        {
            link.DueAt = now + EditProgress.PauseOf(link);
        }

        bool isRegular = action == ResourceAction.Check && wasRunning;
        if ((isEdit && !isRegular) || order.IsLook)
        {
            return;
        }

        bool hasPassed = isRegular && (link.Mark == ResourceMark.Running || isEdit);
        _nextCheck = hasPassed && RunningFrom(chain, index + 1) >= 0 ? index + 1 : 0;
        _hasPassedChecks = hasPassed && (_hasPassedChecks || (_nextCheck == 0 && chain.IsWhole));
        _actedAt = now;
        if (link.Mark == ResourceMark.Running && isRegular && _nextCheck == 0)
        {
            _edits.Checked(_revision, now);
        }
    }
}
