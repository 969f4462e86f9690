using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Api.Supervision;
using Cluster.Membership;

namespace Cluster.Api.Cli.Tests;

/// <summary>A file of services is accepted whole or not at all.</summary>
public sealed class ServiceApplyTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeCluster _cluster = new() { FeatureLevel = FeatureLevels.Understood };

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(FeatureLevels.Rules, 1)]
    [InlineData(FeatureLevels.ServiceCare, 98)]
    public async Task A_file_that_passes_the_limit_is_refused_by_its_dry_run_and_changes_nothing(uint level, int entries)
    {
        _cluster.FeatureLevel = level;
        _cluster.Supervise("n1");
        Assert.Equal(0, (await ApplyAsync(0, 98)).Code);

        Assert.Contains("the limit of 100 services", (await ApplyAsync(98, 3, "--dry-run")).Error, StringComparison.Ordinal);
        Assert.Equal(1, (await ApplyAsync(98, 3)).Code);

        ServiceList list = await _cluster.ReadServicesAsync(default);
        Assert.Equal((98, entries), (list.Services.Count, _cluster.Submitted));
        Assert.All(list.Services, service => Assert.InRange(service.Definition.Round, 1ul, list.Index));
    }

    [Fact]
    public async Task A_write_that_comes_between_refuses_the_whole_file()
    {
        _cluster.Supervise("n1");
        await ApplyAsync(0, 2);
        var answer = _cluster.OnInspect;
        ServiceDocument first = (await _cluster.ReadServicesAsync(default)).Services[0];
        await File.WriteAllTextAsync(
            _folder["next.yaml"],
            "services:\n  a: { resources: [{ unit: a }] }\n  s0: { resources: [{ unit: b }] }\n"
            + "  z: { resources: [{ unit: last }] }\n");
        _cluster.OnInspect = (member, question) =>
        {
            if (question.Contains("last", StringComparison.Ordinal))
            {
                _cluster.Apply(ServiceCommands.Stop(first, "bob"));
            }

            return answer(member, question);
        };

        (int code, string error) = await RunAsync(_folder["next.yaml"]);

        Assert.Equal(1, code);
        Assert.Contains("s0 was changed meanwhile", error, StringComparison.Ordinal);
        Assert.Equal(["s0", "s1"], (await _cluster.ReadServicesAsync(default)).Services.Select(service => service.Name));
    }

    [Fact]
    public async Task A_resource_goes_to_another_service_only_once_its_former_service_has_stopped_it()
    {
        const string Address = "{ agent: IPaddr2, parameters: { ip: 192.0.2.10 } }";
        _cluster.RunWebService();
        await WriteAndApplyAsync($"web: {{ resources: [{Address}, {{ unit: db }}] }}");
        _cluster.ReportWebService("n1", ServicePhase.Running);
        string[] split = [$"web: {{ resources: [{Address}] }}", "www: { resources: [{ unit: db }] }"];

        Assert.Contains("web has not stopped yet", (await WriteAndApplyAsync(split)).Error, StringComparison.Ordinal);
        Assert.Equal(0, (await WriteAndApplyAsync(split[0])).Code);
        Assert.Equal(1, (await WriteAndApplyAsync(split)).Code);
        _cluster.ReportWebService("n1", ServicePhase.Running);
        Assert.Equal(0, (await WriteAndApplyAsync(split)).Code);

        async Task<(int Code, string Error)> WriteAndApplyAsync(params string[] services)
        {
            await File.WriteAllLinesAsync(_folder["all.yaml"], ["services:", .. services.Select(each => $"  {each}")]);
            return await RunAsync(_folder["all.yaml"]);
        }
    }

    [Fact]
    public async Task A_file_with_more_services_than_a_cluster_can_have_is_refused_as_it_is_read() =>
        Assert.Contains("has 101 services", (await ApplyAsync(0, 101)).Error, StringComparison.Ordinal);

    [Fact]
    public async Task A_file_may_be_larger_than_other_requests()
    {
        _cluster.Supervise("n1");
        string value = new('x', 1000);
        await File.WriteAllLinesAsync(
            _folder["large.yaml"],
            [
                "services:",
                .. Enumerable.Range(0, 70).Select(at =>
                    $"  s{at}: {{ resources: [{{ agent: A, parameters: {{ name: v{at}{value} }} }}] }}"),
            ]);

        Assert.Equal(0, (await RunAsync(_folder["large.yaml"])).Code);
    }

    private async Task<(int Code, string Error)> ApplyAsync(int first, int count, params string[] more)
    {
        await File.WriteAllLinesAsync(
            _folder["all.yaml"],
            ["services:", .. Enumerable.Range(first, count).Select(at => $"  s{at}: {{ resources: [{{ unit: u{at} }}] }}")]);
        return await RunAsync(_folder["all.yaml"], more);
    }

    private async Task<(int Code, string Error)> RunAsync(string file, params string[] more)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster, new Server.Http.ApiLimits());
        var terminal = new Terminal(api.Address.ToString());
        return (await terminal.RunAsync(["service", "apply", "-f", file, "--who", "ada", .. more]), terminal.Error);
    }
}
