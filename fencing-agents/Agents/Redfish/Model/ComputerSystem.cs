using System.Text.Json;

namespace Cluster.Fencing.Redfish.Model;

/// <summary>What can be switched: a ComputerSystem, or a Chassis that a device names by its path (DSP0268).</summary>
/// <param name="Path">Where it is at the service.</param>
/// <param name="Id">What the service calls it.</param>
/// <param name="Power">Its power state.</param>
/// <param name="Identity">What it says it is.</param>
/// <param name="Reset">How it is switched; null when it offers no way.</param>
internal sealed record ComputerSystem(string Path, string Id, SystemPower Power, SystemIdentity Identity, ResetAction? Reset)
{
    public static ComputerSystem From(string path, JsonElement body)
    {
        var id = Fields.Text(body, "Id");
        var dell = Fields.Text(body, "Manufacturer").StartsWith("Dell", StringComparison.OrdinalIgnoreCase);
        return new ComputerSystem(
            path,
            id.Length > 0 ? id : LastSegment(path),
            PowerOf(body),
            new SystemIdentity(Fields.Text(body, "UUID"), Fields.Text(body, "SerialNumber"), Fields.Text(body, "HostName"))
            {
                ServiceTag = dell ? Fields.Text(body, "SKU") : "",
            },
            ResetAction.From(path, body));
    }

    /// <summary>The power state of a resource. Whatever is no known word is no evidence.</summary>
    public static SystemPower PowerOf(JsonElement body)
    {
        var word = Fields.Text(body, "PowerState");
        return Enum.GetValues<SystemPower>().FirstOrDefault(power => word.Equals(power.ToString(), StringComparison.OrdinalIgnoreCase));
    }

    public static string LastSegment(string path) => Uri.UnescapeDataString(path.Split('?')[0].TrimEnd('/').Split('/')[^1]);

    /// <summary>What it is to the rest of the cluster. Whoever is about to go off, or was stopped in its tracks, is still on.</summary>
    public static PowerState Seen(SystemPower power) => power switch
    {
        SystemPower.Off => PowerState.Off,
        SystemPower.Unknown => PowerState.Unknown,
        _ => PowerState.On,
    };
}
