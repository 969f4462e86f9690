using Cluster.Api.Contract;
using Cluster.Membership;

namespace Cluster.Api.Supervision;

/// <summary>What makes a service well-formed, whichever node runs it. No message repeats a parameter's value.</summary>
public static class ServiceRules
{
    public const int MaxRestarts = 100;

    internal const long MaxMs = 24 * 3600 * 1000;
    internal const long DefaultTimeoutMs = 100_000;

    private const int MaxResources = 32;
    private const long MinMs = 100;

    /// <summary>The faults of a service, each with the key that it is about, and its resource's index or -1.</summary>
    public static IEnumerable<(int Resource, string Key, string Problem)> Faults(ServiceSpec spec)
    {
        IReadOnlyList<ResourceSpec> resources = spec.Resources ?? [];
        if (resources.Count is 0 or > MaxResources || resources.Any(each => each is null))
        {
            yield return (-1, "resources", $"must list 1 to {MaxResources} resources, in the order in which they start");
            yield break;
        }

        SortedSet<string> names = new(StringComparer.Ordinal);
        for (int at = 0; at < resources.Count; at++)
        {
            (string Key, string Problem)[] faults = [.. FaultsOf(resources[at])];
            foreach ((string key, string problem) in faults)
            {
                yield return (at, key, problem);
            }

            if (faults.Length == 0 && !names.Add(NameOf(resources[at])))
            {
                yield return (at, "name", $"'{NameOf(resources[at])}' is used twice; give each resource its own name");
            }
        }

        foreach ((string key, string problem) in PolicyFaults(spec))
        {
            yield return (-1, key, problem);
        }
    }

    /// <summary>A service without faults in the one form in which it is stored, apart from its timeouts.</summary>
    public static ServiceSpec Normalized(ServiceSpec spec) => spec with
    {
        Resources =
        [
            .. spec.Resources!.Select(resource => resource with
            {
                Name = NameOf(resource),
                Agent = SplitAgent(resource.Agent ?? "") is { } parts ? $"ocf:{parts.Provider}:{parts.Type}" : null,
                Parameters = Sorted(resource.Parameters),
                Secrets = Sorted(resource.Secrets),
            }),
        ],
        Nodes = spec.Nodes is { Count: > 0 } ? spec.Nodes : null,
        Prefer = spec.Prefer is { Count: > 0 } ? spec.Prefer : null,
        Apart = spec.Apart is { Count: > 0 } ? spec.Apart : null,
        Failback = spec.Failback ?? false,
        Restarts = spec.Restarts ?? 3,
        CheckEveryMs = spec.CheckEveryMs ?? 10_000,
        OnStopFailure = spec.OnStopFailure ?? StopFailurePolicy.Fence,
        NoQuorum = spec.NoQuorum ?? ServiceQuorumPolicy.Keep,
        NoQuorumStopAfterMs = spec.NoQuorum == ServiceQuorumPolicy.Stop ? spec.NoQuorumStopAfterMs ?? 30_000 : null,

        // Release 0.8.0 can't read a service that has one of these keys.
        Retry = spec.Retry == false ? false : null,
        FollowCarrier = spec.FollowCarrier == false ? false : null,
        Conditions = spec.Conditions is { Count: > 0 } ? spec.Conditions.Select(ConditionRules.Normalized).ToArray() : null,
        Stopped = null,
    };

    /// <summary>Fills in the timeouts that are not given. The last defaults outlast those of systemd's units.</summary>
    public static ResourceSpec WithTimeouts(ResourceSpec resource, ResourceSpec? advised) => resource with
    {
        StartTimeoutMs = resource.StartTimeoutMs ?? advised?.StartTimeoutMs ?? DefaultTimeoutMs,
        StopTimeoutMs = resource.StopTimeoutMs ?? advised?.StopTimeoutMs ?? DefaultTimeoutMs,
        CheckTimeoutMs = resource.CheckTimeoutMs ?? advised?.CheckTimeoutMs ?? 20_000,
    };

    /// <summary>The folder and file of an agent below <c>resource.d</c>; null if the text names none.</summary>
    public static (string Provider, string Type)? SplitAgent(string agent) => agent.Split(':') switch
    {
        [var type] when IsFileName(type) => ("heartbeat", type),
        ["ocf", var provider, var type] when IsFileName(provider) && IsFileName(type) => (provider, type),
        _ => null,
    };

    private static IEnumerable<(string Key, string Problem)> PolicyFaults(ServiceSpec spec)
    {
        IReadOnlyList<string> nodes = spec.Nodes ?? [];
        IReadOnlyList<string> prefer = spec.Prefer ?? [];
        if (!AreNodes(nodes) || !AreNodes(prefer))
        {
            yield return (AreNodes(nodes) ? "prefer" : "nodes", "must list names of nodes, each once");
        }
        else if (nodes.Count > 0 && prefer.Except(nodes).FirstOrDefault() is { } stranger)
        {
            yield return ("prefer", $"names {stranger}, which is not among 'nodes'");
        }

        if (spec.Apart is { } apart && (apart.Count > ServiceNames.MaxServices || apart.Distinct().Count() < apart.Count
            || apart.Any(name => name is null || !ServiceNames.IsName(name))))
        {
            yield return ("apart", "must list names of services, each once");
        }

        if (spec.Failback == true && prefer.Count == 0)
        {
            yield return ("failback", "needs 'prefer', the nodes to move back to");
        }

        foreach (string problem in ConditionRules.Faults(spec.Conditions ?? []))
        {
            yield return ("conditions", problem);
        }

        if (spec.Restarts is < 0 or > MaxRestarts)
        {
            yield return ("restarts", $"must be from 0 to {MaxRestarts}");
        }

        if (spec.NoQuorumStopAfterMs is not null && spec.NoQuorum != ServiceQuorumPolicy.Stop)
        {
            yield return ("noQuorumStopAfter", "needs 'noQuorum: stop'");
        }

        if (spec.NoQuorum == ServiceQuorumPolicy.Stop && DrbdResources.MayFreeze(spec.Resources ?? []))
        {
            yield return ("noQuorum", "must be 'keep' with DRBD, which freezes the writes of a node that is cut off");
        }

        foreach (var fault in TimeFaults(("checkEvery", spec.CheckEveryMs), ("noQuorumStopAfter", spec.NoQuorumStopAfterMs)))
        {
            yield return fault;
        }
    }

