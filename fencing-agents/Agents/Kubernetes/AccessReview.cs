using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>Asks the API server what the service account may do, without doing it.</summary>
internal static class AccessReview
{
    private static readonly (string Group, string Resource, string Verb)[] ToCordon = [("", "nodes", "get"), ("", "nodes", "patch")];

    private static readonly (string Group, string Resource, string Verb)[] ToCut =
        [.. ToCordon, ("", "pods", "list"), ("", "pods", "delete"), ("", "persistentvolumes", "list"), ("storage.k8s.io", "volumeattachments", "list")];

    private static readonly (string Group, string Resource, string Verb)[] ToRelease =
        [.. ToCut.Where(right => right.Resource != "persistentvolumes"), ("", "events", "create")];

    /// <summary>What it may not do of what releasing the workload of any node takes.</summary>
    public static Task<List<string>> MissingToReleaseAsync(KubeApi api) => MissingAsync(api, "", ToRelease);

    /// <summary>What it may not do of what an "off" of the node takes, as "patch nodes"; empty when it may do everything.</summary>
    public static Task<List<string>> MissingAsync(KubeApi api, string node, bool cuts) =>
        MissingAsync(api, node, cuts ? ToCut : ToCordon);

    private static async Task<List<string>> MissingAsync(KubeApi api, string node, (string, string, string)[] rights)
    {
        var missing = new List<string>();
        foreach (var (group, resource, verb) in rights)
        {
            var review = await api.CreateAsync("apis/authorization.k8s.io/v1/selfsubjectaccessreviews", new JsonObject
            {
                ["apiVersion"] = "authorization.k8s.io/v1",
                ["kind"] = "SelfSubjectAccessReview",
                ["spec"] = new JsonObject
                {
                    // An empty name asks for all of the kind.
                    ["resourceAttributes"] = new JsonObject
                    {
                        ["group"] = group,
                        ["resource"] = resource,
                        ["verb"] = verb,
                        ["name"] = resource == "nodes" ? node : "",
                        ["namespace"] = resource == "events" ? NodeEvent.Namespace : "",
                    },
                },
            }).ConfigureAwait(false);
            if (review["status"]?["allowed"] is not JsonValue value || !value.TryGetValue(out bool allowed) || !allowed)
            {
                missing.Add($"{verb} {resource}");
            }
        }

        return missing;
    }
}
