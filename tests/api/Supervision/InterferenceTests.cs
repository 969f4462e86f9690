using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary><c>clusterctl service apply</c> on two services of which one would disturb the other.</summary>
public sealed class InterferenceTests : IDisposable
{
    private const string Address = "agent: IPaddr2, parameters: { ip: 'fd::1' }";
    private const string Disk = "agent: Filesystem, parameters: { device: /dev/my-vg/db, directory: /srv/db, fstype: ext4 }";
    private const string Mount = "agent: Filesystem, name: other, parameters: { fstype: ext4, ";
    private const string TiedToDb = """{"errors":[],"warnings":[],"resources":[],"tiedUnits":["db.service"]}""";
    private const string Volume = "agent: LVM-activate, parameters: { vgname: my-vg, ";

    private readonly TemporaryFolder _folder = new();
    private readonly FakeCluster _cluster = new() { FeatureLevel = Membership.FeatureLevels.Understood };
    private string[] _options = [];

    public InterferenceTests() => _cluster.Supervise("n1", "n2");

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(Disk, Mount + "device: /dev/sdb, directory: /srv//db/ }", "n2", "the same 'directory'")]
    [InlineData(Disk, Mount + "device: /dev/sdb, directory: /srv/db/logs }", "n1", "its 'directory' on the file system")]
    [InlineData(Disk, Mount + "device: /dev/sdb, directory: /srv }", "n1", "its 'directory' on the file system")]
    [InlineData(Disk, Mount + "device: /dev/sdb, directory: /srv/db/logs }", "n2", null)]
    [InlineData(Disk, Mount + "device: /dev/sdb, directory: /srv/db2 }", "n1", null)]
    [InlineData(Disk, Mount + "device: /srv/db/www, directory: /www, options: bind }", "n1", "its 'device' on the file system")]
    [InlineData(Disk, "start: /srv/db/app, stop: /b, check: /c", "n1", "its 'start' on the file system")]
    [InlineData(Disk, Mount + "device: /dev/mapper/my--vg-db, directory: /a }", "n2", "the same 'device'")]
    [InlineData(Mount + "device: -U 1a, directory: /a }", Mount + "device: UUID=1a, directory: /b }", "n2", "the same 'device'")]
    [InlineData(Disk, Volume + "vg_access_mode: lvmlockd }", "n2", "volume group")]
    [InlineData(Disk, Volume + "vg_access_mode: lvmlockd, lvname: db }", "n2", "volume group")]
    [InlineData(Disk, Volume + "vg_access_mode: lvmlockd, lvname: db-2 }", "n1", null)]
    [InlineData(Volume + "lvname: a }", Volume + "vg_access_mode: system_id, lvname: b }", "n2", "volume group")]
    [InlineData(Address, "agent: IPv6addr, parameters: { ipv6addr: 'fd::1/64' }", "n2", "the same address")]
    public async Task They_are_refused_in_one_file_and_in_two(string one, string other, string node, string? problem)
    {
        string first = $"a: {{ nodes: [n1], resources: [{{ {one} }}] }}";
        string second = $"b: {{ nodes: [{node}], resources: [{{ {other} }}] }}";

        Assert.Contains(problem ?? "b was created", await ApplyAsync(first, second), StringComparison.Ordinal);
        Assert.Equal(problem is null ? 1 : 0, _cluster.Submitted);

        await ApplyAsync(first);
        Assert.Contains(problem ?? "is unchanged", await ApplyAsync(second), StringComparison.Ordinal);
        Assert.Equal(1, _cluster.Submitted);
    }

    [Theory]
    [InlineData("db", "systemd starts or stops db of service a")]
    [InlineData("cache", "b was created")]
    public async Task A_unit_that_systemd_ties_to_that_of_another_service_is_refused(string unit, string answer)
    {
        await ApplyAsync($"a: {{ resources: [{{ unit: {unit} }}] }}");
        _cluster.OnInspect = (_, _) => TiedToDb;

        Assert.Contains(answer, await ApplyAsync("b: { resources: [{ unit: front }] }"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Those_that_are_stored_already_get_a_warning()
    {
        string[] services = ["a: { resources: [{ unit: front }] }", "b: { resources: [{ unit: db }] }"];
        await ApplyAsync(services);
        _cluster.OnInspect = (_, _) => TiedToDb;

        string text = await ApplyAsync(services[0].Replace("a: {", "a: { restarts: 1,", StringComparison.Ordinal), services[1]);

        Assert.Contains("warning: a: systemd starts or stops", text, StringComparison.Ordinal);
        Assert.Contains("a was changed", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Force_overrules_a_shared_folder_and_an_unrelated_edit_then_needs_none()
    {
        const string Share = "{ agent: Filesystem, parameters: { device: 'nas:/www', directory: /www, fstype: nfs } }";
        _options = ["--force"];
        await ApplyAsync($"a: {{ resources: [{Share}] }}");
        Assert.Contains("b was created", await ApplyAsync($"b: {{ resources: [{Share}] }}"), StringComparison.Ordinal);
        _options = [];

        string text = await ApplyAsync($"a: {{ resources: [{Share}, {{ unit: front }}] }}");

        Assert.Contains("warning: a: the services a and b have the same 'directory'", text, StringComparison.Ordinal);
        Assert.Contains("a was changed", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_else_starts_a_unit_is_refused_only_for_a_new_unit_and_without_force()
    {
        const string Service = "a: { resources: [{ unit: db }] }";
        _cluster.OnInspect = (_, _) => """{"errors":["db: starts"],"overrulable":["db: starts"],"warnings":[],"resources":[]}""";

        Assert.Contains("was not applied: db: starts", await ApplyAsync(Service), StringComparison.Ordinal);
        _options = ["--force"];
        Assert.Contains("a was created", await ApplyAsync(Service), StringComparison.Ordinal);
        _options = [];
        Assert.Contains("warning: a: db: starts", await ApplyAsync(Service), StringComparison.Ordinal);
    }

    private async Task<string> ApplyAsync(params string[] services)
    {
        await File.WriteAllTextAsync(_folder["two.yaml"], $"services:\n  {string.Join("\n  ", services)}\n");
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        var terminal = new Terminal(api.Address.ToString());
        await terminal.RunAsync(["service", "apply", "-f", _folder["two.yaml"], "--who", "ada", .. _options]);
        return terminal.Error + terminal.Out;
    }
}
