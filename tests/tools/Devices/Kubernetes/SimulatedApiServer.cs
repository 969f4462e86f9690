using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Cluster.Tests.HttpSimulator;
using Microsoft.AspNetCore.Http;

namespace Cluster.Tests.KubernetesSimulator;

/// <summary>
/// An API server with nodes, pods and volume attachments. It answers what a real one would to verbs, paths, patch types, tokens and
/// preconditions, and keeps as a complaint whatever a real one would not have understood.
/// </summary>
public sealed class SimulatedApiServer : IAsyncDisposable
{
    private readonly Lock _lock = new();
    private readonly ClusterObjects _objects;
    private readonly List<string> _requests = [];
    private readonly List<string> _complaints = [];
    private readonly Dictionary<string, string> _others = [];
    private readonly TestAuthority _authority = new();
    private readonly X509Certificate2 _certificate;
    private readonly TaskCompletionSource<string> _watched = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string> _event = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private SmallHttpServer? _server;

    private SimulatedApiServer()
    {
        _objects = new ClusterObjects(Faults);
        _certificate = _authority.Issue();
    }

    /// <summary>What goes wrong.</summary>
    public ApiFaults Faults { get; } = new();

    /// <summary>The token it takes.</summary>
    public string Token { get; set; } = "eyJhbGciOiJub25lIn0.service-account.sig";

    /// <summary>How many entries a page of a list has at most.</summary>
    public int PageSize { get; set; } = 500;

    /// <summary>Where it listens.</summary>
    public Uri Address => _server!.Address;

    /// <summary>The certificate of the authority that issued its own, in PEM.</summary>
    public string AuthorityPem => _authority.Pem;

    /// <summary>SHA-256 of its certificate.</summary>
    public string Fingerprint => Convert.ToHexString(SHA256.HashData(_certificate.RawData));

    /// <summary>Verb and path of each request that was let in.</summary>
    public IReadOnlyList<string> Requests
    {
        get
        {
            lock (_lock)
            {
                return [.. _requests];
            }
        }
    }

    /// <summary>What a real server would not have understood.</summary>
    public IReadOnlyList<string> Complaints
    {
        get
        {
            lock (_lock)
            {
                return [.. _complaints];
            }
        }
    }

    /// <summary>The query of the first watch.</summary>
    public Task<string> Watched => _watched.Task;

    /// <summary>Answers all watches with this one event.</summary>
    public void Notify(string json) => _event.SetResult(json);

    /// <summary>Starts one without any objects.</summary>
    public static async Task<SimulatedApiServer> StartAsync()
    {
        var server = new SimulatedApiServer();
        server._server = await SmallHttpServer.StartAsync(server.AnswerAsync, server._certificate);
        return server;
    }

    /// <summary>Adds a node.</summary>
    public void AddNode(string name, string systemUuid = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2", params string[] taints) =>
        With(objects => objects.AddNode(name, systemUuid, taints));

    /// <summary>Sets an object of another kind, which clients can only read.</summary>
    public void Put(string path, string json) => With(_ => _others[path] = json);

    /// <summary>Adds a pod to a node.</summary>
    public void AddPod(string node, string name, string? owner = null, bool mirror = false, JsonObject? volume = null) =>
        With(objects => objects.AddPod(node, name, owner, mirror, volume));

    /// <summary>Changes the pod that was added last.</summary>
    public void ChangeLastPod(Action<JsonObject> change) => With(objects => change(objects.Pods[^1]));

    /// <summary>Adds an attached volume to a node: the attachment of the PersistentVolume <c>pv-NAME</c>.</summary>
    public void AddAttachment(string node, string name, string driver = "csi.example", bool hasFinalizer = true) =>
        With(objects => objects.AddAttachment(node, name, driver, hasFinalizer));

    /// <summary>Adds a PersistentVolume that is bound to a claim.</summary>
    public void AddVolume(string name, string claim, JsonObject spec) => With(objects => objects.AddVolume(name, claim, spec));

    /// <summary>Deletes a pod or an attachment by force.</summary>
    public void Remove(string name) => With(objects => objects.Remove(name));

    /// <summary>A node as it is now.</summary>
    public JsonObject Node(string name)
    {
        lock (_lock)
        {
            return _objects.Node(name)!.DeepClone().AsObject();
        }
    }

    /// <summary>Whether a node has the out-of-service taint.</summary>
    public bool IsTainted(string name) => ClusterObjects.IsTainted(Node(name));

    /// <summary>The names of the pods on a node.</summary>
    public string[] PodsOf(string node)
    {
        lock (_lock)
        {
            return [.. _objects.Pods.Where(pod => ClusterObjects.NodeOf(pod) == node).Select(pod => (string)pod["metadata"]!["name"]!)];
        }
    }

    /// <summary>Changes a node behind everybody's back.</summary>
    public void Change(string node, JsonObject patch) => With(objects => objects.Patch(node, patch));

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _server!.DisposeAsync();
        _certificate.Dispose();
        _authority.Dispose();
    }

