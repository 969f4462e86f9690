namespace Cluster.Membership;

/// <summary>The names of services, and of the groups that they use.</summary>
public static class ServiceNames
{
    /// <summary>For messages.</summary>
    public const string Rule = "1 to 48 characters of a-z A-Z 0-9 _ -, beginning with a letter or digit";

    /// <summary>For messages while the cluster's feature level is too low.</summary>
    public const string NeedsLevel = "services need feature level 12, and 'clusterctl status' shows what that waits for";

    /// <summary>The kind of the group whose only member holds a service.</summary>
    public const string HolderKind = "service";

    /// <summary>The group that each running supervisor joins. It holds nothing, and no lock space can have its name.</summary>
    public const string SupervisorGroup = "services:supervisors";

    /// <summary>The kind of that group.</summary>
    public const string SupervisorKind = "service-supervisor";

    /// <summary>How many services a cluster can have.</summary>
    public const int MaxServices = 100;

    // No client can join a group whose name begins like this.
    internal const string GroupPrefix = "service:";

    /// <summary>Whether a service, or one of its resources, may have this name.</summary>
    public static bool IsName(string name) =>
        name.Length is > 0 and <= 48
        && char.IsAsciiLetterOrDigit(name[0])
        && name.All(each => char.IsAsciiLetterOrDigit(each) || each is '_' or '-');

    /// <summary>The group whose member holds a service.</summary>
    public static string GroupOf(string service) => GroupPrefix + service;

    /// <summary>Whether a group of this name belongs to the services, and so is no lock space.</summary>
    public static bool IsOwnGroup(string group) =>
        group == SupervisorGroup || group.StartsWith(GroupPrefix, StringComparison.Ordinal);
}
