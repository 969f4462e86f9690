using System.Text.Json;

namespace Cluster.Fencing.Redfish.Model;

/// <summary>The action Reset of a resource (DSP0268, Resource.ResetType).</summary>
/// <param name="Target">Where it is posted to.</param>
/// <param name="Allowed">The values of ResetType that the service takes, in its spelling; null when it does not say here.</param>
/// <param name="Info">Where else it says so (<c>@Redfish.ActionInfo</c>); empty when nowhere.</param>
internal sealed record ResetAction(string Target, IReadOnlyList<string>? Allowed, string Info)
{
    // Never #Manager.Reset: that restarts the BMC and leaves the machine on.
    private static readonly string[] s_names = ["#ComputerSystem.Reset", "#Chassis.Reset"];

    public static ResetAction? From(string path, JsonElement body)
    {
        var actions = Fields.Of(body, "Actions");
        foreach (var name in s_names)
        {
            if (Fields.Of(actions, name) is { } action)
            {
                var target = Fields.Text(action, "target");
                return new ResetAction(
                    target.Length > 0 ? target : $"{path.TrimEnd('/')}/Actions/{name[1..]}",
                    Fields.Texts(action, "ResetType@Redfish.AllowableValues"),
                    Fields.Text(action, "@Redfish.ActionInfo"));
            }
        }

        return null;
    }

    /// <summary>The values that a resource ActionInfo allows; null when it does not say.</summary>
    public static IReadOnlyList<string>? AllowedBy(JsonElement info) =>
        Fields.Each(info, "Parameters")
            .Where(parameter => Fields.Text(parameter, "Name").Equals("ResetType", StringComparison.OrdinalIgnoreCase))
            .Select(parameter => Fields.Texts(parameter, "AllowableValues"))
            .FirstOrDefault();

    /// <summary>The value for a wanted state in the service's spelling; null when it takes none that would do.</summary>
    public string? ValueFor(PowerState wanted)
    {
        // Off at once. A shutdown that asks the operating system is no fence: it may hang, or write on while it shuts down.
        string[] values = wanted == PowerState.Off ? ["ForceOff"] : ["On", "ForceOn"];
        return Allowed is null or { Count: 0 }
            ? values[0]
            : values.Select(value => Allowed.FirstOrDefault(allowed => allowed.Equals(value, StringComparison.OrdinalIgnoreCase)))
                .FirstOrDefault(value => value is not null);
    }
}
