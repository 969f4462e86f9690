using System.Net;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Http;
using Cluster.Api.Supervision;
using Cluster.Fencing;
using Cluster.Membership;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Supervision;

/// <summary>Validates a service. Only supervisors run agents, so those of the nodes that may run it are asked.</summary>
internal static class ServiceCheck
{
    /// <summary>On a slow machine the agents' metadata takes longer than one question may. The supervisor keeps it.</summary>
    private const int Tries = 5;

    /// <exception cref="ProblemException">It is wrong for every cluster.</exception>
    public static ServiceSpec WellFormed(string name, ServiceSpec spec)
    {
        if (!ServiceNames.IsName(name))
        {
            throw Invalid(name, [$"its name must have {ServiceNames.Rule}"]);
        }

        string[] faults =
        [
            .. ServiceRules.Faults(spec).Select(fault =>
                $"{(fault.Resource < 0 ? "" : $"resources[{fault.Resource}].")}{fault.Key}: {fault.Problem}"),
        ];
        ServiceSpec normal = faults.Length == 0 ? ServiceRules.Normalized(spec) : throw Invalid(name, faults);
        string[] exposed = [.. normal.Resources!.SelectMany(ExposedSecrets)];
        return exposed.Length == 0 ? normal : throw Invalid(name, exposed);
    }

