using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Server.Configuration;

/// <summary>The section <c>kubernetes</c> of the daemon's file.</summary>
internal static class KubernetesSection
{
    private const int MaxNameLength = 253;

    /// <returns>Null without the section, or after an error was reported.</returns>
    public static KubernetesConfiguration? Read(YamlMap root, string directory, Func<string, string?> variable)
    {
        YamlMap map = root.Map("kubernetes");
        string? address = map.Text("server");
        Uri? server = address is null ? KubeAccess.OfPod(variable)?.Server : KubeAccess.AddressOf(address);
        if (server is null && root.Has("kubernetes"))
        {
            string problem = address is null ? "is needed outside a pod" : "is not an API server's address";
            map.Error("server", $"{problem}; write https://HOST:PORT");
        }

        string caFile = map.FullPath("caFile", directory) ?? KubeAccess.PodCaFile;
        string tokenFile = map.FullPath("tokenFile", directory) ?? KubeAccess.PodTokenFile;
        IReadOnlyDictionary<string, string> names = ReadNames(map);
        IReadOnlyList<string> fencers = map.Texts("fencers");
        TimeSpan? notReady = map.Duration("fenceNotReadyAfter");
        if (notReady?.TotalSeconds < 30)
        {
            map.Error("fenceNotReadyAfter", "must be at least 30s, so that a kubelet can restart; omit it to fence no such Node");
        }

        map.Close();
        return server is null || !root.Has("kubernetes") ? null : new(new KubeAccess(server, caFile, tokenFile))
        {
            NodeNames = names,
            Fencers = fencers,
            FenceNotReadyAfter = notReady,
        };
    }

    private static IReadOnlyDictionary<string, string> ReadNames(YamlMap map)
    {
        IReadOnlyDictionary<string, string> names = map.StringMap("nodeNames");
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach (string name in names.Values)
        {
            if (!IsNodeName(name))
            {
                map.Error("nodeNames", $"'{ConfigErrors.Shown(name)}' is no Node's name; write it as 'kubectl get nodes' does");
            }
            else if (!seen.Add(name))
            {
                map.Error("nodeNames", $"names the Node {name} twice; give each node its own");
            }
        }

        return names;
    }

    private static bool IsNodeName(string name) =>
        name.Length is > 0 and <= MaxNameLength && char.IsAsciiLetterOrDigit(name[0])
        && name.All(letter => char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '.');
}
