using System.Text.Json.Nodes;

namespace Cluster.Fencing.Kubernetes;

/// <summary>A VolumeAttachment.</summary>
/// <param name="Driver">The CSI driver that attaches it.</param>
/// <param name="Name">Its name.</param>
/// <param name="Volume">The name of its PersistentVolume; empty for an inline volume.</param>
internal sealed record Attachment(string Driver, string Name, string Volume)
{
    public static Attachment From(JsonObject json) => new(
        KubeApi.Text(json, "spec", "attacher"),
        KubeApi.Text(json, "metadata", "name"),
        KubeApi.Text(json, "spec", "source", "persistentVolumeName"));

    /// <summary>
    /// Whether the object stays until the driver has detached the volume. external-attacher adds its finalizer before it
    /// attaches and removes it after the detach has succeeded; for a driver without a detach call it adds none.
    /// </summary>
    public static bool IsHeldUntilDetached(JsonObject json)
    {
        var driver = KubeApi.Text(json, "spec", "attacher");
        var name = string.Concat(driver.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-'));
        var finalizer = $"external-attacher/{name}{(name.EndsWith('-') ? "X" : "")}";
        return (json["metadata"]?["finalizers"] as JsonArray ?? []).Any(each => KubeApi.Text(each) == finalizer);
    }
}
