using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>Compares two resources of one agent by the parameters that its metadata marks as unique.</summary>
internal static class UniqueMarks
{
    /// <returns>The parameters that make them the same resource; null if there are none.</returns>
    public static string? Likeness(ResourceSpec one, ResourceSpec other, bool isAlike, IEnumerable<UniqueParameter> unique)
    {
        string agent = ServiceRules.SplitAgent(one.Agent ?? "")?.Type ?? "";
        UniqueParameter[] marks = [.. unique.Where(mark => mark.Agent == one.Agent && !MayBeShared(agent, mark.Name))];

        // Many defaults follow from other parameters, so equal ones prove something only if all else is equal too.
        bool defaultsCount = isAlike && marks.All(mark => mark.Default is not null);
        return marks.GroupBy(mark => mark.Group)
            .Where(group => group.All(Agrees) && group.Any(IsSet))
            .Select(group => string.Join(" and ", group.Select(mark => $"'{mark.Name}'")))
            .FirstOrDefault();

        bool Agrees(UniqueParameter mark) => (Given(one, mark.Name) ?? mark.Default) is { } value
            && SharedResources.IsSame(value, Given(other, mark.Name) ?? mark.Default)
            && ScopeOf(agent, mark.Name).All(name => Given(one, name) == Given(other, name));

        bool IsSet(UniqueParameter mark) =>
            (Given(one, mark.Name) ?? Given(other, mark.Name)) is not null || (defaultsCount && mark.Default is { Length: > 0 });
    }

    private static string? Given(ResourceSpec resource, string name) =>
        resource.Parameters?.GetValueOrDefault(name) is { Length: > 0 } value ? value : resource.Secrets?.GetValueOrDefault(name);

    /// <summary>Pacemaker does not enforce the marks, and resource-agents 4.12 has some on what resources often share.</summary>
    private static bool MayBeShared(string agent, string name) => (agent, name)
        is ("ethmonitor" or "ovsmonitor" or "ifspeed" or "storage-mon", _)
        or ("iSCSITarget", "incoming_username")
        or ("ipsec", "vip" or "fallbacktunnel")
        or ("mysql", "reader_attribute")
        or ("nvmet-namespace", "nqn")
        or ("oralsnr", "listener")
        or ("Pure-FTPd", "script" or "daemon_type")
        or ("rabbitmq-cluster", "set_policy")
        or ("redis", "rundir")
        or ("SAPDatabase", "DBINSTANCE" or "DBOSUSER")
        or ("Squid", "squid_port")
        or ("tomcat", "script_log" or "catalina_tmpdir" or "java_endorsed_dirs" or "logging_config" or "logging_manager");

    /// <summary>The parameters that must agree too, where a mark stands for a combination.</summary>
    private static string[] ScopeOf(string agent, string name) => (agent, name) switch
    {
        ("db2", "instance") => ["dblist", "dbpartitionnum"],
        ("dnsupdate", "hostname") => ["type", "server"],
        ("iscsi", "target") => ["portal"],
        ("nvmet-namespace", "namespace_id") => ["nqn"],
        ("oralsnr", "sid") => ["listener"],
        ("Route", "destination") => ["table", "device", "gateway", "family"],
        _ => [],
    };
}
