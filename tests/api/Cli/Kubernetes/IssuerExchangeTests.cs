using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Kubernetes;
using Cluster.Api.Cli.Kubernetes.Issuing;
using Cluster.Api.Cli.Kubernetes.Workers;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing.Kubernetes;
using Cluster.Tests.HttpSimulator;
using Cluster.Transport.Security;
using Microsoft.AspNetCore.Http;

namespace Cluster.Api.Cli.Tests;

/// <summary>The issuer and the workers take turns. One server stands in for both Kubernetes and the members.</summary>
public sealed class IssuerExchangeTests : IAsyncLifetime
{
    private const string Address = "127.0.0.1:7100";
    private const string DaemonSet = "apis/apps/v1/namespaces/locks/daemonsets/workers";

    private readonly Installation _chart = new("locks", "workers");
    private readonly CertificateAuthority _ca = CertificateAuthority.Create("test", 1000, DateTimeOffset.UtcNow);
    private readonly TemporaryFolder _root = new();
    private readonly StringWriter _output = new();
    private readonly Dictionary<string, JsonNode> _objects = [];
    private readonly Dictionary<string, EnrollmentClient> _clients = [];
    private readonly List<string> _changes = [];
    private readonly List<NodeDocument> _members = [];
    private X509Certificate2 _certificate = null!;
    private SmallHttpServer _server = null!;
    private KubeConnection _kubernetes = null!;
    private Action? _beforePatch;
    private string _caller = "";

    private Roster? Published => Installation.RosterOf(_objects[_chart.RosterPath].AsObject());

    public async ValueTask InitializeAsync()
    {
        _certificate = _ca.Issue("a", ["127.0.0.1"], 1, DateTimeOffset.UtcNow);
        _server = await SmallHttpServer.StartAsync(AnswerAsync, _certificate);
        string pem = _ca.Certificate.ExportCertificatePem() + "\n";
        _kubernetes = new(new(_server.Address, _root.Secret("ca", pem), _root.Secret("token", "test-token")));
        Put(_chart.RosterPath, "data", new JsonObject { ["ca.crt"] = pem });
        Put(DaemonSet, "spec", new JsonObject());
        PutSecret(_ca);
        AddWorker("a");
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        Array.ForEach<IDisposable>([_kubernetes, _certificate, _ca, _output, _root], each => each.Dispose());
    }

    [Fact]
    public async Task The_bootstrap_waits_for_all_workers_and_the_second_one_for_quorum()
    {
        AddWorker("b");
        Assert.Null(await AskAsync("a"));
        await IssueAsync("Waiting for the certificate requests of b.");
        Assert.Null(Published);
        Assert.Null(await AskAsync("b"));
        await IssueAsync("Bootstrapping the cluster on a.", "b is admitted once a member with quorum answers.");
        Enrollment first = Assert.IsType<Enrollment>(await AskAsync("a"));
        Assert.Null(await AskAsync("b"));

        _members.Add(FakeCluster.Node(1, "a", NodeState.Up));
        await IssueAsync("Added b");
        _members.Add(FakeCluster.Node(5, "b", NodeState.Absent) with { Addresses = [Address], Founder = false });
        await IssueAsync("", "Issued a certificate for b.");

        Enrollment second = Assert.IsType<Enrollment>(await AskAsync("b"));
        Assert.Equal((5u, first.Self), (second.Self.Id, second.Initial));
        Assert.Equal("POST v1/nodes", Assert.Single(_changes));
    }

    [Fact]
    public async Task An_issuer_neither_overwrites_nor_uses_the_ca_of_another_cluster_that_was_stored_first()
    {
        using var other = CertificateAuthority.Create("other", 1000, DateTimeOffset.UtcNow);
        Put(_chart.SecretPath, "data", new JsonObject());
        _beforePatch = () => PutSecret(other);
        Assert.Null(await AskAsync("a"));

        await IssueAsync("The CA is that of cluster other, not test.");

        Assert.Null(Published);
    }

    [Fact]
    public async Task A_member_is_removed_neither_by_an_uninstall_nor_before_it_is_proven_stopped()
    {
        await BootstrapAsync();
        _objects.Remove("api/v1/nodes/a");
        _members.Add(FakeCluster.Node(1, "a", NodeState.Down));
        await IssueAsync("Draining a.");
        _members[0] = FakeCluster.Node(1, "a", NodeState.Fenced);
        _objects.Remove(DaemonSet);
        await IssueAsync($"{DaemonSet} does not exist.");
        Assert.Equal("PATCH v1/nodes/a", Assert.Single(_changes));

        Put(DaemonSet, "spec", new JsonObject());
        await IssueAsync("Removed a.");
        Assert.Equal("DELETE v1/nodes/a", _changes[^1]);
    }

    [Fact]
    public async Task A_worker_logs_why_it_was_denied()
    {
        Assert.Null(await AskAsync("a"));
        _objects.Remove("api/v1/nodes/a");
        await IssueAsync("The DaemonSet selects no running Node.");

        Assert.Null(await AskAsync("a"));
        AssertLogged("has failed: the DaemonSet does not select a Node a.");
    }

    [Fact]
    public async Task A_worker_takes_no_certificate_of_a_ca_that_was_replaced_since()
    {
        await BootstrapAsync();
        Put(_chart.SecretPath, "data", new JsonObject());
        await IssueAsync("Created the CA of cluster test.");

        Assert.Null(await AskAsync("a"));
        AssertLogged("the CA or the members have changed since");
    }