    private static List<(string Key, string Problem)> FaultsOf(ResourceSpec resource)
    {
        List<(string Key, string Problem)> faults =
        [
            .. TimeFaults(
                ("startTimeout", resource.StartTimeoutMs),
                ("stopTimeout", resource.StopTimeoutMs),
                ("checkTimeout", resource.CheckTimeoutMs)),
        ];
        bool hasCommands = (resource.Start ?? resource.Stop ?? resource.Check) is not null;
        bool[] kinds = [resource.Agent is not null, resource.Unit is not null, hasCommands];
        Require(kinds.Count(kind => kind) == 1, "agent", "give either 'agent', or 'unit', or 'start', 'stop' and 'check'");
        Require(resource.Name is null || ServiceNames.IsName(resource.Name), "name", $"must have {ServiceNames.Rule}");
        Require(
            resource.Agent is null || SplitAgent(resource.Agent) is not null,
            "agent",
            "must name an OCF agent, such as IPaddr2 or ocf:heartbeat:IPaddr2; a systemd unit goes into 'unit'");
        Require(resource.Unit is null || IsUnit(resource.Unit), "unit", "must name one systemd unit, such as nginx.service");

        // At a poweroff systemd would hold its stop back until the supervisor, which waits for that stop, has exited.
        Require(
            resource.Unit?.Split('.') is not [.., _, "mount" or "automount" or "swap" or "socket" or "path"],
            "unit",
            "can't be stopped at a poweroff; name a service unit, or use the agent Filesystem for a mount");
        const string CommandRule = "must be a program's absolute path and its arguments, such as [/usr/local/bin/app, start]";
        Require(!hasCommands || IsCommand(resource.Start), "start", CommandRule);
        Require(!hasCommands || IsCommand(resource.Stop), "stop", CommandRule);
        Require(!hasCommands || IsCommand(resource.Check), "check", CommandRule);

        string[] keys = [.. resource.Parameters?.Keys ?? [], .. resource.Secrets?.Keys ?? []];
        string[] values = [.. resource.Parameters?.Values ?? [], .. resource.Secrets?.Values ?? []];
        Require(resource.Unit is null || keys.Length == 0, "parameters", "a unit takes none; put them into the unit's file");
        Require(keys.All(IsVariable), "parameters", "names may have only letters, digits and '_', and begin with no digit");
        Require(keys.Distinct().Count() == keys.Length, "secrets", "repeats a name of 'parameters'; keep one");
        Require(values.All(IsText), "parameters", "each value must be text without a NUL character");
        return faults;

        void Require(bool holds, string key, string problem)
        {
            if (!holds)
            {
                faults.Add((key, problem));
            }
        }
    }

    private static IEnumerable<(string Key, string Problem)> TimeFaults(params (string Key, long? Ms)[] times) =>
        times.Where(time => time.Ms is < MinMs or > MaxMs).Select(time => (time.Key, "must be from 100ms to 24h"));

    private static string NameOf(ResourceSpec resource)
    {
        string source = resource.Agent?.Split(':')[^1] ?? resource.Unit?.Split('.')[0] ?? "command";
        return resource.Name ?? AsName(source);
    }

    internal static string AsName(string source) =>
        string.Concat(source.Take(48).Select(each => char.IsAsciiLetterOrDigit(each) ? each : '-'));

    private static SortedDictionary<string, string>? Sorted(IReadOnlyDictionary<string, string>? map) =>
        map is { Count: > 0 } ? new SortedDictionary<string, string>(map.ToDictionary(), StringComparer.Ordinal) : null;

    private static bool AreNodes(IReadOnlyList<string> names) =>
        names.All(name => name is not null && NodeRules.IsNodeName(name)) && names.Distinct().Count() == names.Count;

    internal static bool IsFileName(string name) => IsWord(name, "._-");

    internal static bool IsUnit(string name) => IsWord(name, "._-:@\\");

    private static bool IsWord(string name, string others) =>
        name.Length is > 0 and < 256
        && char.IsAsciiLetterOrDigit(name[0])
        && name.All(each => char.IsAsciiLetterOrDigit(each) || others.Contains(each, StringComparison.Ordinal));

    private static bool IsVariable(string name) =>
        name.Length > 0 && !char.IsAsciiDigit(name[0]) && name.All(each => char.IsAsciiLetterOrDigit(each) || each == '_');

    internal static bool IsCommand(IReadOnlyList<string>? words) => words is [['/', ..], ..] && words.All(IsText);

    private static bool IsText(string? text) => text is not null && !text.Contains('\0', StringComparison.Ordinal);
}
