using Cluster.Api.Cli.Supervision;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Cli.Tests;

public sealed class ServiceFileTests
{
    [Fact]
    public void A_floating_address_takes_five_lines()
    {
        ServiceSpec web = ServiceRules.Normalized(Read("""
            services:
              web:
                resources:
                  - agent: IPaddr2
                    parameters: { ip: 192.0.2.10, cidr_netmask: 24 }
            """));

        ResourceSpec address = Assert.Single(web.Resources!);
        Assert.Equal("IPaddr2 ocf:heartbeat:IPaddr2 24", $"{address.Name} {address.Agent} {address.Parameters!["cidr_netmask"]}");
        Assert.True(web is { Nodes: null, Failback: false, OnStopFailure: StopFailurePolicy.Fence, CheckEveryMs: 10_000 });
    }

    [Fact]
    public void Units_commands_and_policies_are_read()
    {
        ServiceSpec web = Read("""
            services:
              web:
                nodes: [n1, n2]
                prefer: n2
                failback: yes
                restarts: 0
                checkEvery: 2s
                onStopFailure: block
                noQuorum: stop
                noQuorumStopAfter: 1m
                resources:
                  - unit: nginx.service
                    stopTimeout: 90s
                  - start: /opt/app start
                    stop: [/opt/app, stop it]
                    check: /opt/app status
            """);

        Assert.True(web is { Nodes.Count: 2, Prefer: ["n2"], Failback: true, Restarts: 0, CheckEveryMs: 2000 });
        Assert.True(web is { OnStopFailure: StopFailurePolicy.Block, NoQuorumStopAfterMs: 60_000 });
        Assert.True(web.Resources is [{ StopTimeoutMs: 90_000 }, { Start: ["/opt/app", "start"], Stop: [_, "stop it"] }]);
    }

    [Theory]
    [InlineData("{}", "resources: must list 1 to 32")]
    [InlineData("{ resource: [] }", "did you mean 'resources'?")]
    [InlineData("{ resources: [{ agent: ../../bin/sh }] }", "resources[0].agent: must name an OCF agent")]
    [InlineData("{ resources: [{ agent: 'systemd:nginx' }] }", "a systemd unit goes into 'unit'")]
    [InlineData("{ resources: [{ agent: Dummy, unit: a }] }", "give either 'agent', or 'unit'")]
    [InlineData("{ resources: [{ unit: --all }] }", "must name one systemd unit")]
    [InlineData("{ resources: [{ agent: Dummy }, { agent: Dummy }] }", "resources[1].name: 'Dummy' is used twice")]
    [InlineData("{ resources: [{ start: /a, stop: /b }] }", "check: must be a program's absolute path")]
    [InlineData("{ resources: [{ start: '/a && /b', stop: /b, check: /c }] }", "no shell runs it")]
    [InlineData("{ resources: [{ agent: Dummy, parameters: { a-b: 1 } }] }", "names may have only letters")]
    [InlineData("{ resources: [{ agent: Dummy, stopTimeout: 20 }] }", "must be a duration with its unit")]
    [InlineData("{ resources: [{ agent: Dummy }], nodes: n1, prefer: n2 }", "names n2, which is not among 'nodes'")]
    [InlineData("{ resources: [{ agent: Dummy }], nodes: [] }", "leave it out to allow all nodes")]
    [InlineData("{ resources: [{ agent: Dummy }], failback: true }", "needs 'prefer'")]
    [InlineData("{ resources: [{ agent: Dummy }], onStopFailure: ignore }", "write one of: fence, block")]
    [InlineData("{ resources: [{ agent: Dummy }], conditions: [{ unit: a, link: b }] }", "number 1: give one of")]
    [InlineData("{ resources: [{ agent: Dummy }], conditions: [{ check: pidof a }] }", "must be an absolute path")]
    [InlineData("{ resources: [{ agent: Dummy }], conditions: [{ ping: 'a b' }] }", "addresses or host names")]
    [InlineData("{ resources: [{ agent: Dummy }], conditions: [{ link: a, timeout: 2m }] }", "from 100ms to 1m")]
    public void A_mistake_is_named_with_its_line(string service, string error)
    {
        string message = Assert.Throws<ConfigurationException>(() => Read($"services:\n  web: {service}")).Message;

        Assert.StartsWith("web.yaml:2: services.web.", message, StringComparison.Ordinal);
        Assert.Contains(error, message, StringComparison.Ordinal);
    }

    private static ServiceSpec Read(string text) => ServiceFile.Of(YamlFile.Parse(text, "web.yaml"), "web.yaml")["web"];
}