    private void With(Action<ClusterObjects> act)
    {
        lock (_lock)
        {
            act(_objects);
        }
    }

    private async Task AnswerAsync(HttpContext http)
    {
        using var reader = new StreamReader(http.Request.Body);
        var text = await reader.ReadToEndAsync();
        if (http.Request.Query["watch"] == "true")
        {
            _watched.TrySetResult(http.Request.QueryString.ToString());
            await http.Response.WriteAsync($"{await _event.Task.WaitAsync(http.RequestAborted)}\n");
            return;
        }

        await Faults.AnswersAfter.WaitAsync(http.RequestAborted);
        if (HttpMethods.IsDelete(http.Request.Method))
        {
            await Task.Delay(Faults.DeletionTakes, http.RequestAborted);
        }

        int status;
        JsonNode body;
        lock (_lock)
        {
            (status, body) = Answer(http.Request, text);
        }

        http.Response.StatusCode = status;
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(body.ToJsonString());
    }

    private (int, JsonNode) Answer(HttpRequest request, string text)
    {
        if (request.Headers.Authorization.ToString() != $"Bearer {Token}")
        {
            return Refuse(401, "Unauthorized");
        }

        _requests.Add($"{request.Method} {request.Path}");
        if (Faults.Unavailable > 0)
        {
            Faults.Unavailable--;
            return Refuse(503, "the server is currently unable to handle the request");
        }

        if (Faults.Throttled > 0)
        {
            Faults.Throttled--;
            request.HttpContext.Response.Headers.RetryAfter = "0";
            return Refuse(429, "too many requests");
        }

        string[] path = request.Path.Value!.Split('/', StringSplitOptions.RemoveEmptyEntries);
        return (request.Method, path) switch
        {
            ("GET", ["api", "v1", "nodes"]) => Allowed("list nodes", () => List(request, _objects.Nodes)),
            ("GET", ["api", "v1", "nodes", var name]) => Allowed("get nodes", () => _objects.Node(name) is { } node ? (200, node.DeepClone()) : Refuse(404, $"nodes \"{name}\" not found")),
            ("PATCH", ["api", "v1", "nodes", var name]) => Allowed("patch nodes", () => Patch(request, name, text)),
            ("PATCH", ["api", "v1", "nodes", var name, "status"]) =>
                Allowed("patch nodes/status", () => Patch(request, name, text)),
            ("PATCH", ["api", "v1", "namespaces", "apps", "pods", var name, "status"]) =>
                Allowed("patch pods/status", () => PatchPod(name, text)),
            ("GET", ["api", "v1", "pods"]) => Allowed("list pods", () => Pods(request)),
            ("GET", ["api", "v1", "persistentvolumes"]) => Allowed("list persistentvolumes", () => List(request, _objects.Volumes)),
            ("DELETE", ["api", "v1", "namespaces", "apps", "pods", var name]) => Allowed("delete pods", () => Delete(name, text)),
            ("GET", ["apis", "storage.k8s.io", "v1", "volumeattachments"]) =>
                Allowed("list volumeattachments", () => List(request, _objects.LookAtAttachments())),
            ("POST", ["apis", "authorization.k8s.io", "v1", "selfsubjectaccessreviews"]) => Review(text),
            ("GET", _) when _others.TryGetValue(request.Path.Value!, out var json) =>
                Allowed($"get {path[^2]}", () => (200, JsonNode.Parse(json)!)),
            _ => Complain(404, $"{request.Method} {request.Path}"),
        };
    }

