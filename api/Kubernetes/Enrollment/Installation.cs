using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Kubernetes;

/// <summary>The objects of one installed chart.</summary>
/// <param name="Namespace">Its namespace.</param>
/// <param name="Name">The name of its DaemonSet, and of that one's service account.</param>
internal sealed record Installation(string Namespace, string Name)
{
    public const string RequestsPath = "apis/certificates.k8s.io/v1/certificatesigningrequests";
    public const string AuthorityItem = "ca.crt";
    public const string RosterItem = "members.json";

    /// <summary>The requester of changes, in the cluster's history.</summary>
    public const string Requester = "kubernetes";

    public string Signer => $"cluster.internal/{Namespace}.{Name}";

    public string WorkerAccount => $"system:serviceaccount:{Namespace}:{Name}";

    public string SecretPath => $"api/v1/namespaces/{Namespace}/secrets/{Name}-ca";

    public string RosterPath => $"api/v1/namespaces/{Namespace}/configmaps/{Name}-members";

    public static async Task<JsonObject> RequireAsync(KubeApi api, string path) =>
        await api.GetAsync(path).ConfigureAwait(false)
        ?? throw new CliException(ExitCode.Refused, $"{path} does not exist. 'helm install' or 'helm upgrade' creates it.");

    /// <returns>Null before the bootstrap.</returns>
    public static Roster? RosterOf(JsonObject map) => KubeApi.Text(map, "data", RosterItem) is { Length: > 0 } text
        ? JsonSerializer.Deserialize(text, EnrollmentJson.Default.Roster)
        : null;

    /// <summary>Which Nodes are selected. It fails without the DaemonSet, so that an uninstall removes no member.</summary>
    public async Task<Func<JsonObject, bool>> ReadSelectorAsync(KubeApi api)
    {
        JsonObject set = await RequireAsync(api, $"apis/apps/v1/namespaces/{Namespace}/daemonsets/{Name}").ConfigureAwait(false);
        return node => NodeSelection.Selects(set["spec"]?["template"]?["spec"], node);
    }
}
