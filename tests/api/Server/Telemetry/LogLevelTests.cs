using System.Text.Json;
using Cluster.Api.Server.Telemetry;
using Cluster.Api.Server.Tests.Support;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Api.Server.Tests.Telemetry;

public sealed class LogLevelTests
{
    [Fact]
    public void A_level_for_a_while_gives_way_to_the_configured_one()
    {
        var time = new FakeTimeProvider();
        using var levels = new LogLevelSwitch(LogLevel.Information, time);
        Assert.False(levels.Allows("Cluster", LogLevel.Debug));
        levels.Change(LogLevel.Debug, TimeSpan.FromMinutes(10));
        time.Advance(TimeSpan.FromMinutes(9));
        Assert.True(levels.Allows("Cluster", LogLevel.Debug));
        time.Advance(TimeSpan.FromMinutes(1));
        Assert.False(levels.Allows("Cluster", LogLevel.Debug));
        Assert.Null(levels.Present.Until);
    }

    [Fact]
    public void The_end_of_a_choice_that_was_replaced_changes_nothing()
    {
        var time = new FakeTimeProvider();
        using var levels = new LogLevelSwitch(LogLevel.Information, time);
        levels.Change(LogLevel.Debug, TimeSpan.FromMinutes(10));
        levels.Change(LogLevel.Warning, period: null);
        time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(LogLevel.Warning, levels.Present.Level);
    }

    [Fact]
    public void Requests_are_logged_only_when_somebody_looks_for_trouble()
    {
        using var levels = new LogLevelSwitch(LogLevel.Information, new FakeTimeProvider());
        Assert.False(levels.Allows("Microsoft.AspNetCore.Routing", LogLevel.Information));
        Assert.True(levels.Allows("Microsoft.AspNetCore.Server.Kestrel", LogLevel.Warning));
        levels.Change(LogLevel.Debug, period: null);
        Assert.True(levels.Allows("Microsoft.AspNetCore.Routing", LogLevel.Information));
    }

    [Fact]
    public async Task It_is_read_changed_and_tried_by_the_api()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        Assert.Equal("information", (await api.GetAsync("/v1/log-level")).GetProperty("level").GetString());
        using HttpResponseMessage tried = await api.SendAsync(HttpMethod.Put, "/v1/log-level?dryRun=true", """{"level":"trace"}""");
        Assert.Equal("trace", (await ApiFixture.JsonAsync(tried)).GetProperty("level").GetString());
        Assert.Equal("information", (await api.GetAsync("/v1/log-level")).GetProperty("level").GetString());

        using HttpResponseMessage changed = await api.SendAsync(HttpMethod.Put, "/v1/log-level", """{"level":"debug","minutes":10}""");
        JsonElement now = await ApiFixture.JsonAsync(changed);
        Assert.Equal(("debug", "information"), (now.GetProperty("level").GetString(), now.GetProperty("configured").GetString()));
        Assert.InRange(now.GetProperty("until").GetDateTime(), DateTime.UtcNow.AddMinutes(8), DateTime.UtcNow.AddMinutes(10));
    }

    [Theory]
    [InlineData("""{}""", "invalid-body")]
    [InlineData("""{"level":"loud"}""", "bad-json")]
    [InlineData("""{"level":"debug","minutes":0}""", "invalid-body")]
    [InlineData("""{"level":"debug","minutes":1441}""", "invalid-body")]
    public async Task What_makes_no_sense_is_refused(string body, string type)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        using HttpResponseMessage response = await api.SendAsync(HttpMethod.Put, "/v1/log-level", body);
        await ApiFixture.AssertProblemAsync(response, 400, type);
        Assert.Equal("information", (await api.GetAsync("/v1/log-level")).GetProperty("level").GetString());
    }
}
