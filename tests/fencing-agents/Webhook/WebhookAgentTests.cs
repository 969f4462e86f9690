using System.Diagnostics;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Cluster.Fencing.Tests;
using Cluster.Tests.HttpSimulator;
using Microsoft.AspNetCore.Http;

namespace Cluster.Fencing.Webhook.Tests;

public sealed class WebhookAgentTests
{
    [Fact]
    public async Task Off_is_evidence_only_after_the_service_reported_off_when_asked()
    {
        await using var hook = await HookService.StartAsync();
        Assert.Equal(PowerState.On, (await hook.RunAsync(FenceAction.Status)).Power);
        var off = await hook.RunAsync(FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff, Power: PowerState.Off }, off.Detail);
        Assert.Equal(["status", "off", "status"], hook.Actions);
        Assert.Equal(PowerState.On, (await hook.RunAsync(FenceAction.On)).Power);
        Assert.True((await hook.RunAsync(FenceAction.Monitor)).Succeeded);
        Assert.Empty(hook.Complaints);
        var order = hook.Requests[1];
        Assert.Equal(
            ("dev1", "n1", 1, "outlet-7"),
            ((string)order["device"]!, (string)order["target"]!, (int)order["version"]!, (string)order["plugs"]![0]!));
        Assert.InRange((long)order["deadlineMs"]!, 1, 20_000);
    }

    [Fact]
    public async Task An_order_has_the_fields_that_the_manual_shows()
    {
        await using var hook = await HookService.StartAsync();
        await hook.RunAsync(FenceAction.Off);
        string example = ManualBlock.In("http").Single(block => block.Page == "docs/fencing/webhook.md").Code;
        Assert.Equal(
            JsonNode.Parse(example.Split("\n\n")[1])!.AsObject().Select(field => field.Key),
            hook.Requests[0].AsObject().Select(field => field.Key));
    }

    [Fact]
    public async Task What_is_answered_to_the_order_itself_is_no_evidence()
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = async (request, http) =>
        {
            if ((string)request["action"]! != "status")
            {
                await http.Response.WriteAsync($$"""{"id":"{{request["id"]}}","target":"n1","power":"off"}""");
                return true;
            }

            return false;
        };
        var off = await hook.RunAsync(FenceAction.Off, seconds: ShortDeadline.Seconds);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.StillOn, PowerState.On), (off.Succeeded, off.Evidence, off.Failure, off.Power));
    }

    [Fact]
    public async Task A_service_that_cuts_off_gives_the_evidence_of_a_cut()
    {
        await using var hook = await HookService.StartAsync(null, ("effect", "fabric"));
        var off = await hook.RunAsync(FenceAction.Off);
        Assert.Equal((true, FenceEvidence.FabricCut), (off.Succeeded, off.Evidence));
    }

    [Fact]
    public async Task Off_waits_for_a_service_that_takes_its_time_and_orders_once()
    {
        await using var hook = await HookService.StartAsync();
        var asked = 0;
        hook.Distort = answer => answer["power"] = ++asked < 5 ? "on" : "off";
        Assert.Equal(FenceEvidence.ObservedOff, (await hook.RunAsync(FenceAction.Off)).Evidence);
        Assert.Single(hook.Actions, action => action == "off");
    }

    [Theory]
    [InlineData(503)]
    [InlineData(500)]
    [InlineData(429)]
    public async Task An_order_that_a_busy_service_refused_is_repeated_under_the_same_id(int status)
    {
        await using var hook = await HookService.StartAsync();
        var refusals = 2;
        hook.Instead = (request, http) =>
        {
            var refuse = (string)request["action"]! == "off" && refusals-- > 0;
            http.Response.StatusCode = refuse ? status : 200;
            return Task.FromResult(refuse);
        };
        Assert.Equal(FenceEvidence.ObservedOff, (await hook.RunAsync(FenceAction.Off)).Evidence);
        var orders = hook.Requests.Where(request => (string)request["action"]! == "off").Select(request => (string)request["id"]!).ToArray();
        Assert.Equal(3, orders.Length);
        Assert.Single(orders.Distinct());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_order_to_let_in_that_may_be_under_way_is_told_as_failed_and_not_repeated(bool isCutOff)
    {
        await using var hook = await HookService.StartAsync(null, ("effect", "fabric"));
        await hook.RunAsync(isCutOff ? FenceAction.Off : FenceAction.Status);
        var lost = 1;
        hook.Instead = (request, http) =>
        {
            var isLost = (string)request["action"]! == "on" && lost-- > 0;
            http.Response.StatusCode = isLost ? 504 : 200;
            return Task.FromResult(isLost);
        };

        Assert.False((await hook.RunAsync(FenceAction.On)).Succeeded);
        Assert.Single(hook.Actions, action => action == "on");
        Assert.True((await hook.RunAsync(FenceAction.On)).Succeeded);
    }

    [Fact]
    public async Task A_target_that_is_off_although_the_order_was_refused_is_off()
    {
        await using var hook = await HookService.StartAsync();
        await hook.RunAsync(FenceAction.Off);
        hook.Instead = (request, http) =>
        {
            var refuse = (string)request["action"]! == "off";
            http.Response.StatusCode = refuse ? 503 : 200;
            return Task.FromResult(refuse);
        };
        Assert.Equal(FenceEvidence.ObservedOff, (await hook.RunAsync(FenceAction.Off)).Evidence);
    }

    [Theory]
    [InlineData(401, FenceFailure.Authentication)]
    [InlineData(403, FenceFailure.Privilege)]
    [InlineData(404, FenceFailure.Configuration)]
    [InlineData(400, FenceFailure.Device)]
    [InlineData(302, FenceFailure.Configuration)]
    [InlineData(307, FenceFailure.Configuration)]
    public async Task A_refusal_is_told_at_once_and_a_redirect_is_one(int status, FenceFailure expected)
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = (_, http) =>
        {
            http.Response.StatusCode = status;
            http.Response.Headers.Location = "/elsewhere";
            return Task.FromResult(true);
        };
        var off = await hook.RunAsync(FenceAction.Off, seconds: 60);
        Assert.Equal((false, expected), (off.Succeeded, off.Failure));
        Assert.Single(hook.Actions);
    }

    [Theory]
    [InlineData("id", "another", FenceFailure.Device)]
    [InlineData("id", null, FenceFailure.Device)]
    [InlineData("target", "n2", FenceFailure.WrongTarget)]
    [InlineData("target", null, FenceFailure.WrongTarget)]
    public async Task An_answer_to_another_question_is_no_answer(string field, string? value, FenceFailure expected)
    {
        await using var hook = await HookService.StartAsync();
        hook.Obeys = false;
        hook.Distort = answer =>
        {
            answer["power"] = "off";
            answer[field] = value;
        };
        foreach (var action in new[] { FenceAction.Off, FenceAction.Status })
        {
            var result = await hook.RunAsync(action);
            Assert.Equal((false, FenceEvidence.None, expected), (result.Succeeded, result.Evidence, result.Failure));
        }
    }

    [Theory]
    [InlineData("OFF")]
    [InlineData("unknown")]
    [InlineData(null)]
    public async Task A_power_in_other_words_is_unknown(string? power)
    {
        await using var hook = await HookService.StartAsync();
        hook.Distort = answer => answer["power"] = power;
        var off = await hook.RunAsync(FenceAction.Off, seconds: 1);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.TimedOut), (off.Succeeded, off.Evidence, off.Failure));
        Assert.Equal(FenceFailure.Device, (await hook.RunAsync(FenceAction.Status)).Failure);
    }

    [Theory]
    [InlineData("not json")]
    [InlineData("[]")]
    [InlineData("null")]
    [InlineData("{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":{\"a\":1}}}}}}}}}")]
    public async Task An_answer_that_is_none_is_a_failure(string body)
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = async (_, http) =>
        {
            await http.Response.WriteAsync(body);
            return true;
        };
        Assert.Equal((false, FenceFailure.Device), Told(await hook.RunAsync(FenceAction.Status)));
    }

    [Fact]
    public async Task An_answer_without_end_is_not_read()
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = async (_, http) =>
        {
            var block = new byte[64 * 1024];
            for (var written = 0; written < 100_000_000 && !http.RequestAborted.IsCancellationRequested; written += block.Length)
            {
                await http.Response.Body.WriteAsync(block);
            }

            return true;
        };
        var result = await hook.RunAsync(FenceAction.Status, seconds: 60);
        Assert.Equal((false, FenceFailure.Device), Told(result));
        Assert.Contains("64 KB", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_service_that_never_answers_ends_with_the_deadline()
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = async (_, http) =>
        {
            await Task.Delay(Timeout.Infinite, http.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
            return true;
        };
        var started = Stopwatch.GetTimestamp();
        var off = await hook.RunAsync(FenceAction.Off, seconds: 1);
        Assert.Equal((false, FenceFailure.TimedOut), Told(off));
        Assert.True(Stopwatch.GetElapsedTime(started) < TimeSpan.FromSeconds(20));
    }

    [Fact]
    public async Task A_deadline_is_told_as_one_even_when_its_timer_fires_a_moment_early()
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = async (_, http) =>
        {
            await Task.Delay(Timeout.Infinite, http.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
            return true;
        };
        for (var milliseconds = 20; milliseconds < 60; milliseconds++)
        {
            Assert.Equal((false, FenceFailure.TimedOut), Told(await hook.RunAsync(FenceAction.Status, milliseconds / 1000.0)));
        }
    }

    [Fact]
    public async Task A_service_that_is_gone_is_unreachable()
    {
        await using var hook = await HookService.StartAsync(null, ("url", "http://127.0.0.1:1/fence"));
        Assert.Equal((false, FenceFailure.Unreachable), Told(await hook.RunAsync(FenceAction.Off, ShortDeadline.Seconds)));
        Assert.Equal(ProbeVerdict.Bad, (await hook.ProbeAsync()).Reach);
    }

    [Theory]
    [InlineData("pin")]
    [InlineData("authority")]
    public async Task The_right_server_is_believed_over_tls(string way)
    {
        using var authority = new TestAuthority();
        using var certificate = authority.Issue();
        await using var hook = await HookService.StartAsync(certificate, way == "pin"
            ? ("fingerprint", Convert.ToHexString(SHA256.HashData(certificate.RawData)))
            : ("caFile", "FOLDER/ca.pem"));
        hook.Write("ca.pem", authority.Pem);
        var off = await hook.RunAsync(FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff }, off.Detail);
    }

    [Theory]
    [InlineData("pin", "fingerprint")]
    [InlineData("authority", "is not trusted")]
    [InlineData("name", "not issued for")]
    [InlineData("system", "is not trusted")]
    [InlineData("no file", "cannot be read")]
    public async Task Another_server_is_not_believed_and_is_sent_nothing(string way, string told)
    {
        using var authority = new TestAuthority();
        using var other = new TestAuthority();
        using var certificate = authority.Issue(way == "name" ? "elsewhere.example" : null);
        await using var hook = await HookService.StartAsync(certificate, way switch
        {
            "pin" => [("fingerprint", new string('0', 64))],
            "system" => [],
            _ => [("caFile", "FOLDER/ca.pem")],
        });
        if (way != "no file")
        {
            hook.Write("ca.pem", way == "authority" ? other.Pem : authority.Pem);
        }

        var off = await hook.RunAsync(FenceAction.Off, seconds: 60);
        Assert.Equal((false, FenceFailure.Configuration), Told(off));
        Assert.Contains(told, off.Detail, StringComparison.Ordinal);
        Assert.Empty(hook.Actions);
    }

    [Fact]
    public async Task A_wrong_secret_is_refused_there_and_a_changed_one_takes_effect_and_none_is_shown()
    {
        await using var hook = await HookService.StartAsync();
        hook.WriteSecret("not-this-one-not-this-one");
        var refused = await hook.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Authentication), Told(refused));
        Assert.Equal(["signature"], hook.Complaints);
        Assert.DoesNotContain("not-this-one", refused.ToString(), StringComparison.Ordinal);
        hook.WriteSecret(HookService.Secret);
        hook.Distort = answer => answer["detail"] = $"got {HookService.Secret} \u001b[31m\nthere";
        var status = await hook.RunAsync(FenceAction.Status);
        Assert.EndsWith("It answered: got *** [31m there", status.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Orders_and_questions_may_go_to_different_addresses()
    {
        await using var hook = await HookService.StartAsync();
        var paths = new List<string>();
        hook.Instead = (_, http) =>
        {
            paths.Add(http.Request.Path);
            return Task.FromResult(false);
        };
        await using var agent = new WebhookAgentFactory().Create(
            new FenceDevice("dev1", "webhook", ["n1"], new Dictionary<string, string>
            {
                ["url"] = $"{hook.Address}orders",
                ["statusUrl"] = $"{hook.Address}power",
                ["secret"] = "env:CLUSTER_TEST_HOOK_SECRET",
            }),
            new FixedSecret());
        var off = await agent.ExecuteAsync(new FenceRequest("n1", FenceAction.Off, TimeSpan.FromSeconds(20)), TestContext.Current.CancellationToken);
        Assert.True(off.Succeeded, off.Detail);
        Assert.Equal(["/orders", "/power"], paths);
    }

    [Theory]
    [InlineData("url", "http://192.0.2.1/fence")]
    [InlineData("url", "http://localhost/fence")]
    [InlineData("url", "ftp://127.0.0.1/")]
    [InlineData("url", "https://user:word@192.0.2.1/")]
    [InlineData("url", "fence")]
    [InlineData("statusUrl", "http://192.0.2.1/fence")]
    [InlineData("fingerprint", "abc")]
    [InlineData("caFile", "relative.pem")]
    [InlineData("effect", "reset")]
    [InlineData("pollMs", "1")]
    public async Task A_wrong_parameter_is_named_with_its_device(string name, string value)
    {
        var error = await Assert.ThrowsAsync<FenceConfigurationException>(() => HookService.StartAsync(null, (name, value)));
        Assert.Contains("'dev1'", error.Message, StringComparison.Ordinal);
        Assert.Contains($"'{name}'", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_short_secret_is_refused_and_not_shown()
    {
        using var folder = new TemporaryFolder();
        folder.Secret("secret", "short");
        var error = Assert.Throws<FenceConfigurationException>(() => new WebhookAgentFactory().Create(
            new FenceDevice("dev1", "webhook", ["n1"], new Dictionary<string, string> { ["url"] = "https://192.0.2.1/", ["secret"] = "file:secret" }),
            new SecretSource(folder.Path)));
        Assert.Contains("shorter than 16", error.Message, StringComparison.Ordinal);
    }

    private static (bool, FenceFailure) Told(FenceResult result) => (result.Succeeded, result.Failure);

    private sealed class FixedSecret : ISecretSource
    {
        public string Resolve(string reference) => HookService.Secret;
    }
}
