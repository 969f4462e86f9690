using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Supervision;

/// <summary>What makes the conditions of a service well-formed, and which checks follow from a service.</summary>
public static class ConditionRules
{
    public const int MaxCount = 100;

    private const int MaxListed = 8;

    /// <summary>Each fault begins with the number of its condition.</summary>
    internal static IEnumerable<string> Faults(IReadOnlyList<ConditionSpec> conditions) =>
        conditions.Count > MaxListed || conditions.Any(each => each is null)
            ? [$"must list at most {MaxListed} conditions, none of them empty"]
            : conditions.Select((each, at) => FaultOf(each) is { } fault ? $"number {at + 1}: {fault}" : null).OfType<string>();

    internal static ConditionSpec Normalized(ConditionSpec condition) => condition with
    {
        Name = condition.Name ?? ServiceRules.AsName(
            condition.Check?[0].Split('/')[^1] ?? condition.Unit?.Split('.')[0] ?? condition.Link ?? "ping"),
        EveryMs = condition.EveryMs ?? 2000,
        TimeoutMs = condition.TimeoutMs ?? 5000,
        Fall = condition.Fall ?? 3,
        Rise = condition.Rise ?? 2,
    };

    /// <summary>Its conditions, and the carrier of each address.</summary>
    internal static IEnumerable<ConditionOrder> OrdersOf(ServiceDocument service)
    {
        ServiceSpec spec = service.Definition.Spec;
        foreach (ConditionSpec condition in ConditionsOf(spec))
        {
            yield return new ConditionOrder(service.Name, condition, null);
        }

        foreach (ResourceSpec resource in spec.Resources!)
        {
            if (spec.FollowCarrier != false && resource.Parameters is { } parameters
                && SharedResources.AddressOf(resource) is { } address
                && string.IsNullOrEmpty(parameters.GetValueOrDefault("network_namespace")))
            {
                var carrier = new ConditionSpec
                {
                    Name = $"{resource.Name}-carrier",
                    Link = parameters.GetValueOrDefault("nic") is { Length: > 0 } nic ? nic.Split(':')[0] : null,
                    EveryMs = 400,
                    Fall = 2,
                    Rise = 4,
                };
                yield return new ConditionOrder(service.Name, carrier, address.Split('/')[0]);
            }
        }
    }

    /// <summary>The command that explains an unmet condition which a resource has brought with it; null if none.</summary>
    public static string? CheckOf(ServiceSpec spec, ServiceCondition report) =>
        spec.Resources?.Select(DrbdResources.ConditionOf).OfType<ConditionSpec>()
            .FirstOrDefault(each => report.Unmet?.Split(", ").Contains(each.Name) == true) is { Check: [_, ..] check }
            ? string.Join(' ', check.Skip(1))
            : null;

    /// <summary>All that must be met before a start.</summary>
    internal static ConditionSpec[] ConditionsOf(ServiceSpec spec) =>
        [.. spec.Conditions ?? [], .. spec.Resources!.Select(DrbdResources.ConditionOf).OfType<ConditionSpec>()];

    /// <summary>Equal for two orders that ask the same in the same way.</summary>
    internal static string Identity(ConditionOrder order) =>
        $"{order.Service} {order.Address} {JsonSerializer.Serialize(order.Condition, ApiJson.Default.ConditionSpec)}";

    private static string? FaultOf(ConditionSpec condition)
    {
        object?[] kinds = [condition.Check, condition.Unit, condition.Link, condition.Ping];
        return condition switch
        {
            _ when kinds.Count(kind => kind is not null) != 1 => "give one of 'check', 'unit', 'link' and 'ping'",
            { Name: { } name } when !ServiceNames.IsName(name) => $"'name' must have {ServiceNames.Rule}",
            { Check: { } words } when !ServiceRules.IsCommand(words) => "'check' must be an absolute path and its arguments",
            { Unit: { } unit } when !ServiceRules.IsUnit(unit) => "'unit' must name one systemd unit, such as haproxy.service",
            { Link: { } link } when link.Length > 15 || !ServiceRules.IsFileName(link) =>
                "'link' must name a network interface, such as eth1",
            { Ping: { } hosts } when hosts.Count is 0 or > MaxListed || !hosts.All(IsHost) =>
                $"'ping' must list 1 to {MaxListed} addresses or host names",
            { EveryMs: < 100 or > ServiceRules.MaxMs } => "'every' must be from 100ms to 24h",
            { TimeoutMs: < 100 or > 60_000 } => "'timeout' must be from 100ms to 1m",
            { Fall: < 1 or > MaxCount } or { Rise: < 1 or > MaxCount } => $"'fall' and 'rise' must be from 1 to {MaxCount}",
            _ => null,
        };
    }

    private static bool IsHost(string host) => Uri.CheckHostName(host) != UriHostNameType.Unknown;
}
