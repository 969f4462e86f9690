using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <content>An operator's work on a running service: leaving it unmanaged, restarting it, and changing its resources.</content>
internal sealed partial class ServiceRunner
{
    // What the chain was made for.
    private IReadOnlyList<ResourceSpec> _resources = [];
    private IReadOnlyList<ResourceSpec> _removed = [];
    private ulong _restarted;

    /// <summary>
    /// A machine that goes down stops even what an operator works on, in order. So does any supervisor that stops for good
    /// while the cluster could not remember the copy, because its node would otherwise have to be fenced.
    /// </summary>
    private bool MustStopAll(Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.StopUnmanagedOnExit))
        {
            return here.IsLeaving;
        }

        return here.Departure == Departure.Machine || (here.IsLeaving && !here.HasRules);
    }

    private bool IsLeftAlone(ServiceDocument service, Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.ActWhileUnmanaged))
        {
            return false;
        }

        return service.Definition.Unmanaged == true && !MustStopAll(here);
    }

    private bool OwesRestart(ServiceDocument service) => service.Definition.Restart > _restarted;

    /// <summary>Lets the action under way end, forgets all about the resources, and then tells the operator.</summary>
    private void StandBack(ServiceDocument service, Surroundings here, SupervisorEffects effects)
    {
        if (IsActing)
        {
            return;
        }

        if (_chain is not null)
        {
            effects.Notes.Add($"{service.Name}: is unmanaged");
        }

        _action = null;
        _result = null;
        _chain = null;
        _loggedPhase = null;
        (_asksForFence, _hasPassedChecks) = (false, false);
        IsSparing = false;
        Inquiry.Withdraw();
        if (ServicePlacement.ReportOf(service, here.Host.Name)?.Condition is not { } last)
        {
            return;
        }

        if (here.IsLeaving)
        {
            // A node can't leave the cluster with a claim. This report outlasts the leave, and bars every start in its place.
            ServiceCondition spared = last with { Phase = ServicePhase.Found, Unmanaged = null, Spared = true };
            Send(spared, keeps: false, fences: false, service, here, effects);
        }
        else if (last.Unmanaged != true || last.Revision != service.Definition.Revision)
        {
            // Any phase but blocked withdraws a fence that is held back.
            ServicePhase phase = last.Phase == ServicePhase.Blocked ? ServicePhase.Stopping : last.Phase;
            ServiceCondition condition = last with { Phase = phase, Revision = service.Definition.Revision, Unmanaged = true };
            Send(condition, keeps: true, fences: false, service, here, effects);
        }
    }

    private ResourceChain NextChain(ServiceDocument service, ServiceCondition? reported, string node)
    {
        bool holds = service.Node == node;
        ServiceDefinition definition = service.Definition;
        (IReadOnlyList<ResourceSpec> former, IReadOnlyList<ResourceSpec> formerRemoved) = (_resources, _removed);
        (_resources, _removed) = (definition.Spec.Resources!, holds ? ServiceEdits.Unstopped(service) : []);
        if (Mutants.IsOn(mutations, SupervisorMutations.KeepRemoved))
        {
            _removed = [];
        }

        _stopTimer.Reset();
        if (_claim == ClaimState.Confirmed && _chain is { IsProbed: true } chain && ServiceEdits.KeepsOrder(former, _resources)
            && !ServiceEdits.Without(former, [.. _resources, .. _removed]).Any())
        {
            return chain.Edited(ServiceEdits.Origins([.. former, .. formerRemoved], [.. _resources, .. _removed]));
        }

        // What an operator has stopped by hand has not failed. Nothing is known of resources that were changed by force.
        ServicePhase phase = reported?.Unmanaged == true ? ServicePhase.Stopping
            : reported is null || reported.Revision != definition.Revision ? ServicePhase.Starting
            : reported is { Phase: not ServicePhase.Running, Problem: { } problem } && ServiceFailures.IsOfStop(problem)
                ? ServicePhase.Blocked
            : reported.Phase;
        (_origin, _stopAt) = (CopyOrigin.Found, MonotonicTime.DistantPast);
        bool wasOnlyBroken = !holds && (_chain?.IsOnlyBroken ?? reported is { Phase: ServicePhase.Stopped, Unusable: not null });
        return new ResourceChain(_resources.Count + _removed.Count, holds ? phase : null, mutations)
        {
            WasOnlyBroken = wasOnlyBroken,
            HadCopy = !wasOnlyBroken
                && ServicePlacement.ReportOf(service, node) is { Current: true, Condition.Phase: not ServicePhase.Stopped },
        };
    }

    /// <summary>Notes when a restart has stopped everything, and when a new revision no longer waits for other nodes.</summary>
    private void FollowOrders(ResourceChain chain, ServiceDocument service, Surroundings here)
    {
        bool holds = service.Node == here.Host.Name;
        ulong? done = !holds || IsIdle
            ? service.Definition.Restart
            : ServicePlacement.ReportOf(service, here.Host.Name)?.Condition.Restarted;
        _restarted = Math.Min(Math.Max(_restarted, done ?? 0), service.Definition.Restart ?? 0);
        List<ResourceLink> needed = [.. chain.Links.Where(link => link.Role == ResourceRole.Needed)];
        foreach (ResourceLink link in chain.Links)
        {
            bool isFree = !AwaitsProbes && link.Role == ResourceRole.Needed;
            link.IsVetted = holds && (link.IsVetted || isFree || link.Mark is ResourceMark.Started or ResourceMark.Running);
        }

        // A node that can't answer may run a copy, but waiting for it protects only what does not run here already.
        if (holds && AwaitsProbes && chain.IsProbed
            && (needed.TrueForAll(link => link.IsVetted) || ServicePlacement.IsAlone(here.List, service, here.Host.Name)))
        {
            _heldRound = _revision;
        }
    }
}
