using Cluster.Api.Cli.Tests;
using Cluster.Api.Server.Tests.Support;
using Cluster.Client;
using Cluster.Fencing.Exec;

namespace Cluster.Api.Server.Tests;

/// <summary>What agents and hooks get of the daemon's environment. The proxy is only named, and never contacted.</summary>
public sealed class ChildEnvironmentTests
{
    [Theory]
    [InlineData("https_proxy", "http://ada:p%40ss@proxy:3128", "p%40ss p@ss YWRhOnBAc3M= proxy", "*** *** *** proxy")]
    [InlineData("HTTP_PROXY", "ada:a@b/c@proxy", "bad URL ada:a@b/c@proxy", "bad URL ada:***@proxy")]
    [InlineData("X_URL", "https://t0ken@host", "t0ken", "***")]
    [InlineData("X_OS_PASSWORD", "hunter2", "hunter2", "***")]
    [InlineData("X_ACCESS_KEY", "hunter2", "hunter2", "***")]
    [InlineData("X_MAILTO", "ada@example.com", "ada@example.com", "ada@example.com")]
    public void Secrets_are_masked_in_each_spelling(string name, string value, string printed, string shown) =>
        Assert.Equal(shown, new ChildEnvironment("X_", new Dictionary<string, string> { [name] = value }).Mask(printed));

    [Theory]
    [Tier(Tier.Default)]
    [InlineData("region", "[http://127.0.0.1:1]")]
    [InlineData("ip", "[]")]
    public async Task The_daemon_s_own_proxy_is_kept_from_an_agent_that_takes_an_address(string parameter, string seen)
    {
        using var folder = new TemporaryFolder();
        string agent = folder.Script("fence_print", $"""
            #!/bin/sh
            grep -q metadata || printf '[%s]' "$https_proxy" >>{folder["seen"]}
            echo '<resource-agent name="fence_print"><parameters><parameter name="{parameter}"/></parameters><actions>'
            printf '<action name="%s"/>' on off status monitor
            echo '</actions></resource-agent>'
            """);
        Dictionary<string, string> environment = new() { ["https_proxy"] = "http://127.0.0.1:1" };
        string file = Configure(
            folder, $"fencing: {{ devices: [{{ name: a, agent: exec, targets: [n1], parameters: {{ agent: {agent} }} }}] }}");
        using ClusterdProcess daemon = ClusterdProcess.Start(environment, "--config", file);
        await daemon.ReadyAsync();

        await new Terminal($"unix://{folder["api.sock"]}").RunAsync("device", "probe", "a");

        Assert.StartsWith(seen, await File.ReadAllTextAsync(folder["seen"]), StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Default)]
    public async Task Agents_and_hooks_get_their_variables_and_no_password_shows()
    {
        const string Script = "#!/bin/sh\necho \"[$https_proxy,$ROLE,$no_proxy,$OTHER,${HOME:+home}]\" >&2; exit 1";
        using var folder = new TemporaryFolder();
        Directory.CreateDirectory(folder["hooks/any"]);
        folder.Script("hooks/any/print", Script);
        string agent = folder.Script("fence_print", Script);
        string file = Configure(folder, $$"""
            hooks: { directory: ./hooks }
            fencing:
              devices:
                - { name: a, agent: exec, targets: [n1], parameters: { agent: {{agent}} } }
                - { name: b, agent: stonith, targets: [n1], parameters: { plugin: {{agent}} } }
            """);
        Dictionary<string, string> environment = new()
        {
            ["CLUSTER_AGENT_ENV_https_proxy"] = "http://ada:hunter2@127.0.0.1:1",
            ["CLUSTER_HOOK_ENV_https_proxy"] = "http://ada:hunter2@127.0.0.1:1",
            ["CLUSTER_AGENT_ENV_no_proxy"] = "bmc",
            ["OTHER"] = "other",
            ["CLUSTER_AGENT_ENV_ROLE"] = "agent",
            ["CLUSTER_HOOK_ENV_ROLE"] = "hook",
            ["no_proxy"] = "all",
        };

        using ClusterdProcess check = ClusterdProcess.Start(environment, "--config", file, "--check");
        string errors = (await check.EndAsync()).Error;
        Assert.Matches(@"metadata.*\[http://ada:\*\*\*@127.0.0.1:1,agent,bmc,,home]", errors);
        Assert.Matches(@"getconfignames.*\[http://ada:\*\*\*@127.0.0.1:1,agent,bmc,,home]", errors);

        using ClusterdProcess daemon = ClusterdProcess.Start(environment, "--config", file);
        await daemon.ReadyAsync();
        await using MembershipClient client = await MembershipClient.ConnectAsync(folder["members.sock"], default);
        int groups = 0;
        await Eventually.Holds(
            async () =>
            {
                await client.JoinGroupAsync(new($"g{groups++}", "127.0.0.1:1"), default);
                await Task.Delay(500);
                return daemon.Log.Contains("[http://ada:***@127.0.0.1:1,hook,,,home]", StringComparison.Ordinal);
            },
            "the hook to run for an event",
            () => daemon.Log);
        Assert.DoesNotContain("hunter2", errors + daemon.Log, StringComparison.Ordinal);
    }

    private static string Configure(TemporaryFolder folder, string more) => folder.Secret("n1.yaml", $$"""
        cluster: demo
        node: n1
        nodes: [ { id: 1, name: n1, address: "127.0.0.1:{{FreePorts.Take()}}" } ]
        dataDirectory: ./data
        peerTls: plain
        api: { listen: "127.0.0.1:0", socket: ./api.sock }
        members: { socket: ./members.sock }
        {{more}}
        """);
}