    /// <returns>The service with all its timeouts, the warnings, and its agents' unique parameters.</returns>
    /// <exception cref="ProblemException">A node that may run it can't, or no such node has a supervisor.</exception>
    public static async Task<(ServiceSpec Spec, string[] Warnings, UniqueParameter[] Unique)> ReviewAsync(
        string name, ServiceSpec spec, bool isForced, ServiceList list, ICluster cluster, CancellationToken cancellation)
    {
        if (spec is not { Retry: null, FollowCarrier: null, Conditions: null })
        {
            RequireLevel($"Service {name} has 'conditions', 'retry: false' or 'followCarrier: false', which", list);
        }

        if (spec.Apart is { } apart)
        {
            RequireLevel($"Service {name} has 'apart', which", list, FeatureLevels.Rules);
            if (apart.Contains(name))
            {
                throw Invalid(name, ["apart: names the service itself; name the others"]);
            }
        }

        IEnumerable<string> named = (spec.Nodes ?? []).Union(spec.Prefer ?? []);
        if (named.Except(list.Hosts.Select(host => host.Name)).FirstOrDefault() is { } stranger)
        {
            throw Invalid(name, [$"there is no node {stranger}; 'clusterctl nodes' lists them"]);
        }

        // For resources that are defined already a refusal would prevent nothing, and would hold up the rest of their file.
        ServiceDocument? present = list.Services.FirstOrDefault(each => each.Name == name);
        bool isDefined = present is not null && ServiceCommands.HasResourcesOf(present, spec);
        (string Node, IPAddress Address)[] members =
            HarmfulResources.HasAddress(spec) ? await MemberAddresses.ReadAsync(cluster, cancellation).ConfigureAwait(false) : [];
        ServiceDocument[] others = [.. list.Services.Where(other => other.Name != name)];
        string[] harms = [.. HarmfulResources.Of(spec, members)];
        RefuseShared(name, spec, list, []);
        if (harms.Length > 0 && !isDefined)
        {
            throw Invalid(name, harms);
        }

        string[] ClashesOf(ServiceSpec one) =>
            [.. others.SelectMany(other => Interference.Between(name, one, other.Name, other.Definition.Spec))];
        string[] clashes = ClashesOf(spec);
        RefuseUnless(isDefined || isForced, name, clashes.Except(present is null ? [] : ClashesOf(present.Definition.Spec)));

        string question = Question(spec);
        ServiceHostDocument[] allowed = [.. list.Hosts.Where(host => spec.Nodes?.Contains(host.Name) ?? true)];
        IEnumerable<Task<ServiceReview?>> AskAll() => allowed.Select(host => AskAsync(host, question, cluster, cancellation));
        ServiceReview?[] answers = await Task.WhenAll(AskAll()).ConfigureAwait(false);
        if (answers.All(answer => answer is null))
        {
            // All nodes may be slow. Their reviews are still under way, whereas a later request would begin them again.
            answers = await Task.WhenAll(AskAll()).ConfigureAwait(false);
        }

        List<(string Node, ServiceReview Review)> reviews = [];
        List<string> warnings = [.. harms, .. clashes];
        foreach ((ServiceHostDocument host, ServiceReview? answer) in allowed.Zip(answers))
        {
            if (answer is not null)
            {
                reviews.Add((host.Name, answer));
            }
            else if (host.Supervisor is not null)
            {
                warnings.Add($"{host.Name} was not validated: its supervisor did not answer");
            }
        }

        if (reviews.Count == 0)
        {
            ClusterDocument now = await cluster.ReadAsync(cancellation).ConfigureAwait(false);
            throw new ProblemException(
                ProblemKinds.WrongState,
                now.FeatureLevel < FeatureLevels.Tolerance
                    ? $"Service {name} can't be defined yet: {ServiceNames.NeedsLevel}. Nothing was done."
                    : $"Service {name} can't be validated: no supervisor has answered on a node that may run it. Nothing was "
                        + "done. If you have just started one, try again. Each such node must consent with: "
                        + "systemctl enable --now cluster-services");
        }

        if (Merged(reviews, review => [.. review.Errors.Except(review.Overrulable ?? [])]) is { Length: > 0 } errors)
        {
            throw Invalid(name, errors);
        }

        // Each of these findings begins with its resource's name.
        ResourceSpec[] newUnits = [.. spec.Resources!.Where(each => each.Unit is not null
            && present?.Definition.Spec.Resources!.Any(former => former.Unit == each.Unit) != true)];
        string[] starters = Merged(reviews, review => review.Overrulable ?? []);
        RefuseUnless(isForced, name, starters.Where(
            text => newUnits.Any(each => text.StartsWith($"{each.Name}: ", StringComparison.Ordinal))));

        UniqueParameter[] unique =
            [.. reviews.SelectMany(each => each.Review.Unique ?? []).DistinctBy(each => (each.Agent, each.Name))];
        RefuseShared(name, spec, list, unique);
        string[] tied = [.. reviews.SelectMany(each => each.Review.TiedUnits ?? []).Distinct()];
        string[] ties = [.. others.SelectMany(other => Interference.OfUnits(name, tied, other.Name, other.Definition.Spec))];
        RefuseUnless(isForced || (present is not null && newUnits.Length == 0), name, ties);
        warnings.AddRange([.. starters, .. ties]);

        // An agent may reject on a standby what it accepts on the holder, and one node is enough to run the service.
        bool isOverruled = isDefined || (isForced && present?.Node is null);
        if (!isOverruled && reviews.Count(each => each.Review.Rejected) == allowed.Count(host => host.Supervisor is not null))
        {
            throw Invalid(
                name,
                [
                    .. Merged(reviews, review => review.Warnings),
                    "If the agent is wrong, use --force on a new or stopped service",
                ]);
        }

        warnings.AddRange(Merged(reviews, review => review.Warnings));
        warnings.AddRange(list.Hosts.Where(host => !host.Consents && host.Unavailable != ServiceProjection.Arbiter).Select(host =>
            $"{host.Name} {host.Unavailable}, so a first start does not wait for it to look for a running copy"));
        warnings.AddRange(allowed.Where(host => host.OnlyFabricFencing).Select(host =>
            $"if {host.Name} fails, the service waits until you confirm that it is off: each of its fence levels has a fabric "
            + "device, which leaves an address answering; add a level of power devices alone"));
        ResourceSpec[] resources =
            [.. spec.Resources!.Select((each, at) => ServiceRules.WithTimeouts(each, LongestAdvice(reviews, at)))];
        return (spec with { Resources = resources }, warnings.ToArray(), unique);
    }

    /// <exception cref="ProblemException">A node of an older release may still take part.</exception>
    public static void RequireLevel(string what, ServiceList list, uint level = FeatureLevels.ServiceCare)
    {
        if (list.FeatureLevel < level)
        {
            throw new ProblemException(
                ProblemKinds.WrongState,
                $"{what} needs feature level {level}, and 'clusterctl status' shows what that waits for. Nothing was done.");
        }
    }

    /// <summary>Has new resources probed on every node, also outside the service's own.</summary>
    public static async Task<(string Node, ServiceReview? Found)[]> SearchCopiesAsync(
        string name, ServiceSpec spec, ServiceList list, ICluster cluster, CancellationToken cancellation)
    {
        if (list.Services.Any(each => each.Name == name && ServiceCommands.HasResourcesOf(each, spec)))
        {
            return [];
        }

        // The supervisor of a drained node can't be asked, but it does stop a copy.
        ServiceHostDocument[] hosts =
            [.. list.Hosts.Where(host => host.Consents || host.Unavailable == ServiceProjection.Drained)];
        string text = Question(spec);
        ServiceReview?[] answers = await Task.WhenAll(hosts.Select(host => AskAsync(
            host, $"{ServicePlan.Question}{name} {spec.Nodes?.Contains(host.Name) ?? true} {text}", cluster, cancellation)))
            .ConfigureAwait(false);
        return [.. hosts.Select(host => host.Name).Zip(answers)];
    }

