using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Planning.Input;
using Cluster.Api.Supervision;
using Cluster.Membership;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Supervision;

/// <summary>The file that <c>clusterctl service apply</c> reads.</summary>
internal static class ServiceFile
{
    private const string ShellCharacters = "'\"\\$`|&;<>*";

    private static readonly Dictionary<string, StopFailurePolicy> s_stopFailures = new()
    {
        ["fence"] = StopFailurePolicy.Fence,
        ["block"] = StopFailurePolicy.Block,
    };

    private static readonly Dictionary<string, ServiceQuorumPolicy> s_quorumPolicies = new()
    {
        ["keep"] = ServiceQuorumPolicy.Keep,
        ["stop"] = ServiceQuorumPolicy.Stop,
    };

    /// <returns>The services by name.</returns>
    /// <exception cref="ConfigurationException">It is wrong.</exception>
    public static SortedDictionary<string, ServiceSpec> Of(YamlNode? document, string path)
    {
        var errors = new ConfigErrors(path);
        var root = new YamlMap(document, "", errors);
        (YamlMap all, string[] names) = root.FreeMap("services", errors);
        root.Close();
        if (root.Node("services") is not YamlMappingNode && !errors.Any)
        {
            root.Error("services", "is missing or empty; write each service's name below it, and its 'resources' below that");
        }

        // Before the services are compared in pairs.
        if (names.Length > ServiceNames.MaxServices)
        {
            root.Error("services", $"has {names.Length} services, and a cluster can have at most {ServiceNames.MaxServices}");
            errors.ThrowIfAny();
        }

        var services = new SortedDictionary<string, ServiceSpec>(StringComparer.Ordinal);
        List<(YamlMap Map, IReadOnlyList<YamlMap> Resources, ServiceSpec Spec)> read = [];
        foreach (string name in names)
        {
            if (!ServiceNames.IsName(name))
            {
                all.Error(name, $"is not a valid name; use {ServiceNames.Rule}");
            }

            YamlMap map = all.Map(name);
            IReadOnlyList<YamlMap> resources = map.Maps("resources");
            services[name] = ReadService(map, resources);
            read.Add((map, resources, services[name]));
        }

        // What could not be read would be reported again, as missing.
        errors.ThrowIfAny();
        foreach ((YamlMap map, IReadOnlyList<YamlMap> resources, ServiceSpec spec) in read)
        {
            foreach ((int resource, string key, string problem) in ServiceRules.Faults(spec))
            {
                (resource < 0 ? map : resources[resource]).Error(key, problem);
            }
        }

        errors.ThrowIfAny();
        ServiceSpec[] normal = [.. read.Select(each => ServiceRules.Normalized(each.Spec))];
        for (int at = 1; at < names.Length; at++)
        {
            foreach ((int resource, string problem) in names[..at].SelectMany(
                (other, place) => SharedResources.Between(normal[at], other, normal[place])))
            {
                read[at].Resources[resource].Error("name", problem);
            }
        }

        errors.ThrowIfAny();
        return services;
    }

    private static ServiceSpec ReadService(YamlMap map, IReadOnlyList<YamlMap> resources)
    {
        var spec = new ServiceSpec
        {
            Resources = [.. resources.Select(ReadResource)],
            Nodes = map.OneOrMore("nodes"),
            Prefer = map.OneOrMore("prefer"),
            Failback = map.Flag("failback", false),
            Restarts = map.Number("restarts", 0, ServiceRules.MaxRestarts),
            CheckEveryMs = Milliseconds(map, "checkEvery"),
            OnStopFailure = map.Word("onStopFailure", s_stopFailures),
            NoQuorum = map.Word("noQuorum", s_quorumPolicies),
            NoQuorumStopAfterMs = Milliseconds(map, "noQuorumStopAfter"),

            // A daemon of release 0.8.0 refuses these keys, so their defaults are not sent.
            Retry = map.Flag("retry", true) ? null : false,
            FollowCarrier = map.Flag("followCarrier", true) ? null : false,
            Conditions = map.Maps("conditions") is { Count: > 0 } conditions ? conditions.Select(ReadCondition).ToArray() : null,
            Stopped = map.Flag("stopped", false) ? true : null,
            Apart = map.OneOrMore("apart") is { Length: > 0 } apart ? apart : null,
        };
        if (map.Has("nodes") && spec.Nodes is { Count: 0 })
        {
            map.Error("nodes", "is empty; leave it out to allow all nodes");
        }

        map.Close();
        return spec;
    }

    private static ResourceSpec ReadResource(YamlMap map)
    {
        var resource = new ResourceSpec
        {
            Name = map.Text("name"),
            Agent = map.Text("agent"),
            Unit = map.Text("unit"),
            Start = CommandOf(map, "start"),
            Stop = CommandOf(map, "stop"),
            Check = CommandOf(map, "check"),
            Parameters = map.StringMap("parameters"),
            Secrets = map.StringMap("secrets"),
            StartTimeoutMs = Milliseconds(map, "startTimeout"),
            StopTimeoutMs = Milliseconds(map, "stopTimeout"),
            CheckTimeoutMs = Milliseconds(map, "checkTimeout"),
        };
        map.Close();
        return resource;
    }

    private static ConditionSpec ReadCondition(YamlMap map)
    {
        var condition = new ConditionSpec
        {
            Name = map.Text("name"),
            Check = CommandOf(map, "check"),
            Unit = map.Text("unit"),
            Link = map.Text("link"),
            Ping = map.OneOrMore("ping") is { Length: > 0 } hosts ? hosts : null,
            EveryMs = Milliseconds(map, "every"),
            TimeoutMs = Milliseconds(map, "timeout"),
            Fall = map.Number("fall", 1, ConditionRules.MaxCount),
            Rise = map.Number("rise", 1, ConditionRules.MaxCount),
        };
        map.Close();
        return condition;
    }

    /// <summary>A list of words, or one line that is split at its spaces.</summary>
    private static string[]? CommandOf(YamlMap map, string key)
    {
        if (map.Node(key) is not YamlScalarNode { Value: { } line })
        {
            return map.Has(key) ? map.OneOrMore(key) : null;
        }

        if (line.Any(each => ShellCharacters.Contains(each, StringComparison.Ordinal)))
        {
            map.Error(key, "has shell syntax, but no shell runs it; write a list, such as [/usr/bin/app, \"two words\"]");
        }

        return line.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
    }

    private static long? Milliseconds(YamlMap map, string key) =>
        map.Duration(key) is { } time ? (long)Math.Ceiling(time.TotalMilliseconds) : null;
}
