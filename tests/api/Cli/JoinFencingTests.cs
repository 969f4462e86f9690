using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Joining;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Tests;

/// <summary>A machine that joins gets what the cluster has of fencing by itself, and is told what it needs of its own.</summary>
public sealed class JoinFencingTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("join").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task What_is_the_machines_own_of_fencing_is_written_and_nothing_that_was_not_said()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        string token = await TokenFileAsync(api);
        DaemonConfiguration plain = ConfigurationFile.Load(await JoinAsync(api, token));
        Assert.True(plain is { PlugIns: null, Identities: null, Watchdog: null, PoisonPill: null }, "something was armed that nobody asked for");

        File.Delete(Path.Combine(_folder, "n4.yaml"));
        var terminal = new Terminal("unused:");
        int code = await terminal.RunAsync(Arguments(
            api, "--token", token, "--plug-ins", "/opt/plugins", "--machine-id", "SER \"4\"", "--machine-id", "4c4c4544-0034", "--watchdog", "/dev/watchdog1", "--watchdog-timeout", "8",
            "--poison-pill", "/dev/disk/by-id/a", "--poison-pill", "/dev/disk/by-id/b"));
        Assert.True(code == 0, terminal.Error);
        DaemonConfiguration own = ConfigurationFile.Load(Path.Combine(_folder, "n4.yaml"));
        Assert.Equal(("/opt/plugins", new WatchdogConfiguration("/dev/watchdog1", TimeSpan.FromSeconds(8))), (own.PlugIns, own.Watchdog));
        Assert.Equal(["SER \"4\"", "4c4c4544-0034"], own.Identities);
        Assert.Equal(["/dev/disk/by-id/a", "/dev/disk/by-id/b"], own.PoisonPill!.Devices);
    }

    [Theory]
    [InlineData("--watchdog-timeout needs --watchdog", "--watchdog-timeout", "5")]
    [InlineData("--poison-pill needs --watchdog", "--poison-pill", "/dev/sda")]
    [InlineData("no absolute path", "--watchdog", "watchdog")]
    [InlineData("Write 1 to 600 seconds", "--watchdog", "/dev/watchdog", "--watchdog-timeout", "0")]
    [InlineData("one to three different", "--watchdog", "/dev/watchdog", "--poison-pill", "/dev/sda", "--poison-pill", "/dev/sda")]
    public async Task What_can_not_guard_a_machine_is_refused_before_anybody_is_asked(string words, params string[] arguments)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        string token = await TokenFileAsync(api);
        int asked = api.Cluster.Submitted;
        var terminal = new Terminal("unused:");
        Assert.Equal(2, await terminal.RunAsync(Arguments(api, ["--token", token, .. arguments])));
        Assert.Contains(words, terminal.Error, StringComparison.Ordinal);
        Assert.Equal((asked, false), (api.Cluster.Submitted, File.Exists(Path.Combine(_folder, "n4.yaml"))));
    }

    [Fact]
    public async Task Who_joins_is_told_what_fencing_still_needs_here()
    {
        var material = new JoinMaterial(null, null) { Fencing = new OwnFencing("/opt/plugins", TimeSpan.FromSeconds(5), ["/dev/disk/by-id/a"]) };
        var bench = new FenceBench(new FenceDevice("own", "fake", ["n3"], new Dictionary<string, string> { ["address"] = "x" }));
        await using ApiFixture api = await ApiFixture.StartAsync(material: material, fencing: bench.Engine);
        foreach (string secret in new[] { "here.secret", "gone.secret" })
        {
            Assert.Equal(0, await new Terminal(api.Address.ToString()).RunAsync(
                "device", "add", secret[..4], "-a", "fake", "-t", "n2", "-p", "address=x", "-p", $"password=file:{secret}", "--who", "Ada"));
        }

        await File.WriteAllTextAsync(Path.Combine(_folder, "here.secret"), "s3cret");
        var terminal = new Terminal("unused:");
        Assert.True(await terminal.RunAsync(Arguments(api, "--token", await TokenFileAsync(api))) == 0, terminal.Error);
        string[] needs = terminal.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(6, needs.Length);
        Assert.Contains("No fence device of the cluster names n4", needs[0], StringComparison.Ordinal);
        Assert.EndsWith("need these secrets on this machine; copy them from n1: file:gone.secret", needs[1], StringComparison.Ordinal);
        Assert.Contains("n3 can be fenced only by devices of n1's own file", needs[2], StringComparison.Ordinal);
        Assert.Contains("--plug-ins", needs[3], StringComparison.Ordinal);
        Assert.Contains("a watchdog (5 s), and n4 does not: add --watchdog", needs[4], StringComparison.Ordinal);
        Assert.Contains("--poison-pill", needs[5], StringComparison.Ordinal);

        // What was said, or is there, is not asked for again.
        File.Delete(Path.Combine(_folder, "n4.yaml"));
        await File.WriteAllTextAsync(Path.Combine(_folder, "gone.secret"), "s3cret");
        var again = new Terminal("unused:");
        Assert.True(await again.RunAsync(Arguments(
            api, "--token", Path.Combine(_folder, "token"), "--plug-ins", "/opt/plugins", "--watchdog", "/dev/watchdog", "--poison-pill", "/dev/disk/by-id/a")) == 0, again.Error);
        Assert.Equal(2, again.Error.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);
    }

    private string[] Arguments(ApiFixture api, params string[] more) =>
    [
        "join", "--server", api.Address.ToString(), "--name", "n4", "--address", "10.0.0.4:7101",
        "--data", Path.Combine(_folder, "data"), "--config-out", Path.Combine(_folder, "n4.yaml"), "--run-dir", _folder, .. more,
    ];

    private async Task<string> JoinAsync(ApiFixture api, string token)
    {
        var terminal = new Terminal("unused:");
        Assert.True(await terminal.RunAsync(Arguments(api, "--token", token)) == 0, terminal.Error);
        return Path.Combine(_folder, "n4.yaml");
    }

    private async Task<string> TokenFileAsync(ApiFixture api)
    {
        string file = Path.Combine(_folder, "token");
        var terminal = new Terminal(api.Address.ToString());
        Assert.True(await terminal.RunAsync("token", "issue", "--who", "Ada", "--uses", "5") == 0, terminal.Error);
        await File.WriteAllTextAsync(file, terminal.Out);
        return file;
    }
}
