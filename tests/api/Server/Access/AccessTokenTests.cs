using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Access;

public sealed class AccessTokenTests
{
    [Fact]
    public async Task An_admin_issues_a_token_whose_bearer_stands_with_what_he_changes()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage issued = await api.PostAsync("/v1/tokens", """{"who":"Ada","role":"operator","name":"night-shift"}""");
        Assert.Equal(HttpStatusCode.Created, issued.StatusCode);
        JsonElement answer = await ApiFixture.JsonAsync(issued);
        Assert.Equal("operator", answer.GetProperty("document").GetProperty("role").GetString());
        string token = answer.GetProperty("token").GetString()!;

        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using HttpResponseMessage fenced = await api.PostAsync("/v1/nodes/n3/fence", """{"reason":"hangs"}""");
        Assert.Equal(HttpStatusCode.Accepted, fenced.StatusCode);
        using HttpResponseMessage drained = await api.PostAsync("/v1/nodes/n2/drain", """{"who":"Ada","on":true}""");
        Assert.Equal(HttpStatusCode.OK, drained.StatusCode);
        Assert.Equal("night-shift", api.Cluster.Commands.Single(command => command.FenceOpen is not null).FenceOpen.Requester);
        Assert.Equal("Ada (night-shift)", api.Cluster.Commands.Single(command => command.NodeConfigure is not null).NodeConfigure.Who);
    }

    [Fact]
    public async Task The_bearer_of_a_token_called_cluster_does_not_pass_for_the_cluster_itself()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage issued = await api.PostAsync("/v1/tokens", """{"who":"Ada","role":"operator","name":"cluster"}""");
        string token = (await ApiFixture.JsonAsync(issued)).GetProperty("token").GetString()!;
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using HttpResponseMessage fenced = await api.PostAsync("/v1/nodes/n3/fence", """{"reason":"hangs"}""");
        await ApiFixture.AssertProblemAsync(fenced, 400, "invalid-body");
        Assert.DoesNotContain(api.Cluster.Commands, command => command.FenceOpen is not null);
    }

    [Theory]
    [InlineData("""{"who":"Ada","role":"operator"}""", "'name'")]
    [InlineData("""{"who":"Ada","role":"operator","name":"Ada Lovelace"}""", "'name'")]
    [InlineData("""{"who":"Ada","name":"ada"}""", "'role'")]
    [InlineData("""{"who":"Ada","role":"operator","name":"ada","uses":3}""", "'uses'")]
    public async Task A_request_that_is_half_one_kind_and_half_the_other_is_refused(string body, string named)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage response = await api.PostAsync("/v1/tokens", body);
        JsonElement problem = await ApiFixture.AssertProblemAsync(response, 400, "invalid-body");
        Assert.Contains(named, problem.GetProperty("detail").GetString(), StringComparison.Ordinal);
        Assert.Equal(0, api.Cluster.Submitted);
    }

    [Fact]
    public async Task What_is_no_good_token_gets_nobody_in_even_where_nobody_needs_one()
    {
        var cluster = new FakeCluster();
        string good = RoleTests.Issue(cluster, ApiRole.Viewer);
        string revoked = RoleTests.Issue(cluster, ApiRole.Operator, isRevoked: true);
        string expired = RoleTests.Issue(cluster, ApiRole.Admin, TimeSpan.FromSeconds(-1));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Admin);
        foreach (string shown in new[] { $"Bearer {revoked}", $"Bearer {expired}", $"Bearer {good}x", "Bearer viewer.x", "Bearer x", "Basic eDp5", "Bearer " })
        {
            using HttpRequestMessage request = new(HttpMethod.Get, "/v1/cluster");
            Assert.True(request.Headers.TryAddWithoutValidation("Authorization", shown));
            using HttpResponseMessage response = await api.Client.SendAsync(request);
            JsonElement problem = await ApiFixture.AssertProblemAsync(response, 401, "not-authenticated");
            Assert.Equal("Bearer", response.Headers.WwwAuthenticate.Single().Scheme);
            Assert.DoesNotContain(good.Split('.')[1], problem.ToString(), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Whoever_tries_many_secrets_at_once_is_told_to_wait()
    {
        ApiLimits limits = ApiFixture.ShortLimits with { RefusalPause = TimeSpan.FromHours(1), RefusalsAtOnce = 3 };
        await using ApiFixture api = await ApiFixture.StartAsync(limits: limits);
        Task<HttpStatusCode>[] answers = [.. Enumerable.Range(0, 4).Select(async _ =>
        {
            using HttpRequestMessage request = new(HttpMethod.Get, "/v1/cluster");
            request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", "admin.guess");
            using HttpResponseMessage response = await api.Client.SendAsync(request);
            return response.StatusCode;
        })];
        Assert.Equal(HttpStatusCode.TooManyRequests, await await Task.WhenAny(answers));
        Assert.Equal(3, answers.Count(answer => !answer.IsCompleted));
        using HttpResponseMessage other = await api.Client.GetAsync("/v1/cluster");
        Assert.Equal(HttpStatusCode.OK, other.StatusCode);
    }

    [Fact]
    public async Task The_unix_socket_takes_no_token()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(anonymous: null);
        using HttpResponseMessage byTcp = await api.Client.GetAsync("/v1/tokens");
        Assert.Equal(HttpStatusCode.Unauthorized, byTcp.StatusCode);
        using HttpClient local = api.SocketClient();
        using HttpResponseMessage bySocket = await local.GetAsync("/v1/tokens");
        Assert.Equal(HttpStatusCode.OK, bySocket.StatusCode);
    }

    [Fact]
    public async Task An_access_token_adds_no_node_and_a_join_token_opens_no_door()
    {
        var cluster = new FakeCluster();
        string access = RoleTests.Issue(cluster, ApiRole.Admin);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        using HttpResponseMessage join = await api.PostAsync("/v1/join", $$"""{"token":"{{access}}","name":"n4","addresses":["10.0.0.4:7101"]}""");
        await ApiFixture.AssertProblemAsync(join, 403, "not-admitted");

        using HttpResponseMessage issued = await api.PostAsync("/v1/tokens", """{"who":"Ada"}""");
        string token = (await ApiFixture.JsonAsync(issued)).GetProperty("token").GetString()!;
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using HttpResponseMessage read = await api.Client.GetAsync("/v1/cluster");
        await ApiFixture.AssertProblemAsync(read, 401, "not-authenticated");
    }
}
