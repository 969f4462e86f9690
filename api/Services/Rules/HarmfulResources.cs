using System.Net;
using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>Finds resources that can't work, or whose stop would take from a node what it needs itself.</summary>
public static class HarmfulResources
{
    private static readonly string[] s_systemFolders = ["/", "/dev", "/etc", "/proc", "/run", "/sys", "/usr", "/var"];

    public static bool HasAddress(ServiceSpec spec) => spec.Resources!.Any(each => SharedResources.AddressOf(each) is not null);

    /// <summary>One text for each such resource of a normalized service, given the nodes' own addresses.</summary>
    public static IEnumerable<string> Of(ServiceSpec spec, IReadOnlyList<(string Node, IPAddress Address)> members) =>
        from resource in spec.Resources!
        let problem = AddressProblem(resource, members) ?? MountProblem(resource) ?? AgentProblem(resource)
        where problem is not null
        select $"{resource.Name}: {problem}";

    private static string? AddressProblem(ResourceSpec resource, IReadOnlyList<(string Node, IPAddress Address)> members)
    {
        if (SharedResources.AddressOf(resource) is not { } text)
        {
            return null;
        }

        // Only IPv6addr takes a prefix length here. The parser also takes short forms such as 10.1, which no agent does.
        text = resource.Parameters!.ContainsKey("ipv6addr") ? text.Split('/')[0] : text;
        if (!IPAddress.TryParse(text, out IPAddress? address)
            || !(text.Contains(':', StringComparison.Ordinal) || text.Split('.').Length == 4))
        {
            return "its address is malformed; write one such as 192.0.2.10, and put the prefix length into 'cidr_netmask'";
        }

        string? owner = members.Where(each => each.Address.Equals(address)).Select(each => each.Node).FirstOrDefault();
        return owner is not null && string.IsNullOrEmpty(resource.Parameters.GetValueOrDefault("network_namespace"))
            ? $"the cluster reaches {owner} at its address, and a stop would cut that node off; choose a free address"
            : null;
    }

    private static string? AgentProblem(ResourceSpec resource) =>
        PacemakerAgents.AlternativeTo(resource.Agent ?? "", name => resource.Parameters?.GetValueOrDefault(name)) is { } other
            ? $"{resource.Agent} can't work without Pacemaker; instead, {other}"
            : null;

    private static string? MountProblem(ResourceSpec resource) =>
        ServiceRules.SplitAgent(resource.Agent ?? "")?.Type == "Filesystem"
        && s_systemFolders.Any(folder => SharedResources.IsSame(folder, resource.Parameters?.GetValueOrDefault("directory")))
            ? "its 'directory' is one that the system needs, and a stop would end the processes that use it; choose another"
            : null;
}
