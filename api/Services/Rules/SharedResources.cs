using System.Net;
using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>
/// Finds a resource that is in two services, as after a rename or a copy. Each service would run it on a node of its own.
/// Agents' metadata is not enough: Filesystem, pgsql and LVM-activate mark no parameter as unique.
/// </summary>
public static class SharedResources
{
    private static readonly string[] s_identities = ["ip", "ipv6addr", "device", "vgname", "pgdata", "datadir", "xmfile"];
    private static readonly string[] s_sharedFileSystems = ["nfs", "nfs4", "cifs", "smbfs", "ceph", "glusterfs", "gfs2", "ocfs2"];

    // How mount(8) takes a disk's UUID or label.
    private static readonly (string Prefix, string Kind)[] s_tags =
        [("-U", "uuid"), ("--uuid", "uuid"), ("UUID=", "uuid"), ("-L", "label"), ("--label", "label"), ("LABEL=", "label")];

    /// <summary>One text for each resource of <paramref name="spec"/> that the other service has too.</summary>
    /// <remarks>Both services must be normalized.</remarks>
    public static IEnumerable<(int Resource, string Problem)> Between(
        ServiceSpec spec, string otherName, ServiceSpec other, IReadOnlyList<UniqueParameter>? unique = null)
    {
        foreach ((int at, ResourceSpec resource) in spec.Resources!.Index())
        {
            if (other.Resources!.Select(each => Likeness(resource, each, unique ?? [])).OfType<string>().FirstOrDefault()
                is { } what)
            {
                yield return (at, $"{resource.Name} has the same {what} as a resource of service {otherName}, so it could run "
                    + $"twice; change it, or remove {otherName} first");
            }
        }
    }

    /// <summary>Whether two values are equal, apart from the spelling of a path, a disk's name or an IPv6 address.</summary>
    internal static bool IsSame(string one, string? other) => other is not null && Plain(one) == Plain(other);

    /// <summary>One spelling for all that mean the same.</summary>
    internal static string Plain(string value)
    {
        if (value.StartsWith('/'))
        {
            return value.Split('/').Where(part => part is not ("" or ".")).ToArray() switch
            {
                ["dev", var group and not ("mapper" or "shm"), var volume] => MapperName(group, volume),
                var parts => "/" + string.Join('/', parts),
            };
        }

        if (Array.Find(s_tags, tag => value.StartsWith(tag.Prefix, StringComparison.Ordinal)) is ({ } prefix, var kind))
        {
            return $"/dev/disk/by-{kind}/{value[prefix.Length..].Trim('=', ' ', '"')}";
        }

        return value.Contains(':', StringComparison.Ordinal) && value[0] != '['
            && IPAddress.TryParse(value, out IPAddress? address)
            ? address.ToString()
            : value;
    }

    /// <summary>The device mapper's name for a volume of LVM.</summary>
    internal static string MapperName(string group, string volume) =>
        $"/dev/mapper/{group.Replace("-", "--", StringComparison.Ordinal)}-{volume.Replace("-", "--", StringComparison.Ordinal)}";

    internal static string? AddressOf(ResourceSpec resource) =>
        ServiceRules.SplitAgent(resource.Agent ?? "")?.Type is "IPaddr" or "IPaddr2" or "IPv6addr"
            ? Value(resource, "ip") ?? Value(resource, "ipv6addr")
            : null;

    private static string? Likeness(ResourceSpec one, ResourceSpec other, IReadOnlyList<UniqueParameter> unique)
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

        if (one.Agent != other.Agent)
        {
            return AddressOf(one) is { } address && IsSame(address.Split('/')[0], AddressOf(other)?.Split('/')[0])
                ? "address"
                : null;
        }

        if (s_sharedFileSystems.Contains(Value(one, "fstype")))
        {
            return null;
        }

        // An agent without such a parameter may tell its instances apart by their names.
        string? identity = s_identities.Where(key => key != "device" || Value(one, "fstype") is not null)
            .FirstOrDefault(key => Value(one, key) is { } value && IsSame(value, Value(other, key)));
        bool isOtherVolume = Value(one, "lvname") is { } volume && Value(other, "lvname") is { } another && volume != another;
        return identity is not null && !isOtherVolume ? $"'{identity}'"
            : isAlike && one.Name == other.Name ? "name and parameters"
            : UniqueMarks.Likeness(one, other, isAlike, unique);
    }

    private static string FullName(string unit) => unit.EndsWith(".service", StringComparison.Ordinal) ? unit : $"{unit}.service";

    private static string? Value(ResourceSpec resource, string key) => resource.Parameters?.GetValueOrDefault(key);

    private static IEnumerable<string> Parameters(ResourceSpec resource) =>
        (resource.Parameters?.Select(each => $"{each.Key}={each.Value}") ?? []).Order(StringComparer.Ordinal);
}
