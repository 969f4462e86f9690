using Cluster.Api.Contract;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <content>This node's part in a <see cref="CopyInquiry"/>, which every start follows.</content>
internal sealed partial class ServiceRunner
{
    private static readonly TimeSpan s_standbyLook = TimeSpan.FromMinutes(1);

    private MonotonicTime _lookedAt = MonotonicTime.DistantPast;

    private bool IsStartUnderWay => Conditions.IsClearing || _action is { Order.Action: ResourceAction.Start }
        || _chain?.Links.Any(link => link.Mark == ResourceMark.Started) == true;

    /// <summary>
    /// Without a question, a standby looks for what it lacks, and now and then at all of a running service: a program may have
    /// been started or uninstalled there. A service that is down is left alone, because an operator may be at work on it.
    /// </summary>
    private void ScheduleLooks(ResourceChain chain, ServiceDocument service, Surroundings here, bool probesAgain)
    {
        bool standsBy = service.State == ServiceState.Running && chain is { IsKnownStandby: true, IsProbed: true };
        _lookedAt = standsBy ? _lookedAt : here.Now;
        if (probesAgain && here is { HasRules: true, WithoutLease: null } && here.Now > _lookedAt + s_standbyLook
            && ServicePlacement.Allows(service, here.Host.Name))
        {
            _lookedAt = here.Now;
            chain.LookAgain();
        }

        bool mayLook = service.Node != here.Host.Name || Inquiry.IsOpen;
        foreach (ResourceLink link in chain.Links)
        {
            link.IsStale = mayLook && (link.IsStale || (probesAgain && link.IsUnfit));
        }
    }

    /// <summary>Nothing probes an unmanaged service, and a supervisor that has gone can't be asked. So it looks now.</summary>
    private void LookBeforeLeaving(ServiceDocument service, Surroundings here)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.LeaveWithoutLook))
        {
            return;
        }

        if (_lastLook == LastLook.NotBegun && here is { IsLeaving: true, HasRules: true }
            && service.Definition.Unmanaged == true && service.Node != here.Host.Name)
        {
            _lastLook = LastLook.UnderWay;
            _chain?.LookAgain();
        }
    }

    /// <summary>A node that has nothing to report until its probes end must not be taken for silent by the holder.</summary>
    private void ReportLooking(ServiceDocument service, Surroundings here, SupervisorEffects effects)
    {
        if (Mutants.IsOn(mutations, SupervisorMutations.ProbeSilently))
        {
            return;
        }

        // The holder knows of the supervisors in the group. That of a drained node needs a report, which vouches for nothing.
        ServiceReportDocument? last = ServicePlacement.ReportOf(service, here.Host.Name);
        if (service.Node is null || service.Node == here.Host.Name || (last is not { Current: true } && here.Host.TakesServices))
        {
            return;
        }

        var blank = new ServiceCondition { Phase = ServicePhase.Stopped, Revision = 0 };
        ServiceCondition known = last is { Current: true }
            ? last.Condition
            : (last?.Condition ?? blank) with { Phase = blank.Phase, Revision = blank.Revision, Spared = null };
        ServiceCondition condition = Inquiry.AddTo(known, keeps: false, here);
        if (here.HasRules && condition.Looking is not null && condition.Looking != last?.Condition.Looking)
        {
            Send(condition, keeps: false, fences: false, service, here, effects);
        }
    }
}
