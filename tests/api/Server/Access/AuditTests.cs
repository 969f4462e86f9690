using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Tests.Support;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Api.Server.Tests.Access;

/// <summary>Who did what, whence, and what came of it: nobody can hide it, or have it stand under another name.</summary>
public sealed class AuditTests : IDisposable
{
    private const int Done = 5801;
    private const int Denied = 5802;
    private const int Refused = 5803;
    private const int Flood = 5804;
    private const int LeftOut = 5805;

    private readonly KeptLog _log = new();

    public void Dispose() => _log.Dispose();

    [Fact]
    public async Task An_operator_who_turns_the_log_down_is_written_down_all_the_same()
    {
        await using ApiFixture api = await StartAsync(ApiRole.Operator);
        using HttpResponseMessage quiet = await api.SendAsync(HttpMethod.Put, "/v1/log-level", """{"level":"critical","minutes":5}""");
        using HttpResponseMessage drained = await api.PostAsync("/v1/nodes/n2/drain", "{}");
        using HttpResponseMessage denied = await api.PostAsync("/v1/tokens", "{}");

        string[] lines = await LinesAsync(Done, 2);
        Assert.Matches(@"^PUT /v1/log-level by operator, 127\.0\.0\.1:\d+: Changing the log level to critical: status 200$", lines[0]);
        Assert.EndsWith(": Draining n2: status 200", lines[1], StringComparison.Ordinal);
        Assert.StartsWith("Denied: POST /v1/tokens by operator", Assert.Single(_log.Of(Denied)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_humans_word_bears_the_name_of_who_gave_it_whatever_name_he_says()
    {
        await using ApiFixture api = await StartAsync(ApiRole.Operator);
        api.Cluster.Nodes[2] = api.Cluster.Nodes[2] with { State = NodeState.Down };
        using HttpResponseMessage confirmed = await api.PostAsync("/v1/nodes/n3/confirm-fenced", """{"who":"ada","node":"n3"}""");
        Assert.Equal(HttpStatusCode.OK, confirmed.StatusCode);
        Assert.Equal("ada (operator)", Assert.Single(api.Cluster.Commands).FenceConfirm.Who);
    }

    [Fact]
    public async Task On_the_unix_socket_the_kernel_says_who_it_was()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(anonymous: null, log: _log);
        api.Cluster.Nodes[2] = api.Cluster.Nodes[2] with { State = NodeState.Down };
        string origin = $"uid {(await ProcessRunner.RunAsync("id", ["-u"], Eventually.Deadline)).Output.Trim()} by the Unix socket";
        using HttpClient local = api.SocketClient();
        using HttpResponseMessage confirmed = await local.PostAsync("/v1/nodes/n3/confirm-fenced", Json("""{"who":"ada","node":"n3"}"""));
        using HttpResponseMessage left = await local.PostAsync("/v1/nodes/n1/leave", Json("""{"who":"ada","force":true}"""));

        Assert.Equal(origin, api.Cluster.Commands[0].FenceConfirm.Whence);
        Assert.Equal(
            $"POST /v1/nodes/n1/leave by {origin}: The graceful leave of n1, requested by ada, even if quorum is lost: status 202", (await LinesAsync(Done, 2))[1]);
    }

    [Fact]
    public async Task What_was_asked_stands_there_and_no_secret()
    {
        await using ApiFixture api = await StartAsync(ApiRole.Admin);
        using HttpResponseMessage issued = await api.PostAsync("/v1/tokens", """{"role":"admin","name":"eve"}""");
        using HttpResponseMessage tried = await api.SendAsync(HttpMethod.Delete, "/v1/tokens/eve?dryRun=true");

        string[] lines = await LinesAsync(Done, 2);
        Assert.EndsWith(": Issuing the access token eve (role admin): status 201", lines[0], StringComparison.Ordinal);
        Assert.Matches(@"^DELETE /v1/tokens/eve\?dryRun=true by admin, .*: Revoking the token eve: status 200, dry run: nothing was changed$", lines[1]);
        Assert.DoesNotContain((await ApiFixture.JsonAsync(issued)).GetProperty("token").GetString()!.Split('.')[1], string.Concat(lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task So_do_reads_that_take_more_than_a_viewer_and_no_others()
    {
        await using ApiFixture api = await StartAsync(ApiRole.Admin);
        foreach (string path in new[] { "/v1/cluster", "/v1/fencing/agents/ipmi", "/v1/fencing/agents/exec:fence_apc", "/v1/backup" })
        {
            using HttpResponseMessage read = await api.Client.GetAsync(path);
        }

        Assert.Equal(["/v1/fencing/agents/exec:fence_apc", "/v1/backup"], (await LinesAsync(Done, 2)).Select(line => line.Split(' ')[1]));
    }

    [Fact]
    public async Task Who_guesses_join_tokens_waits_like_who_guesses_others_and_has_done_no_deed()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(limits: ApiFixture.ShortLimits with { RefusalsAtOnce = 0 }, log: _log);
        using HttpResponseMessage guess = await api.PostAsync("/v1/join", """{"token":"t00000000.AAAA","name":"n4","addresses":["10.0.0.4:7101"]}""");
        await ApiFixture.AssertProblemAsync(guess, 429, "too-many-tries");
        Assert.StartsWith("Denied: POST /v1/join from 127.0.0.1", Assert.Single(_log.Of(Refused)), StringComparison.Ordinal);
        Assert.Empty(_log.Of(Done));
    }

    [Fact]
    public void A_flood_of_refusals_is_counted_and_crowds_out_no_deed()
    {
        var time = new FakeTimeProvider();
        using ILoggerFactory logs = LoggerFactory.Create(_log.AddTo);
        var audit = new AuditLog(logs.CreateLogger<AuditLog>(), new ApiLimits { RefusalsLoggedPerMinute = 3 }, time);
        HttpRequest request = new DefaultHttpContext().Request;
        var stranger = new Caller("", null, "somewhere");
        for (int tries = 0; tries < 1000; tries++)
        {
            audit.Refused(request, stranger, "no");
        }

        audit.Done(request, stranger, "yes");
        Assert.Equal((3, 1, 1), (_log.Of(Refused).Length, _log.Of(Flood).Length, _log.Of(Done).Length));

        time.Advance(TimeSpan.FromMinutes(1));
        audit.Refused(request, stranger, "no");
        Assert.Equal(4, _log.Of(Refused).Length);
        Assert.StartsWith("997 denied requests", Assert.Single(_log.Of(LeftOut)), StringComparison.Ordinal);
    }

    private static StringContent Json(string body) => new(body, Encoding.UTF8, "application/json");

    private async Task<ApiFixture> StartAsync(ApiRole role)
    {
        ApiFixture api = await ApiFixture.StartAsync(anonymous: null, log: _log);
        api.Client.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", RoleTests.Issue(api.Cluster, role));
        return api;
    }

    /// <summary>A line is written when its answer is out.</summary>
    private async Task<string[]> LinesAsync(int number, int count)
    {
        await Eventually.Holds(() => _log.Of(number).Length >= count, $"{count} lines of event {number}");
        return _log.Of(number);
    }
}