    [Fact]
    public async Task An_enrolled_worker_starts_without_a_roster_but_not_with_that_of_another_cluster()
    {
        await BootstrapAsync();
        Enrollment own = Assert.IsType<Enrollment>(await AskAsync("a"));
        StateFolder folder = new(_root["a"]);
        folder.Save(own);
        folder.Configure(1, "cluster: test");
        Assert.Same(own, await AskAsync("a", own));
        _objects.Remove(_chart.RosterPath);
        Worker worker = new(_kubernetes, _chart, folder, new RoundLog(_output));
        Assert.Equal(own, await Eventually.Ends(worker.EnrollAsync("a", Address, CancellationToken.None), "the start"));

        string other = JsonSerializer.Serialize(new Roster(own.Self with { Key = "other" }, []), EnrollmentJson.Default.Roster);
        Put(_chart.RosterPath, "data", new JsonObject { [Installation.RosterItem] = other });

        Assert.Null(await AskAsync("a", own));
        Assert.False(folder.IsConfigured);
    }

    private async Task BootstrapAsync()
    {
        Assert.Null(await AskAsync("a"));
        await IssueAsync("Bootstrapping the cluster on a.", "Issued a certificate for a.");
    }

    /// <summary>Runs one round of a new issuer for each expected text. Its own loop would pause by the real clock.</summary>
    private async Task IssueAsync(params string[] logged)
    {
        foreach (string text in logged)
        {
            RoundLog log = new(_output);
            using MemberApi members = new(_server.Address.Port, log);
            Issuer issuer = new(_kubernetes, _chart, new Signer(_chart, "test", log), members, log);
            await log.TryAsync(() => issuer.RoundAsync(CancellationToken.None));
            AssertLogged(text);
        }
    }

    private Task<Enrollment?> AskAsync(string node, Enrollment? stored = null)
    {
        _caller = node;
        return _clients[node].AdvanceAsync(_kubernetes.Begin(Eventually.Deadline, CancellationToken.None), node, Address, stored);
    }

    private void AssertLogged(string text) => Assert.Contains(text, _output.ToString(), StringComparison.Ordinal);

    private void AddWorker(string node)
    {
        Put($"api/v1/nodes/{node}", "status", JsonNode.Parse("""{ "addresses": [{ "address": "127.0.0.1" }] }""")!);
        StateFolder folder = new(_root[node]);
        folder.PrepareKey(node);
        _clients[node] = new EnrollmentClient(_chart, folder, new RoundLog(_output));
    }

    private void PutSecret(CertificateAuthority ca)
    {
        using ECDsa key = ca.Certificate.GetECDsaPrivateKey()!;
        Put(_chart.SecretPath, "data", new JsonObject
        {
            ["ca.crt"] = KubeJson.Encode(ca.Certificate.ExportCertificatePem()),
            ["ca.key"] = KubeJson.Encode(key.ExportPkcs8PrivateKeyPem()),
        });
    }

    private void Put(string path, string section, JsonNode content) => _objects[path] = new JsonObject
    {
        ["metadata"] = new JsonObject { ["name"] = path.Split('/')[^1], ["resourceVersion"] = $"{Guid.NewGuid()}" },
        [section] = content,
    };

    private async Task AnswerAsync(HttpContext http)
    {
        using StreamReader reader = new(http.Request.Body);
        (int status, string body) = Answer(http.Request.Method, http.Request.Path.Value![1..], await reader.ReadToEndAsync());
        http.Response.StatusCode = status;
        await http.Response.WriteAsync(body);
    }

    private (int Status, string Body) Answer(string method, string path, string body)
    {
        switch (method)
        {
            case "GET" when path == "v1/nodes":
                string list = JsonSerializer.Serialize(new NodeList(_members), ApiJson.Default.NodeList);
                return _members.Count == 0 ? (503, "no quorum") : (200, list);
            case not "GET" when path.StartsWith("v1/", StringComparison.Ordinal):
                _changes.Add($"{method} {path}");
                return Answer("GET", "v1/nodes/a", "");
            case "GET" when path == "v1/nodes/a":
                return (200, JsonSerializer.Serialize(_members[0], ApiJson.Default.NodeDocument));
            case "GET" when path is "api/v1/nodes" or Installation.RequestsPath:
                var items = _objects.Where(each => each.Key.StartsWith(path, StringComparison.Ordinal));
                return (200, "{ \"items\": [" + string.Join(',', items.Select(each => each.Value.ToJsonString())) + "] }");
            case "POST":
                JsonNode request = JsonNode.Parse(body)!;
                request["metadata"]!["name"] = _caller;
                request["spec"]!["username"] = _chart.WorkerAccount;
                request["spec"]!["extra"] = JsonNode.Parse($$"""{ "authentication.kubernetes.io/node-name": ["{{_caller}}"] }""");
                request["status"] = new JsonObject();
                _objects.Add($"{path}/{_caller}", request);
                return (201, request.ToJsonString());
            case "PATCH":
                _beforePatch?.Invoke();
                JsonNode patch = JsonNode.Parse(body)!;
                string section = patch["data"] is null ? "status" : "data";
                JsonNode target = _objects[section == "data" ? path : path[..path.LastIndexOf('/')]];
                string version = KubeApi.Text(patch, "metadata", "resourceVersion");
                if (version.Length > 0 && version != KubeApi.Text(target, "metadata", "resourceVersion"))
                {
                    return (409, "{}");
                }

                patch[section]!.AsObject().ToList().ForEach(each => target[section]![each.Key] = each.Value!.DeepClone());
                return (200, "{}");
            default:
                return _objects.TryGetValue(path, out JsonNode? found) ? (200, found.ToJsonString()) : (404, "{}");
        }
    }
}
