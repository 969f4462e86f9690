using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>
/// Finds the volumes of pods that no detach would cut: NFS, for example, is mounted without an attachment. Pure.
/// </summary>
internal static class PodVolumes
{
    private static readonly string[] s_local =
        ["emptyDir", "configMap", "secret", "projected", "downwardAPI", "image", "gitRepo", "hostPath"];

    /// <summary>Whether any of the pods has a claim, so that the PersistentVolumes must be read.</summary>
    public static bool HaveClaims(IEnumerable<JsonObject> pods) =>
        pods.SelectMany(VolumesOf).Any(volume => volume["persistentVolumeClaim"] is not null || volume["ephemeral"] is not null);

    /// <param name="pod">The pod.</param>
    /// <param name="persistent">All PersistentVolumes.</param>
    /// <param name="cut">The attachments whose detach cuts access.</param>
    public static IEnumerable<VolumeUse> UsesOf(JsonObject pod, List<JsonObject> persistent, IReadOnlyList<Attachment> cut)
    {
        var (space, name) = (KubeApi.Text(pod, "metadata", "namespace"), KubeApi.Text(pod, "metadata", "name"));
        var hasEnded = KubeApi.Text(pod, "status", "phase") is "Succeeded" or "Failed";
        foreach (var volume in VolumesOf(pod))
        {
            var own = KubeApi.Text(volume, "name");
            var (type, source) = volume.FirstOrDefault(field => field.Key != "name");
            var isReadOnly = (source as JsonObject)?["readOnly"] is JsonValue value && value.TryGetValue(out bool yes) && yes;
            var objection = type switch
            {
                _ when hasEnded || isReadOnly || type is null || s_local.Contains(type) => null,
                "persistentVolumeClaim" => OfClaim(KubeApi.Text(source, "claimName")),
                "ephemeral" => OfClaim($"{name}-{own}"),
                _ => $"is of type {type}, which is not detached by a CSI driver",
            };
            yield return new VolumeUse($"volume {own} of pod {space}/{name}", objection);
        }

        string? OfClaim(string claim)
        {
            // A released volume keeps its reference, so several can name one claim.
            var bound = persistent.FindAll(volume => KubeApi.Text(volume, "spec", "claimRef", "name") == claim
                && KubeApi.Text(volume, "spec", "claimRef", "namespace") == space
                && KubeApi.Text(volume, "status", "phase") is not ("Released" or "Failed"));
            bool IsSafe(JsonObject volume) =>
                IsLocal(volume, KubeApi.Text(pod, "spec", "nodeName"))
                || cut.Any(attachment => attachment.Volume == KubeApi.Text(volume, "metadata", "name"));
            return bound.Count > 0 && bound.TrueForAll(IsSafe) ? null : $"(claim {claim}) has no attachment of a cutting driver";
        }
    }

    // A volume that no other node can mount is not shared.
    private static bool IsLocal(JsonObject volume, string node)
    {
        var spec = volume["spec"];
        if (spec?["local"] is not null || spec?["hostPath"] is not null)
        {
            return true;
        }

        return spec?["nodeAffinity"]?["required"]?["nodeSelectorTerms"] is JsonArray and [var term]
            && (term?["matchExpressions"] as JsonArray ?? []).Any(expression => KubeApi.Text(expression, "operator") == "In"
                && expression?["values"] is JsonArray and [var only] && KubeApi.Text(only) == node);
    }

    private static IEnumerable<JsonObject> VolumesOf(JsonObject pod) =>
        (pod["spec"]?["volumes"] as JsonArray ?? []).OfType<JsonObject>();
}
