using System.Text.Json;
using Cluster.Tests.HttpSimulator;
using Microsoft.AspNetCore.Http;

namespace Cluster.Fencing.PlugIns.Tests;

/// <summary>Plug-ins in their own process, as the daemon uses them.</summary>
public sealed class PlugInProcessTests
{
    [Theory]
    [InlineData("acme-socket", "address=127.0.0.1 token=file:token", AlreadyOff.Wait)]
    [InlineData("webhook", "url=http://127.0.0.1/ secret=file:token", AlreadyOff.Trust)]
    public async Task Off_is_trusted_only_where_declared_and_a_device_overrides_that(string word, string text, AlreadyOff usual)
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        bench.Folder.Secret("token", "sixteen-bytes-or-more");
        var secrets = new SecretSource(bench.Folder.Path);
        IFenceAgentFactory[] factories = [.. bench.Process.PlugIns, new Webhook.WebhookAgentFactory()];
        (string, AlreadyOff?)[] cases =
        [
            ("", usual), (" alreadyOff=trust", AlreadyOff.Trust), (" alreadyOff=confirm", AlreadyOff.Confirm),
            (" alreadyOff=perhaps", null),
        ];
        foreach (var (more, expected) in cases)
        {
            var parameters = (text + more).Split(' ').Select(one => one.Split('=')).ToDictionary(one => one[0], one => one[1]);
            var device = new FenceDevice("vm", word, ["n1"], parameters);
            var findings = await new FenceAgentRegistry(factories).CheckAsync(device, secrets, CancellationToken.None);
            Assert.Equal(expected is null, findings.Errors.Count > 0);
            if (expected is not null)
            {
                await using var set = FenceDeviceSet.Create([device], factories, secrets);
                Assert.Equal(expected, (await set.DescribeAsync("vm", CancellationToken.None)).AlreadyOff);
            }
        }
    }

    [Fact]
    public async Task The_sample_of_the_documentation_switches_a_socket_off_with_the_secret_that_the_daemon_reads()
    {
        string power = "on";
        string? trace = null;
        await using SmallHttpServer socket = await SmallHttpServer.StartAsync(context =>
        {
            trace = context.Request.Headers.TraceParent;
            if (context.Request.Headers.Authorization != "Bearer s3cret")
            {
                context.Response.StatusCode = StatusCodes.Status401Unauthorized;
                return Task.CompletedTask;
            }

            power = context.Request.Path.Value is "/off" ? "off" : power;
            return context.Response.WriteAsync(power);
        });
        await using PlugInBench bench = await PlugInBench.StartAsync();
        bench.Folder.Secret("token", "s3cret");
        var device = new FenceDevice(
            "socket", "acme-socket", ["n1"], new Dictionary<string, string> { ["address"] = "127.0.0.1", ["port"] = $"{socket.Address.Port}", ["token"] = "file:token" });
        await using FenceDeviceSet set = FenceDeviceSet.Create([device], bench.Process.PlugIns, new SecretSource(bench.Folder.Path));
        using var span = new System.Diagnostics.Activity("fence");
        span.SetIdFormat(System.Diagnostics.ActivityIdFormat.W3C).Start();
        FenceResult result = await new FenceExecutor(set).ExecuteAsync("n1", 1, FenceAction.Off, Eventually.Deadline, CancellationToken.None);
        Assert.Equal((true, FenceEvidence.ObservedOff, "off"), (result.Succeeded, result.Evidence, power));
        Assert.Contains(span.TraceId.ToHexString(), trace, StringComparison.Ordinal);

        // A changed secret takes effect without anybody being told.
        bench.Folder.Secret("token", "another");
        result = await new FenceExecutor(set).ExecuteAsync("n1", 1, FenceAction.Status, Eventually.Deadline, CancellationToken.None);
        Assert.Equal(FenceFailure.Authentication, result.Failure);
    }

    [Fact]
    public async Task A_secret_that_can_not_be_read_is_found_when_the_agent_is_made_and_in_the_same_words()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        string message = Assert.Throws<FenceConfigurationException>(() => bench.Unruly("good", secret: "file:none")).Message;
        Assert.Equal(Assert.Throws<FenceConfigurationException>(() => new SecretSource(bench.Folder.Path).Resolve("file:none")).Message, message);
    }

    [Fact]
    public async Task What_a_plug_in_says_of_itself_is_known_and_what_it_leaves_to_the_contract_is_as_the_contract_says()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        IFenceAgentFactory unruly = bench.PlugIn("unruly");
        Assert.Equal((true, FenceAgentKind.Fabric), (unruly.AcceptsOtherParameters, unruly.Kind));
        Assert.Equal((FenceParameterType.Choice, 3, "is"), (unruly.Parameters[0].Type, unruly.Parameters[0].Choices.Count, unruly.Parameters[0].ReplacedBy));
        FenceAgentDescription about = await unruly.DescribeAsync(null, CancellationToken.None);
        Assert.Equal((FenceAgentKind.Fabric, true, 4), (about.Kind, about.AcceptsOtherParameters, about.Actions.Count));

        await using IFenceAgent agent = bench.Unruly("good");
        FenceProbe probe = await agent.ProbeAsync(new ProbeRequest("n1", Eventually.Deadline), CancellationToken.None);
        Assert.True(probe.IsSound, probe.Detail);
        Assert.Equal(FenceTargetList.Unsupported.Detail, (await agent.ListAsync(Eventually.Deadline, CancellationToken.None)).Detail);
    }

    [Fact]
    public async Task An_agent_is_told_all_that_is_known_of_its_target()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        await using IFenceAgent agent = bench.Unruly("echo");
        var request = new FenceRequest("n1", FenceAction.Off, TimeSpan.FromHours(1)) { Plugs = ["A1"], Machine = new KnownMachine(["uuid"], "seen", [new FenceNode("n2")]) };
        FenceResult result = await agent.ExecuteAsync(request, CancellationToken.None);
        Assert.Equal((true, FenceEvidence.FabricCut, PowerState.On), (result.Succeeded, result.Evidence, result.Power));
        FenceRequest told = JsonSerializer.Deserialize<FenceRequest>(result.Detail)!;
        Assert.InRange(told.Deadline, TimeSpan.FromMinutes(59), request.Deadline);
        Assert.Equal(JsonSerializer.Serialize(request), JsonSerializer.Serialize(told with { Deadline = request.Deadline }));
    }

    [Theory]
    [InlineData("throw", "InvalidTimeZoneException")]
    [InlineData("nothing", "JsonException")]
    public async Task A_plug_in_that_fails_as_it_should_not_is_named_without_its_words(string does, string error)
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        bench.Folder.Secret("key", "pl4nted");
        await using IFenceAgent agent = bench.Unruly(does, secret: "file:key");
        FenceResult result = await PlugInBench.OffAsync(agent);
        Assert.Equal((FenceFailure.PlugInFault, $"The agent 'unruly' failed with an unexpected {error}. Report it to its author."), (result.Failure, result.Detail));
    }

    [Fact]
    public async Task What_plug_ins_print_goes_to_the_log_and_not_to_the_daemon()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        await using IFenceAgent agent = bench.Unruly("chatter");
        FenceResult result = await PlugInBench.OffAsync(agent);
        Assert.True(result.Succeeded, result.Detail);
        await Eventually.Holds(() => bench.Told.Contains("line 40 xxx", StringComparison.Ordinal), "the log has what was printed", () => bench.Told);
        Assert.Contains("output: this is no message", bench.Told, StringComparison.Ordinal);
        Assert.Contains("a child prints too", bench.Told, StringComparison.Ordinal);
        Assert.Contains("0 letters were read", bench.Told, StringComparison.Ordinal);
        await bench.Process.DisposeAsync();
        Assert.DoesNotContain("line 60 ", bench.Told, StringComparison.Ordinal);
        Assert.Contains("more lines within a minute", bench.Told, StringComparison.Ordinal);
        Assert.True(bench.Told.Length < 100_000, $"{bench.Told.Length} letters in the log");
    }

    [Fact]
    public async Task A_secret_that_a_plug_in_quotes_in_its_result_is_masked()
    {
        await using PlugInBench bench = await PlugInBench.StartAsync();
        bench.Folder.Secret("key", "pl4nted");
        await using IFenceAgent agent = bench.Unruly("quote", secret: "file:key");
        Assert.Equal("logged in with ***", (await PlugInBench.OffAsync(agent)).Detail);
    }

    [Fact]
    public async Task The_daemons_variables_stay_with_the_daemon()
    {
        Environment.SetEnvironmentVariable("PLANTED_FOR_PLUGINS", "s3cret");
        await using PlugInBench bench = await PlugInBench.StartAsync();
        await using IFenceAgent agent = bench.Unruly("variables", secret: "env:PLANTED_FOR_PLUGINS");
        string variables = (await PlugInBench.OffAsync(agent)).Detail;
        Assert.Contains("PATH", variables, StringComparison.Ordinal);
        Assert.DoesNotContain("PLANTED", variables, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_is_not_there_or_ends_at_once_is_told()
    {
        string none = (await Assert.ThrowsAsync<FenceConfigurationException>(() => PlugInBench.StartAsync(options => options with { Program = "/none/clusterd-plugins" }))).Message;
        Assert.StartsWith("The program /none/clusterd-plugins, which loads fencing plug-ins, was not found", none, StringComparison.Ordinal);
        using var folder = new TemporaryFolder();
        string script = folder.Script("clusterd-plugins", "#!/bin/sh\necho 'You must install .NET' >&2\nexit 131\n");
        string ended = (await Assert.ThrowsAsync<FenceConfigurationException>(() => PlugInBench.StartAsync(options => options with { Program = script }))).Message;
        Assert.Contains("exited with code 131; its last output: You must install .NET", ended, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_plug_ins_of_one_word_are_told()
    {
        using var folder = new TemporaryFolder();
        PlugInFiles.Install(folder.Path, "acme");
        PlugInFiles.Install(folder.Path, "again", Path.Combine(folder.Path, "acme", "acme.dll"));
        string message = (await Assert.ThrowsAsync<FenceConfigurationException>(() => PlugInProcess.StartAsync(new PlugInOptions(folder.Path)))).Message;
        Assert.Contains("have the name 'acme-socket'", message, StringComparison.Ordinal);
    }
}