    /// <summary>A released supervisor refuses a key that it does not know.</summary>
    private static string Question(ServiceSpec spec) =>
        JsonSerializer.Serialize(spec with { Apart = null }, ApiJson.Default.ServiceSpec);

    /// <summary>A unit or an agent may differ from node to node.</summary>
    private static ResourceSpec LongestAdvice(List<(string Node, ServiceReview Review)> reviews, int resource)
    {
        ResourceSpec?[] advised = [.. reviews.Select(each => each.Review.Resources.ElementAtOrDefault(resource))];
        return new ResourceSpec
        {
            StartTimeoutMs = advised.Max(each => each?.StartTimeoutMs),
            StopTimeoutMs = advised.Max(each => each?.StopTimeoutMs),
            CheckTimeoutMs = advised.Max(each => each?.CheckTimeoutMs),
        };
    }

    private static void RefuseUnless(bool isOverruled, string name, IEnumerable<string> findings)
    {
        if (!isOverruled && findings.ToArray() is { Length: > 0 } faults)
        {
            throw Invalid(name, [.. faults, "If that is safe here, use --force"]);
        }
    }

    private static void RefuseShared(string name, ServiceSpec spec, ServiceList list, UniqueParameter[] unique)
    {
        string[] shared =
        [
            .. list.Services.Where(other => other.Name != name)
                .SelectMany(other => SharedResources.Between(spec, other.Name, other.Definition.Spec, unique))
                .Select(fault => fault.Problem),
            .. from other in list.Services
               where other.Name != name
               let removed = new ServiceSpec { Resources = ServiceEdits.Unstopped(other) }
               from fault in SharedResources.Between(spec, other.Name, removed, unique)
               select $"{spec.Resources![fault.Resource].Name} is a removed resource that service {other.Name} has not stopped "
                   + $"yet; first apply the change of {other.Name} alone, with --wait, or stop {other.Name}",
        ];
        if (shared.Length > 0)
        {
            throw Invalid(name, shared);
        }
    }

    // The value would go into every node's log, and to every viewer.
    private static IEnumerable<string> ExposedSecrets(ResourceSpec resource)
    {
        foreach ((string key, string value) in resource.Parameters ?? Enumerable.Empty<KeyValuePair<string, string>>())
        {
            if (ServiceSecrets.IsLikely(key, value))
            {
                yield return $"{resource.Name}: parameter '{key}' is a secret; put it under 'secrets', as {SecretSource.Ways}";
            }
        }

        foreach ((string key, string value) in resource.Secrets ?? Enumerable.Empty<KeyValuePair<string, string>>())
        {
            if (!SecretSource.IsReference(value))
            {
                yield return $"{resource.Name}: secret '{key}' is in plain text; write {SecretSource.Ways}";
            }
        }
    }

    private static async Task<ServiceReview?> AskAsync(
        ServiceHostDocument host, string question, ICluster cluster, CancellationToken cancellation)
    {
        for (int tries = 0; tries < Tries && host.Supervisor is { } member; tries++)
        {
            try
            {
                string answer = await cluster.InspectAsync(host.Id, member, question, cancellation).ConfigureAwait(false);
                return JsonSerializer.Deserialize(answer, ApiJson.Default.ServiceReview);
            }
            catch (Exception error) when (error is InspectionException or JsonException)
            {
                // After the last try the caller warns of it.
            }
        }

        return null;
    }

    /// <summary>Each text once, with the nodes that have found it.</summary>
    private static string[] Merged(
        List<(string Node, ServiceReview Review)> reviews, Func<ServiceReview, IReadOnlyList<string>> textsOf) =>
    [
        .. reviews.SelectMany(each => textsOf(each.Review).Select(text => (each.Node, Text: text)))
            .GroupBy(each => each.Text, each => each.Node)
            .Select(nodes => $"{nodes.Key} (on {string.Join(", ", nodes)})"),
    ];

    private static ProblemException Invalid(string name, string[] faults) => new(
        ProblemKinds.InvalidService,
        $"Service '{Problems.Shown(name)}' was not applied: {Problems.Shown(string.Join(". ", faults), 4000)}.");
}
