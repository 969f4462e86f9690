using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Support;

/// <content>Services, which are made by the commands that supervisors and operators send.</content>
internal sealed partial class FakeCluster
{
    public Action? OnReadServices { get; set; }

    public Task<ServiceList> ReadServicesAsync(CancellationToken cancellation)
    {
        OnReadServices?.Invoke();
        return Task.FromResult(ReadServices());
    }

    /// <summary>Supervisors join on these nodes, and have nothing against any service.</summary>
    public void Supervise(params string[] names)
    {
        OnInspect = (_, _) => """{"errors":[],"warnings":[],"resources":[],"running":[],"undecided":[]}""";
        foreach (NodeDocument node in Nodes.FindAll(each => Array.IndexOf(names, each.Name) >= 0))
        {
            var join = new GroupJoin
            {
                Group = ServiceNames.SupervisorGroup,
                Node = node.Id,
                Incarnation = node.Incarnation,
                RequiredEvidence = Membership.Protocol.Evidence.ConfirmedByHuman,
            };
            Arrange(new Command { GroupJoin = join });
        }
    }

    /// <summary>The service <c>web</c>, a floating address, runs on n1. n2 could take it over.</summary>
    public void RunWebService(ResourceSpec? resource = null)
    {
        Supervise("n1", "n2");
        Dictionary<string, string> parameters = new() { ["ip"] = "192.0.2.10" };
        resource ??= new ResourceSpec { Agent = "IPaddr2", Parameters = parameters };
        ServiceSpec spec = ServiceRules.Normalized(new ServiceSpec { Resources = [ServiceRules.WithTimeouts(resource, null)] });
        Arrange(ServiceCommands.Define(ReadServices(), "web", spec, "ada", isForced: false)!);
        ReportWebService("n2", ServicePhase.Stopped);
        ReportWebService("n1", ServicePhase.Running);
    }

    /// <summary>In any phase but stopped, the node holds the service. A problem counts as one restart.</summary>
    public void ReportWebService(string name, ServicePhase phase, string? problem = null)
    {
        NodeDocument node = Nodes.Single(each => each.Name == name);
        ServiceDocument web = ReadServices().Services[0];
        bool holds = phase != ServicePhase.Stopped;
        Arrange(ServiceCommands.Report(web.Name, node.Id, new ServiceReportRequest
        {
            Incarnation = node.Incarnation,
            BasedOn = ServicePlacement.ReportOf(web, name)?.Version ?? 0,
            ServiceVersion = web.Version,
            Holds = holds,
            Condition = new()
            {
                Phase = phase,
                Revision = web.Definition.Revision,
                HeldRound = holds ? web.Definition.Round : 0,
                Restarts = problem is null ? 0 : 1,
                Problem = problem,
                Unmanaged = holds ? web.Definition.Unmanaged : null,
                Cleared = FeatureLevel >= FeatureLevels.Rules ? web.Definition.Revision : null,
            },
        }));
    }

    private void Arrange(Command command)
    {
        if (Apply(command) is { Accepted: false } outcome)
        {
            throw new InvalidOperationException(outcome.Detail);
        }
    }

    private ServiceList ReadServices()
    {
        lock (_gate)
        {
            return ServiceProjection.Of(RestoreState(_version), Self);
        }
    }
}
