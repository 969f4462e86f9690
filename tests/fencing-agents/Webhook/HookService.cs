using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Cluster.Tests.HttpSimulator;
using Microsoft.AspNetCore.Http;

namespace Cluster.Fencing.Webhook.Tests;

/// <summary>A service as an operator would write it: it checks what it is sent, and switches a variable. And an agent that uses it.</summary>
internal sealed class HookService : IAsyncDisposable
{
    public const string Secret = "hunter2hunter2hunter2";

    private readonly TemporaryFolder _folder = new();
    private readonly Lock _lock = new();
    private readonly List<JsonObject> _requests = [];
    private readonly List<string> _complaints = [];
    private SmallHttpServer? _server;
    private IFenceAgent? _agent;

    public bool On { get; private set; } = true;

    /// <summary>Answers in its place; null for the usual answer.</summary>
    public Func<JsonObject, HttpContext, Task<bool>>? Instead { get; set; }

    /// <summary>Changes the usual answer.</summary>
    public Action<JsonObject>? Distort { get; set; }

    public bool Obeys { get; set; } = true;

    public Uri Address => _server!.Address;

    public string[] Actions
    {
        get
        {
            lock (_lock)
            {
                return [.. _requests.Select(request => (string)request["action"]!)];
            }
        }
    }

    public JsonObject[] Requests
    {
        get
        {
            lock (_lock)
            {
                return [.. _requests];
            }
        }
    }

    public string[] Complaints
    {
        get
        {
            lock (_lock)
            {
                return [.. _complaints];
            }
        }
    }

    public static async Task<HookService> StartAsync(X509Certificate2? certificate = null, params (string Name, string Value)[] parameters)
    {
        var service = new HookService();
        service._server = await SmallHttpServer.StartAsync(service.AnswerAsync, certificate);
        service._folder.Secret("secret", Secret);
        var all = new Dictionary<string, string> { ["url"] = $"{service.Address}fence", ["secret"] = "file:secret", ["pollMs"] = "50" };
        foreach (var (name, value) in parameters)
        {
            all[name] = value.Replace("FOLDER", service._folder.Path, StringComparison.Ordinal);
        }

        service._agent = new WebhookAgentFactory().Create(new FenceDevice("dev1", "webhook", ["n1"], all), new SecretSource(service._folder.Path));
        return service;
    }

    public Task<FenceResult> RunAsync(FenceAction action, double seconds = 20) => _agent!.ExecuteAsync(
        new FenceRequest("n1", action, TimeSpan.FromSeconds(seconds)) { Plugs = ["outlet-7"] }, TestContext.Current.CancellationToken);

    public Task<FenceProbe> ProbeAsync(params string[] plugs) =>
        _agent!.ProbeAsync(new ProbeRequest("n1", TimeSpan.FromSeconds(20)) { Plugs = plugs }, TestContext.Current.CancellationToken);

    public void Write(string name, string content) => File.WriteAllText(_folder[name], content);

    public void WriteSecret(string content) => _folder.Secret("secret", content);

    public async ValueTask DisposeAsync()
    {
        if (_agent is not null)
        {
            await _agent.DisposeAsync();
        }

        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task AnswerAsync(HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body);
        if (Complaint(http.Request, body.ToArray()) is { } complaint)
        {
            lock (_lock)
            {
                _complaints.Add(complaint);
            }

            http.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return;
        }

        var request = JsonNode.Parse(body.ToArray())!.AsObject();
        lock (_lock)
        {
            _requests.Add(request);
        }

        if (Instead is { } instead && await instead(request, http))
        {
            return;
        }

        var action = (string)request["action"]!;
        if (Obeys && action is "off" or "on")
        {
            On = Obeys ? action == "on" : On;
        }

        var answer = new JsonObject
        {
            ["id"] = (string)request["id"]!,
            ["target"] = (string)request["target"]!,
            ["power"] = On ? "on" : "off",
            ["detail"] = "as you wish",
        };
        Distort?.Invoke(answer);
        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(answer.ToJsonString());
    }

    // Written apart from what is under test.
    private static string? Complaint(HttpRequest request, byte[] body)
    {
        if (request.Method != "POST" || request.ContentType != "application/json")
        {
            return $"{request.Method} {request.ContentType}";
        }

        var timestamp = request.Headers["Cluster-Timestamp"].ToString();
        if (!long.TryParse(timestamp, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            || Math.Abs(DateTimeOffset.UtcNow.ToUnixTimeSeconds() - seconds) > 300)
        {
            return $"timestamp '{timestamp}'";
        }

        using var hmac = new HMACSHA256(Encoding.UTF8.GetBytes(Secret));
        hmac.TransformBlock(Encoding.UTF8.GetBytes(timestamp + "."), 0, timestamp.Length + 1, null, 0);
        hmac.TransformFinalBlock(body, 0, body.Length);
        var expected = "v1=" + Convert.ToHexString(hmac.Hash!).ToLowerInvariant();
        return request.Headers["Cluster-Signature"].ToString() == expected ? null : "signature";
    }
}
