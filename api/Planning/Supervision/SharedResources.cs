using Cluster.Api.Contract;

namespace Cluster.Api.Planning.Supervision;

/// <summary>
/// Finds a resource that is in two services, as after a rename or a copy. Each service would run it on a node of its own.
/// Agents' metadata does not help: Filesystem, pgsql and LVM-activate mark no parameter as unique.
/// </summary>
public static class SharedResources
{
    private static readonly string[] s_identities = ["ip", "ipv6addr", "device", "vgname", "pgdata", "datadir"];
    private static readonly string[] s_sharedFileSystems = ["nfs", "nfs4", "cifs", "smbfs", "ceph", "glusterfs", "gfs2", "ocfs2"];

    /// <summary>One text for each resource of <paramref name="spec"/> that the other service has too.</summary>
    /// <remarks>Both services must be normalized.</remarks>
    public static IEnumerable<(int Resource, string Problem)> Between(ServiceSpec spec, string otherName, ServiceSpec other)
    {
        foreach ((int at, ResourceSpec resource) in spec.Resources!.Index())
        {
            if (other.Resources!.Select(each => Likeness(resource, each)).FirstOrDefault(text => text is not null) is { } what)
            {
                yield return (at, $"{resource.Name} has the same {what} as a resource of service {otherName}, so it could run "
                    + $"twice; change it, or remove {otherName} first");
            }
        }
    }

    private static string? Likeness(ResourceSpec one, ResourceSpec other)
    {
        if (one.Unit is { } unit)
        {
            return other.Unit is { } second && FullName(unit) == FullName(second) ? "unit" : null;
        }

        bool isAlike = Parameters(one).SequenceEqual(Parameters(other));
        if (one.Start is { } start)
        {
            return isAlike && start.SequenceEqual(other.Start ?? []) ? "command" : null;
        }

        if (one.Agent != other.Agent || s_sharedFileSystems.Contains(Value(one, "fstype")))
        {
            return null;
        }

        // An agent without such a parameter may tell its instances apart by their names.
        string? identity = s_identities.Where(key => key != "device" || Value(one, "fstype") is not null)
            .FirstOrDefault(key => Value(one, key) is { } value && value == Value(other, key));
        bool isOtherVolume = Value(one, "lvname") is { } volume && Value(other, "lvname") is { } another && volume != another;
        return identity is not null && !isOtherVolume ? $"'{identity}'"
            : isAlike && one.Name == other.Name ? "name and parameters"
            : null;
    }

    private static string FullName(string unit) => unit.EndsWith(".service", StringComparison.Ordinal) ? unit : $"{unit}.service";

    private static string? Value(ResourceSpec resource, string key) => resource.Parameters?.GetValueOrDefault(key);

    private static IEnumerable<string> Parameters(ResourceSpec resource) =>
        (resource.Parameters?.Select(each => $"{each.Key}={each.Value}") ?? []).Order(StringComparer.Ordinal);
}
