using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>What the shell is to do after <see cref="Supervisor.Advance"/>.</summary>
public sealed class SupervisorEffects
{
    /// <summary>Each is answered by <see cref="Supervisor.Finished"/>.</summary>
    public List<ResourceOrder> Orders { get; } = [];

    /// <summary>Each is answered by <see cref="Supervisor.Checked"/>.</summary>
    public List<ConditionOrder> Conditions { get; } = [];

    /// <summary>Each is answered by <see cref="Supervisor.Reported"/>.</summary>
    public List<(string Service, ServiceReportRequest Request)> Reports { get; } = [];

    /// <summary>Lines for the log.</summary>
    public List<string> Notes { get; } = [];
}
