namespace Cluster.Api.Contract;

/// <summary>A parameter by which an agent's metadata tells its resources apart.</summary>
/// <param name="Agent">The agent, such as <c>ocf:heartbeat:VirtualDomain</c>.</param>
/// <param name="Name">The parameter.</param>
/// <param name="Group">Two resources are the same if they agree in all parameters of one group.</param>
/// <param name="Default">Its value if it is not given. Absent if that depends on the resource's name.</param>
public sealed record UniqueParameter(string Agent, string Name, string Group, string? Default);
