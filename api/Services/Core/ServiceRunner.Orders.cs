using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Planning.Supervision;

/// <content>An operator's work on a running service: leaving it unmanaged, restarting it, and changing its resources.</content>
internal sealed partial class ServiceRunner
{
    // What the chain was made for.
    private ServiceSpec? _spec;
    private ulong _restarted;

    /// <summary>A node that goes down stops even an unmanaged service, because it would otherwise have to be fenced.</summary>
    private bool IsLeftAlone(ServiceDocument service, Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.ActWhileUnmanaged))
        {
            return false;
        }

        return service.Definition.Unmanaged == true && !here.IsLeaving;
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
        if (ServicePlacement.ReportOf(service, here.Host.Name)?.Condition is { } last
            && (last.Unmanaged != true || last.Revision != service.Definition.Revision))
        {
            // Any phase but blocked withdraws a fence that is held back.
            ServicePhase phase = last.Phase == ServicePhase.Blocked ? ServicePhase.Stopping : last.Phase;
            ServiceCondition condition = last with { Phase = phase, Revision = service.Definition.Revision, Unmanaged = true };
            Send(condition, keeps: true, fences: false, service, here, effects);
        }
    }

    private ResourceChain NextChain(ServiceDefinition definition, ServiceCondition? reported, bool holds)
    {
        _stopTimer.Reset();
        if (_claim == ClaimState.Confirmed && _chain is { IsProbed: true } chain && _spec is { } former
            && ServiceCommands.Extends(former, definition.Spec))
        {
            return chain.Extended(ServiceCommands.Origins(former, definition.Spec));
        }

        // What an operator has stopped by hand has not failed. Nothing is known of resources that were changed by force.
        ServicePhase phase = reported?.Unmanaged == true ? ServicePhase.Stopping
            : reported is null || reported.Revision != definition.Revision ? ServicePhase.Starting
            : reported is { Phase: not ServicePhase.Running, Problem: { } problem } && ServiceFailures.IsOfStop(problem)
                ? ServicePhase.Blocked
            : reported.Phase;
        (_origin, _stopAt) = (CopyOrigin.Found, MonotonicTime.DistantPast);
        return new ResourceChain(definition.Spec.Resources!.Count, holds ? phase : null, mutations);
    }

    /// <summary>Notes when a restart has stopped everything, and when no other node can have a copy of a new revision.</summary>
    private void FollowOrders(ResourceChain chain, ServiceDocument service, Surroundings here, bool isWanted)
    {
        bool holds = service.Node == here.Host.Name;
        ulong? done = !holds || (chain.IsStopped && _action is null)
            ? service.Definition.Restart
            : ServicePlacement.ReportOf(service, here.Host.Name)?.Condition.Restarted;
        _restarted = Math.Min(Math.Max(_restarted, done ?? 0), service.Definition.Restart ?? 0);
        if (!holds || !isWanted || _heldRound >= _revision)
        {
            return;
        }

        bool isAlone = ServicePlacement.IsAlone(here.List, service, here.Host.Name);
        if (Mutants.IsOn(mutations, SupervisorMutations.StartAddedUnprobed))
        {
            isAlone = true;
        }

        _heldRound = isAlone ? _revision : _heldRound;
    }
}
