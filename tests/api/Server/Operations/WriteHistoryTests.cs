using System.Text.Json;
using Cluster.Api.Archive.Records;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>Every write is in the history, with who made it.</summary>
public sealed class WriteHistoryTests
{
    // The first two only ask. A supervisor's report has no author, and has a test of its own.
    private static readonly string[] s_withoutAuthor =
        ["POST /v1/quorum/simulate", "POST /v1/fencing/devices/{name}/probe", "PUT /v1/services/{name}/report"];

    [Fact]
    public async Task Every_writing_route_of_the_OpenAPI_document_names_its_author_in_the_history()
    {
        await using ApiFixture described = await ApiFixture.StartAsync();
        ApiDocument document = await ApiDocument.ReadAsync(described);
        OperationRow[] writes =
            [.. document.Operations.Keys.Except(s_withoutAuthor).Select(OperationRows.Of)
                .Where(row => row.Method != HttpMethod.Get)];
        Assert.NotEmpty(writes);
        List<string> silent = [];
        foreach (OperationRow row in writes)
        {
            await using ApiFixture api = await StartAsync(row);
            api.Client.DefaultRequestHeaders.Add("Cluster-Who", "grace");
            using HttpResponseMessage response = await api.SendAsync(
                row.Method,
                row.Path.Replace("who=ada", "who=grace", StringComparison.Ordinal),
                row.Body?.Replace("\"ada\"", "\"grace\"", StringComparison.Ordinal));
            Assert.True(response.IsSuccessStatusCode, $"{row}: {await response.Content.ReadAsStringAsync()}");
            string author = row.Path == "/v1/join" ? "join token t1a2b3c4" : "grace";
            if (!Events(api).Select(each => JsonSerializer.Serialize(each, ApiJson.Default.CloudEvent))
                .Any(text => HistoryFacts.Of(text).Who.Contains(author)))
            {
                silent.Add(row.Operation);
            }
        }

        Assert.Empty(silent);
    }

    [Fact]
    public async Task Failures_and_the_move_are_recorded_once_and_without_the_output_of_the_agent()
    {
        await using ApiFixture api = await StartAsync(OperationRows.Of("PUT /v1/services/{name}/report"));
        ServiceDocument web = (await api.Cluster.ReadServicesAsync(default)).Services[0];
        ServiceCondition running = web.Reports.Single(each => each.Node == "n1").Condition;
        ServiceCondition failed = running with { Restarts = 1, Problem = "the check of ip failed: hunter2" };

        await ReportAsync(api, failed with { Phase = ServicePhase.Starting });
        await ReportAsync(api, failed);
        await ReportAsync(api, failed);
        await ReportAsync(api, failed with { Phase = ServicePhase.Stopped, FailedRound = web.Definition.Round });
        api.Cluster.Self = "n2";
        await ReportAsync(api, running);

        CloudEvent[] events = [.. Events(api).Where(each => each.Subject == "services/web")];
        Assert.Equal(
            "failed started failed stopped moved started",
            string.Join(' ', events.Select(each => each.Type["cluster.service-".Length..])));
        ServiceFailedData[] failures = [.. events.Select(each => each.Data).OfType<ServiceFailedData>()];
        Assert.Equal(("restart", "give-up"), (failures[0].Action, failures[1].Action));
        Assert.Equal("the check of ip failed: ***", failures[0].Detail);
        ServiceMovedData moved = Assert.IsType<ServiceMovedData>(events[4].Data);
        Assert.Equal(("n1", "n2"), (moved.FormerNode, moved.Node));
    }

    [Theory]
    [InlineData("PUT /v1/services/{name}")]
    [InlineData("POST /v1/services/{name}/stop")]
    [InlineData("DELETE /v1/services/{name}")]
    public async Task A_write_of_a_service_with_a_stale_version_changes_nothing(string operation)
    {
        OperationRow row = OperationRows.Of(operation);
        await using ApiFixture api = await StartAsync(OperationRows.Of("DELETE /v1/services/{name}"));
        using HttpResponseMessage read = await api.SendAsync(HttpMethod.Get, "/v1/services/web");

        api.Client.DefaultRequestHeaders.IfMatch.ParseAdd("\"1\"");
        using HttpResponseMessage stale = await api.SendAsync(row.Method, row.Path, row.Body);
        await ApiFixture.AssertProblemAsync(stale, 412, "changed-meanwhile");
        Assert.Equal(0, api.Cluster.Submitted);

        api.Client.DefaultRequestHeaders.IfMatch.Clear();
        api.Client.DefaultRequestHeaders.IfMatch.Add(read.Headers.ETag!);
        using HttpResponseMessage current = await api.SendAsync(row.Method, row.Path, row.Body);
        Assert.True(current.IsSuccessStatusCode, await current.Content.ReadAsStringAsync());
        Assert.NotEqual(read.Headers.ETag, current.Headers.ETag);
    }

    private static async Task ReportAsync(ApiFixture api, ServiceCondition condition)
    {
        ServiceList list = await api.Cluster.ReadServicesAsync(default);
        ServiceReportRequest report = new()
        {
            Incarnation = list.Hosts.Single(each => each.Name == list.AnsweredBy).Incarnation,
            BasedOn = list.Services[0].Reports.Single(each => each.Node == list.AnsweredBy).Version,
            ServiceVersion = list.Services[0].Version,
            Holds = condition.Phase != ServicePhase.Stopped,
            Condition = condition,
        };
        using HttpResponseMessage response = await api.SendAsync(
            HttpMethod.Put, "/v1/services/web/report", JsonSerializer.Serialize(report, ApiJson.Default.ServiceReportRequest));
        Assert.True(response.IsSuccessStatusCode, await response.Content.ReadAsStringAsync());
    }

    private static CloudEvent[] Events(ApiFixture api) =>
        [.. api.Cluster.Caused.Select(each => EventProjection.Of(each, "test"))];

    private static Task<ApiFixture> StartAsync(OperationRow row)
    {
        FakeCluster cluster = ExampleCluster.Make();
        cluster.FeatureLevel = Membership.FeatureLevels.Understood;
        row.Before?.Invoke(cluster);
        cluster.Caused.Clear();
        return ApiFixture.StartAsync(cluster, fencing: ExampleCluster.Bench().Engine);
    }
}
