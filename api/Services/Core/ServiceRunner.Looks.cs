using Cluster.Api.Contract;

namespace Cluster.Api.Planning.Supervision;

/// <content>This node's part in a <see cref="CopyInquiry"/>, which every start follows.</content>
internal sealed partial class ServiceRunner
{
    private bool IsStartUnderWay => Conditions.IsClearing || _action is { Order.Action: ResourceAction.Start }
        || _chain?.Links.Any(link => link.Mark == ResourceMark.Started) == true;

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
