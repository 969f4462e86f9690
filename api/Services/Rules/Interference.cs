using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>
/// Finds two services of which one would disturb the other when it starts or stops, although they share no resource. No message
/// repeats a parameter's value.
/// </summary>
public static class Interference
{
    /// <summary>One text for each such pair of resources. Both services must be normalized.</summary>
    public static IEnumerable<string> Between(string name, ServiceSpec spec, string otherName, ServiceSpec other) =>
        OfResources(name, spec, otherName, other).Union(OfResources(otherName, other, name, spec));

    /// <summary>One text for each unit of another service that systemd ties to a unit of this one.</summary>
    public static IEnumerable<string> OfUnits(string name, IReadOnlyList<string> tied, string otherName, ServiceSpec other) =>
        from resource in other.Resources!
        where resource.Unit is { } unit && (tied.Contains(unit) || tied.Contains($"{unit}.service"))
        select $"systemd starts or stops {resource.Unit} of service {otherName} together with a unit of service {name}; "
            + "remove that dependency, or put both into one service";

    /// <summary>What the resources of one service would do to those of another.</summary>
    private static IEnumerable<string> OfResources(string name, ServiceSpec spec, string otherName, ServiceSpec other)
    {
        bool mayMeet = spec.Nodes is null || other.Nodes is null || spec.Nodes.Intersect(other.Nodes).Any();
        string both = string.Join(" and ", new[] { name, otherName }.Order(StringComparer.Ordinal));
        foreach (ResourceSpec owner in spec.Resources!)
        {
            string? folder = FolderOf(owner);
            string? volumes = VolumesOf(owner);
            foreach (ResourceSpec user in folder is null && volumes is null ? [] : other.Resources!)
            {
                // Every node looks for copies of every service, also outside its 'nodes'.
                if (folder is not null && folder == FolderOf(user))
                {
                    yield return $"the services {both} have the same 'directory', so each could take the other's file system "
                        + "for its own; give each its own";
                }
                else if (folder is not null && mayMeet && KeyWithin(folder, user) is { } key)
                {
                    yield return $"{user.Name} of service {otherName} has its '{key}' on the file system of service {name}, "
                        + "whose stop would take that away; move it, or put both into one service";
                }
                else if (volumes is not null && Overlap(volumes, VolumesOf(user) ?? DeviceOf(user)))
                {
                    yield return $"the services {both} use one volume group, which a start or stop of either would take from "
                        + "the other; give each its own, or put both into one service";
                }
            }
        }
    }

    private static string? FolderOf(ResourceSpec resource) =>
        TypeOf(resource) == "Filesystem" && Value(resource, "directory") is ['/', ..] folder
            ? SharedResources.Plain(folder)
            : null;

    private static string? DeviceOf(ResourceSpec resource) =>
        Value(resource, "device") is { } device ? SharedResources.Plain(device) : null;

    private static string? KeyWithin(string folder, ResourceSpec resource) =>
        (resource.Parameters ?? new Dictionary<string, string>())
            .Select(each => (each.Key, Path: (string?)each.Value))
            .Concat<(string Key, string? Path)>(
                [("start", resource.Start?[0]), ("stop", resource.Stop?[0]), ("check", resource.Check?[0])])
            .Where(each => each.Path is ['/', ..]
                && $"{SharedResources.Plain(each.Path)}/".StartsWith($"{folder}/", StringComparison.Ordinal))
            .Select(each => each.Key)
            .FirstOrDefault();

    /// <summary>The device of the volume that it activates, or the beginning that all volumes of its group share.</summary>
    private static string? VolumesOf(ResourceSpec resource)
    {
        string? group = TypeOf(resource) switch
        {
            "LVM-activate" => Value(resource, "vgname"),
            "LVM" => Value(resource, "volgrpname"),
            _ => null,
        };

        // In these modes one node owns the whole group, whichever volume it activates.
        bool isWhole = Value(resource, "vg_access_mode") is "system_id" or "tagging";
        return group is null ? null : SharedResources.MapperName(group, isWhole ? "" : Value(resource, "lvname") ?? "");
    }

    // A doubled hyphen is part of a group's name.
    private static bool Overlap(string volumes, string? device) => device is not null
        && device.StartsWith(volumes, StringComparison.Ordinal)
        && (device == volumes || (volumes[^1] == '-' && device[volumes.Length] != '-'));

    private static string? TypeOf(ResourceSpec resource) => ServiceRules.SplitAgent(resource.Agent ?? "")?.Type;

    private static string? Value(ResourceSpec resource, string key) => resource.Parameters?.GetValueOrDefault(key);
}
