using System.Globalization;

namespace Cluster.Fencing.Exec.Tests;

/// <summary>Agents that are broken or mean harm: each a clear error, bounded in time and memory, and nothing stays.</summary>
[Tier(Tier.Default)]
public sealed class BadAgentTests
{
    [Fact]
    public async Task One_that_is_removed_after_the_configuration_was_read_is_a_configuration_failure()
    {
        await using var device = new ScriptedDevice("exit 0");
        device.Remove("fence_test");
        var result = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("fence_test", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_that_is_gone_when_it_is_needed_is_named_and_the_agent_is_not_run()
    {
        await using var device = new ScriptedDevice("exit 0", settings: [("password", "file:password")]);
        device.Remove("password");
        var result = await device.RunAsync(FenceAction.Off);
        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        Assert.Contains("file:password", result.Detail, StringComparison.Ordinal);
        Assert.Empty(device.Calls);
    }

    [Theory]
    [InlineData("hello", "")]
    [InlineData("<resource-agent name=\"x\"><actions>", "")]
    [InlineData("<html><body>Login</body></html>", "<html>")]
    [InlineData("<resource-agent name=\"x\"/>", "no actions")]
    [InlineData("", "")]
    public async Task Metadata_that_is_no_description_is_refused_with_what_it_is(string printed, string told)
    {
        var error = await DescribeFailsAsync($"cat <<'EOF'\n{printed}\nEOF");
        Assert.Contains("did not return valid fence agent metadata", error, StringComparison.Ordinal);
        Assert.Contains(told, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Entities_that_grow_without_bound_stay_unknown()
    {
        var error = await DescribeFailsAsync("""
            cat <<'EOF'
            <?xml version="1.0"?>
            <!DOCTYPE resource-agent [
            <!ENTITY a "ha">
            <!ENTITY b "&a;&a;&a;&a;&a;&a;&a;&a;&a;&a;">
            <!ENTITY c "&b;&b;&b;&b;&b;&b;&b;&b;&b;&b;">
            <!ENTITY d "&c;&c;&c;&c;&c;&c;&c;&c;&c;&c;">
            ]>
            <resource-agent name="x"><longdesc>&d;</longdesc><actions><action name="off"/></actions></resource-agent>
            EOF
            """);
        Assert.Contains("did not return valid fence agent metadata", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_named_as_an_entity_is_not_read()
    {
        var error = await DescribeFailsAsync("""
            cat <<'EOF'
            <!DOCTYPE resource-agent [<!ENTITY f SYSTEM "file:///etc/hostname">]>
            <resource-agent name="x"><longdesc>&f;</longdesc><actions><action name="off"/></actions></resource-agent>
            EOF
            """);
        Assert.Contains("did not return valid fence agent metadata", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Metadata_longer_than_any_description_is_refused()
    {
        var error = await DescribeFailsAsync("echo '<resource-agent>'; head -c 1000000 /dev/zero | tr '\\0' ' '; echo '</resource-agent>'");
        Assert.Contains("more than 192 KB", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1")]
    [InlineData("2")]
    public async Task One_that_prints_100_MB_is_killed_and_its_output_is_not_kept(string stream)
    {
        await using var device = new ScriptedDevice($"echo $$ > $HERE/pid; exec head -c 100000000 /dev/zero >&{stream}");
        var before = GC.GetTotalAllocatedBytes();
        var result = await device.RunAsync(FenceAction.Status, seconds: 60);
        var allocated = GC.GetTotalAllocatedBytes() - before;
        Assert.Equal((false, FenceFailure.Device), (result.Succeeded, result.Failure));
        Assert.Contains("printed more than 16 MB", result.Detail, StringComparison.Ordinal);
        Assert.True(result.Detail.Length < 1000, "the detail stays short");
        Assert.True(allocated < 100_000_000, $"{allocated} bytes were allocated");
        Assert.False(ScriptedAgentTests.Runs(int.Parse(device.Read("pid"), CultureInfo.InvariantCulture)));
    }

    [Fact]
    public async Task A_long_complaint_is_told_by_its_end()
    {
        await using var device = new ScriptedDevice("""head -c 3000000 /dev/zero | tr '\0' x >&2; echo >&2; echo 'ERROR: Connection refused' >&2; exit 1""");
        var result = await device.RunAsync(FenceAction.Status);
        Assert.Equal((false, FenceFailure.Unreachable), (result.Succeeded, result.Failure));
        Assert.EndsWith("Connection refused. Try it by hand with the device's parameters.", result.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("sleep 600 >/dev/null 2>&1 &")]
    [InlineData("sleep 600 &")]
    [InlineData("setsid sleep 600 >/dev/null 2>&1 &")]
    [InlineData("( setsid sh -c 'sleep 600 & sleep 601' & )")]
    public async Task One_that_forks_and_stays_is_answered_at_once_and_what_stayed_is_killed(string leaves)
    {
        await using var device = new ScriptedDevice($"{leaves}\necho 'Connection refused' >&2; exit 1");
        var result = await Eventually.Ends(device.RunAsync(FenceAction.Status, seconds: 300), "an answer despite what stayed");
        Assert.Equal((false, FenceFailure.Unreachable), (result.Succeeded, result.Failure));
        Assert.Contains("running, which w", result.Detail, StringComparison.Ordinal);
        await Eventually.Holds(() => !AnyRunsWith(device.Folder), "everything that the agent started to be gone");
    }

    [Fact]
    public async Task What_stayed_is_killed_though_it_cleared_its_environment()
    {
        await using var device = new ScriptedDevice("env -i /bin/sleep 600 >/dev/null 2>&1 & echo $! > $HERE/child; exit 0");
        Assert.True((await device.RunAsync(FenceAction.Status)).Succeeded);
        var child = int.Parse(device.Read("child"), CultureInfo.InvariantCulture);
        await Eventually.Holds(() => !ScriptedAgentTests.Runs(child), "what the agent left to be gone");
    }

    [Fact]
    public async Task One_that_leaves_its_session_is_killed_at_the_deadline_all_the_same()
    {
        await using var device = new ScriptedDevice("setsid sleep 600 & sleep 600");
        var result = await device.RunAsync(FenceAction.Status, seconds: 1);
        Assert.Equal((false, FenceFailure.TimedOut), (result.Succeeded, result.Failure));
        await Eventually.Holds(() => !AnyRunsWith(device.Folder), "everything that the agent started to be gone");
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task One_that_a_signal_ends_is_told_so_and_proves_nothing()
    {
        // Without an image of its memory, which a slow disk takes its time to write.
        await using var device = new ScriptedDevice("""ulimit -c 0; [ $action = status ] && kill -SEGV $$; exit 0""");
        var result = await device.RunAsync(FenceAction.Off, seconds: 30);
        Assert.Equal((false, FenceEvidence.None), (result.Succeeded, result.Evidence));
        Assert.Contains("signal 11", result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_never_reads_its_input_does_no_harm()
    {
        using var folder = new TemporaryFolder();
        folder.Secret("big", new string('x', 60_000));
        var path = folder.Script("fence_deaf", """
            #!/bin/sh
            exec <&-
            echo '<resource-agent name="fence_deaf"><actions><action name="off"/><action name="status"/></actions></resource-agent>'
            """);
        await using var agent = new ExecAgentFactory().Create(
            new FenceDevice("dev1", "exec", ["n1"], new Dictionary<string, string> { ["agent"] = path, ["password"] = "file:big" }),
            new SecretSource(folder.Path));
        var result = await agent.ExecuteAsync(
            new FenceRequest("n1", FenceAction.Status, TimeSpan.FromSeconds(20)), TestContext.Current.CancellationToken);

        // Exit code 0 is "on": it says so without having read what it was asked.
        Assert.Equal(PowerState.On, result.Power);
    }

    private static async Task<string> DescribeFailsAsync(string body)
    {
        using var folder = new TemporaryFolder();
        var path = folder.Script("fence_bad", $"#!/bin/sh\n{body}\n");
        var device = new FenceDevice("dev1", "exec", ["n1"], new Dictionary<string, string> { ["agent"] = path });
        await using var agent = new ExecAgentFactory().Create(device, new SecretSource(folder.Path));
        var result = await agent.ExecuteAsync(
            new FenceRequest("n1", FenceAction.Off, TimeSpan.FromSeconds(20)), TestContext.Current.CancellationToken);
        Assert.Equal((false, FenceFailure.Configuration), (result.Succeeded, result.Failure));
        var error = await Assert.ThrowsAsync<FenceConfigurationException>(
            () => new ExecAgentFactory().DescribeAsync(device, TestContext.Current.CancellationToken));
        Assert.Contains("'dev1'", error.Message, StringComparison.Ordinal);
        Assert.Contains(result.Detail, error.Message, StringComparison.Ordinal);
        return error.Message;
    }

    // What the scripts start inherits the variable HERE, which names a folder that is only theirs.
    private static bool AnyRunsWith(string folder)
    {
        foreach (var process in Directory.EnumerateDirectories("/proc"))
        {
            try
            {
                if (File.ReadAllText(Path.Combine(process, "environ")).Contains(folder, StringComparison.Ordinal))
                {
                    return true;
                }
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                // It has ended, or is a file of another kind.
            }
        }

        return false;
    }
}
