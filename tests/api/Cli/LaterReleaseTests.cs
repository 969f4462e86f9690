using System.Net;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Cluster.Api.Cli.Tests;

/// <summary>clusterctl against a daemon that has an unknown word in every enum, and unknown settings.</summary>
public sealed class LaterReleaseTests
{
    private static readonly Type[] s_enums =
        [.. typeof(ApiJson).Assembly.GetTypes().Where(type => type.IsEnum)];

    [Theory]
    [InlineData("status", "later-up")]
    [InlineData("status --match n* --json", "later-up")]
    [InlineData("nodes", "later-up")]
    [InlineData("nodes show n2", "later-up")]
    [InlineData("readiness", "later-")]
    [InlineData("quorum", "quorate")]
    [InlineData("service list", "later-running")]
    [InlineData("fence history", "later-")]
    [InlineData("settings", "timing.lease")]
    [InlineData("doctor", "votes")]
    public async Task It_shows_what_it_does_not_know(string command, string shown)
    {
        var cluster = new FakeCluster();
        cluster.RunWebService();
        cluster.AddOperation("n3", FenceOperationPhase.Closed);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        await using WebApplication later = await RelayAsync(api.Client);
        var terminal = new Terminal(later.Urls.Single());

        int code = await terminal.RunAsync(command.Split(' '));

        Assert.True(code is 0 or 4, terminal.Error);
        Assert.Contains(shown, terminal.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void A_request_with_an_unknown_word_is_still_refused() => Assert.Throws<JsonException>(
        () => JsonSerializer.Deserialize("""{"reason":"x","kind":"later"}""", ApiJson.Default.FenceRequest));

    private static async Task<WebApplication> RelayAsync(HttpClient daemon)
    {
        HashSet<string> words = [.. s_enums.SelectMany(Enum.GetNames).Select(JsonNamingPolicy.KebabCaseLower.ConvertName)];
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(options => options.Listen(IPAddress.Loopback, 0));
        WebApplication app = builder.Build();
        app.Run(async context =>
        {
            using var request =
                new HttpRequestMessage(new(context.Request.Method), context.Request.Path + context.Request.QueryString);
            request.Content = new StreamContent(context.Request.Body) { Headers = { ContentType = new("application/json") } };
            using HttpResponseMessage response = await daemon.SendAsync(request);
            string text = await response.Content.ReadAsStringAsync();
            context.Response.StatusCode = (int)response.StatusCode;
            await context.Response.WriteAsync(text.StartsWith('{') ? Later(JsonNode.Parse(text))!.ToJsonString() : text);
        });
        await app.StartAsync();
        return app;

        JsonNode? Later(JsonNode? node) => node switch
        {
            JsonObject map => new JsonObject(map.Select(each => KeyValuePair.Create(each.Key, Later(each.Value))).Concat(
                map.ContainsKey("leaseMs") || map.ContainsKey("timing") ? [new("laterKey", JsonValue.Create(1))] : [])),
            JsonArray list => new JsonArray([.. list.Select(Later)]),
            JsonValue value when value.TryGetValue(out string? word) && words.Contains(word) => $"later-{word}",
            _ => node?.DeepClone(),
        };
    }
}
