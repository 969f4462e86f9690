using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Access;

/// <summary>Every operation that the OpenAPI document names, asked by everybody who may and who may not.</summary>
public sealed class RoleTests
{
    private static readonly string[] s_open = ["POST /v1/join", "GET /healthz/live", "GET /healthz/ready"];

    private static readonly string[] s_forOperators =
    [
        "POST /v1/nodes/{name}/fence", "POST /v1/nodes/{name}/confirm-fenced", "POST /v1/nodes/{name}/unfence", "POST /v1/nodes/{name}/drain", "POST /v1/nodes/{name}/maintenance",
        "POST /v1/nodes/{name}/leave", "POST /v1/fencing/operations/{id}/override", "POST /v1/fencing/devices/{name}/probe", "POST /v1/quorum/assemble", "DELETE /v1/locks/{space}/orphans", "DELETE /v1/locks/{space}/sessions", "PUT /v1/log-level",
        "GET /v1/fencing/devices/{name}/targets", "POST /v1/nodes/{name}/fence-drill", "POST /v1/fencing/operations/{id}/cancel",
        "POST /v1/services/{name}/start", "POST /v1/services/{name}/stop", "POST /v1/services/{name}/move",
        "POST /v1/services/{name}/restart", "POST /v1/services/{name}/unmanage", "POST /v1/services/{name}/manage",
    ];

    private static readonly string[] s_forAdmins =
    [
        "POST /v1/cluster/shutdown", "POST /v1/upgrade/hold", "POST /v1/upgrade/finalize",
        "POST /v1/services", "PUT /v1/services/{name}", "DELETE /v1/services/{name}", "PUT /v1/services/{name}/report",
        "POST /v1/nodes", "PATCH /v1/nodes/{name}", "DELETE /v1/nodes/{name}", "PATCH /v1/settings", "PUT /v1/fencing/devices/{name}", "DELETE /v1/fencing/devices/{name}",
        "PUT /v1/fencing/topology", "GET /v1/tokens", "POST /v1/tokens", "DELETE /v1/tokens/{id}", "GET /v1/backup",
        "GET /v1/revocations", "POST /v1/revocations",
        "GET /v1/nodes/{name}/report",
    ];

    [Fact]
    public async Task Every_operation_is_for_the_role_that_the_document_says_and_for_no_lower_one()
    {
        var cluster = new FakeCluster();
        Dictionary<ApiRole, string> tokens = Enum.GetValues<ApiRole>().ToDictionary(role => role, role => Issue(cluster, role));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: null);
        foreach (string operation in await OperationsAsync(api, tokens[ApiRole.Viewer]))
        {
            ApiRole? needed = s_open.Contains(operation) ? null
                : s_forAdmins.Contains(operation) ? ApiRole.Admin
                : s_forOperators.Contains(operation) ? ApiRole.Operator
                : ApiRole.Viewer;
            HttpStatusCode nobody = await AskAsync(api, operation, token: null);
            Assert.True(needed is null ? nobody != HttpStatusCode.Unauthorized : nobody == HttpStatusCode.Unauthorized, $"{operation} answered {nobody} to nobody in particular");
            foreach ((ApiRole role, string token) in tokens)
            {
                HttpStatusCode status = await AskAsync(api, operation, token);
                bool denied = status is HttpStatusCode.Unauthorized || (status == HttpStatusCode.Forbidden && needed is not null);
                Assert.True(denied == (role < (needed ?? ApiRole.Viewer)), $"{operation} answered {status} to the role {role}");
            }
        }

        Assert.Equal(0, cluster.Submitted);
    }

    [Fact]
    public async Task Only_an_admin_names_programs_that_the_daemon_runs()
    {
        var cluster = new FakeCluster();
        (string lower, string owner) = (Issue(cluster, ApiRole.Operator), Issue(cluster, ApiRole.Admin));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        foreach (string agent in new[] { "exec:%2Fhome%2Fmallory%2Fx", "exec:fence_apc", "stonith:external%2Fssh", "exec%253Afence_apc" })
        {
            using HttpResponseMessage nobody = await SendAsync(api, HttpMethod.Get, $"/v1/fencing/agents/{agent}", token: null);
            await ApiFixture.AssertProblemAsync(nobody, 401, "not-authenticated");
            using HttpResponseMessage other = await SendAsync(api, HttpMethod.Get, $"/v1/fencing/agents/{agent}", lower);
            await ApiFixture.AssertProblemAsync(other, 403, "forbidden");
            using HttpResponseMessage admin = await SendAsync(api, HttpMethod.Get, $"/v1/fencing/agents/{agent}", owner);
            await ApiFixture.AssertProblemAsync(admin, 404, "unknown-agent");
        }
    }

    /// <summary>Adds an access token, good for an hour.</summary>
    internal static string Issue(FakeCluster cluster, ApiRole role, TimeSpan? validFor = null, bool isRevoked = false)
    {
        SecretToken token = SecretToken.Draw(fingerprint: null) with { Id = $"{role}".ToLowerInvariant() };
        long expires = (DateTimeOffset.UtcNow + (validFor ?? TimeSpan.FromHours(1))).ToUnixTimeMilliseconds();
        cluster.Tokens.Add(new KnownToken(token.Id, token.SecretHash(), expires, 0, 0, "Ada", isRevoked, role));
        return token.Text();
    }

    private static async Task<List<string>> OperationsAsync(ApiFixture api, string token)
    {
        using HttpResponseMessage response = await SendAsync(api, HttpMethod.Get, "/openapi/v1.json", token);
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        JsonElement document = await ApiFixture.JsonAsync(response);
        List<string> operations =
            [.. document.GetProperty("paths").EnumerateObject().SelectMany(path => path.Value.EnumerateObject().Select(method => $"{method.Name.ToUpperInvariant()} {path.Name}"))];
        Assert.All([.. s_open, .. s_forOperators, .. s_forAdmins], each => Assert.Contains(each, operations));
        return operations;
    }

    /// <summary>With a body that no operation takes: whoever is let through changes nothing all the same.</summary>
    private static async Task<HttpStatusCode> AskAsync(ApiFixture api, string operation, string? token)
    {
        string[] parts = operation.Split(' ');
        string path = parts[1].Replace("{name}", "nobody", StringComparison.Ordinal).Replace("{id}", "0", StringComparison.Ordinal)
            .Replace("{agent}", "none", StringComparison.Ordinal).Replace("{space}", "none", StringComparison.Ordinal);
        using HttpResponseMessage response = await SendAsync(api, new HttpMethod(parts[0]), path == "/v1/events" ? "/v1/events?limit=1" : path, token);
        return response.StatusCode;
    }

    private static async Task<HttpResponseMessage> SendAsync(ApiFixture api, HttpMethod method, string path, string? token)
    {
        using HttpRequestMessage request = new(method, path);
        request.Content = method == HttpMethod.Get ? null : new StringContent("[]", Encoding.UTF8, "application/json");
        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        return await api.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }
}
