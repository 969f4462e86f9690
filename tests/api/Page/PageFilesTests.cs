using System.Net;
using System.Net.Http.Headers;
using System.Text.RegularExpressions;

namespace Cluster.Api.Page.Tests;

/// <summary>The page's files as any client gets them.</summary>
public sealed partial class PageFilesTests
{
    [Fact]
    public async Task The_page_loads_for_everybody_and_everything_it_names_is_there()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(anonymous: null);
        string page = await api.Client.GetStringAsync("/");
        string[] named = [.. Address().Matches(page).Select(found => found.Groups[1].Value)];
        Assert.Contains("page/script/main.js", named);
        Assert.All(named, each => Assert.StartsWith("page/", each, StringComparison.Ordinal));
        foreach (string each in named)
        {
            using HttpResponseMessage file = await api.Client.GetAsync(each);
            Assert.Equal(HttpStatusCode.OK, file.StatusCode);
        }

        // Only what says nothing of the cluster.
        using HttpResponseMessage data = await api.Client.GetAsync("/v1/cluster");
        Assert.Equal(HttpStatusCode.Unauthorized, data.StatusCode);
    }

    [Theory]
    [InlineData("/", "text/html")]
    [InlineData("/page/script/core/dom.js", "text/javascript")]
    [InlineData("/page/style/base.css", "text/css")]
    [InlineData("/page/icon.svg", "image/svg+xml")]
    public async Task A_file_is_guarded_by_its_headers_and_sent_once(string path, string type)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage first = await api.Client.GetAsync(path);
        Assert.Equal(type, first.Content.Headers.ContentType?.MediaType);
        string policy = Assert.Single(first.Headers.GetValues("Content-Security-Policy"));
        Assert.Contains("default-src 'none'", policy, StringComparison.Ordinal);
        Assert.Contains("frame-ancestors 'none'", policy, StringComparison.Ordinal);
        Assert.DoesNotContain("unsafe", policy, StringComparison.Ordinal);
        Assert.Equal("nosniff", Assert.Single(first.Headers.GetValues("X-Content-Type-Options")));
        Assert.Equal("no-referrer", Assert.Single(first.Headers.GetValues("Referrer-Policy")));
        Assert.Equal("no-cache", first.Headers.CacheControl?.ToString());
        Assert.False(first.Headers.Contains("Access-Control-Allow-Origin"), "another site may read the page");

        using HttpRequestMessage again = new(HttpMethod.Get, path);
        again.Headers.IfNoneMatch.Add(Assert.IsType<EntityTagHeaderValue>(first.Headers.ETag));
        using HttpResponseMessage second = await api.Client.SendAsync(again);
        Assert.Equal(HttpStatusCode.NotModified, second.StatusCode);
    }

    [Theory]
    [InlineData("/page/")]
    [InlineData("/page/..%2fclusterd.dll")]
    [InlineData("/page/script")]
    public async Task Nothing_else_is_served(string path)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        await ApiFixture.AssertProblemAsync(await api.Client.GetAsync(path), 404, "unknown-route");
    }

    [Fact]
    public async Task Whoever_looks_again_is_told_that_nothing_is_new_until_something_is()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage first = await api.Client.GetAsync("/v1/cluster");
        api.Client.DefaultRequestHeaders.IfNoneMatch.Add(Assert.IsType<EntityTagHeaderValue>(first.Headers.ETag));
        using HttpResponseMessage same = await api.Client.GetAsync("/v1/cluster");
        Assert.Equal(HttpStatusCode.NotModified, same.StatusCode);
        Assert.Empty(await same.Content.ReadAsByteArrayAsync());

        api.Cluster.LeaseHeld = false;
        using HttpResponseMessage changed = await api.Client.GetAsync("/v1/cluster");
        Assert.Equal(HttpStatusCode.OK, changed.StatusCode);
    }

    [GeneratedRegex("(?:src|href)=\"([^#\"][^\"]*)\"")]
    private static partial Regex Address();
}
