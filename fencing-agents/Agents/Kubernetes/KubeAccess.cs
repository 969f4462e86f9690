namespace Cluster.Fencing.Kubernetes;

/// <summary>How to reach an API server.</summary>
/// <param name="Server">Its address, as <see cref="AddressOf"/> returns it.</param>
/// <param name="CaFile">The PEM certificates of its CA.</param>
/// <param name="TokenFile">A service account's token.</param>
public sealed record KubeAccess(Uri Server, string CaFile, string TokenFile)
{
    /// <summary>Where a pod finds its service account.</summary>
    public const string AccountFolder = "/var/run/secrets/kubernetes.io/serviceaccount";

    /// <summary>The CA's certificates in a pod.</summary>
    public const string PodCaFile = $"{AccountFolder}/ca.crt";

    /// <summary>The token in a pod.</summary>
    public const string PodTokenFile = $"{AccountFolder}/token";

    /// <summary>The access that the kubelet gives a pod, which needs no DNS; null outside a pod.</summary>
    /// <param name="variable">Reads the environment.</param>
    public static KubeAccess? OfPod(Func<string, string?> variable)
    {
        ArgumentNullException.ThrowIfNull(variable);
        var host = variable("KUBERNETES_SERVICE_HOST") ?? "";
        host = host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
        return AddressOf($"https://{host}:{variable("KUBERNETES_SERVICE_PORT") ?? "443"}") is { } server
            ? new KubeAccess(server, PodCaFile, PodTokenFile)
            : null;
    }

    /// <summary>Parses <c>https://HOST:PORT</c>, with an optional path; null for anything else.</summary>
    public static Uri? AddressOf(string? text) =>
        Uri.TryCreate(text?.TrimEnd('/') + "/", UriKind.Absolute, out var address) && address.Scheme == Uri.UriSchemeHttps
        && address.UserInfo.Length == 0 && address.Query.Length == 0 && address.Fragment.Length == 0
            ? address
            : null;
}