    private (int, JsonNode) Allowed(string what, Func<(int, JsonNode)> act) => Faults.Forbidden.Contains(what)
        ? Refuse(403, $"User \"system:serviceaccount:apps:fencing\" cannot {what} at the cluster scope")
        : act();

    private (int, JsonNode) List(HttpRequest request, IEnumerable<JsonObject> items)
    {
        if (Faults.ListsAreBroken)
        {
            return (200, new JsonObject { ["kind"] = "Surprise" });
        }

        var all = items.ToArray();
        var from = int.TryParse(request.Query["continue"], NumberStyles.None, CultureInfo.InvariantCulture, out var at) ? at : 0;
        var page = Math.Min(PageSize, int.TryParse(request.Query["limit"], NumberStyles.None, CultureInfo.InvariantCulture, out var limit) ? limit : int.MaxValue);
        var list = new JsonObject
        {
            ["kind"] = "List",
            ["metadata"] = from + page < all.Length ? new JsonObject { ["continue"] = $"{from + page}" } : [],
            ["items"] = new JsonArray([.. all.Skip(from).Take(page).Select(item => item.DeepClone())]),
        };
        return (200, list);
    }

    private (int, JsonNode) Pods(HttpRequest request)
    {
        var selector = request.Query["fieldSelector"].ToString();
        return selector.StartsWith("spec.nodeName=", StringComparison.Ordinal)
            ? List(request, _objects.Pods.Where(pod => ClusterObjects.NodeOf(pod) == selector["spec.nodeName=".Length..]))
            : Complain(400, $"pods with the field selector '{selector}'");
    }

    private (int, JsonNode) Patch(HttpRequest request, string name, string text)
    {
        if (request.ContentType != "application/merge-patch+json")
        {
            return Complain(415, $"a patch of type '{request.ContentType}'");
        }

        if (_objects.Node(name) is null)
        {
            return Refuse(404, $"nodes \"{name}\" not found");
        }

        Faults.BeforePatch?.Invoke();
        var patch = JsonNode.Parse(text)!.AsObject();
        if (patch["spec"]?["taints"] is not null && patch["metadata"]?["resourceVersion"] is null)
        {
            _complaints.Add("a patch that replaces all taints without saying of which version");
        }

        return _objects.Patch(name, patch)
            ? (200, _objects.Node(name)!.DeepClone())
            : Refuse(409, "the object has been modified; please apply your changes to the latest version and try again");
    }

    private (int, JsonNode) PatchPod(string name, string text)
    {
        if (_objects.Pods.FirstOrDefault(each => (string?)each["metadata"]!["name"] == name) is not { } pod)
        {
            return Refuse(404, $"pods \"{name}\" not found");
        }

        pod["status"] = MergePatch.Apply(pod["status"], JsonNode.Parse(text)!["status"]);
        return (200, pod.DeepClone());
    }

    private (int, JsonNode) Delete(string name, string text)
    {
        var options = text.Length == 0 ? [] : JsonNode.Parse(text)!.AsObject();
        if ((string?)options["kind"] != "DeleteOptions")
        {
            return Complain(400, $"a deletion with the body '{text}'");
        }

        var status = _objects.DeletePod(name, (string?)options["preconditions"]?["uid"]);
        return status == 200 ? (200, new JsonObject { ["status"] = "Success" }) : Refuse(status, $"pods \"{name}\": {status}");
    }

    private (int, JsonNode) Review(string text)
    {
        var review = JsonNode.Parse(text)!.AsObject();
        var asked = review["spec"]!["resourceAttributes"]!;
        if ((string?)review["kind"] != "SelfSubjectAccessReview")
        {
            return Complain(400, "a review of another kind");
        }

        review["status"] = new JsonObject { ["allowed"] = !Faults.Forbidden.Contains($"{asked["verb"]} {asked["resource"]}") };
        return (201, review);
    }

    private (int, JsonNode) Complain(int status, string what)
    {
        _complaints.Add(what);
        return Refuse(status, what);
    }

    private static (int, JsonNode) Refuse(int status, string message) => (status, new JsonObject
    {
        ["kind"] = "Status",
        ["apiVersion"] = "v1",
        ["status"] = "Failure",
        ["message"] = message,
        ["code"] = status,
    });
}
