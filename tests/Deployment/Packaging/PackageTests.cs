using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The Debian package where no systemd runs, from its building to its removal.</summary>
[Tier(Tier.Shipped)]
public sealed class PackageTests(BuiltPackages packages)
{
    [Fact]
    public async Task It_is_installed_serves_is_upgraded_with_its_configuration_and_goes_without_a_trace()
    {
        (string package, string plugIns, string newer) = await packages.GetAsync();
        using var root = new ThrowAwayRoot();

        await root.DpkgAsync("--install", package);
        Assert.StartsWith("installed ", await root.StateAsync(), StringComparison.Ordinal);
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.GroupRead | UnixFileMode.GroupExecute,
            File.GetUnixFileMode(root["etc/cluster"]));
        Assert.Contains("lockd:", await File.ReadAllTextAsync(root["etc/passwd"], TestContext.Current.CancellationToken), StringComparison.Ordinal);
        await CheckUnitsAsync(root);
        Assert.True(File.Exists(root["usr/share/doc/clusterd/examples/alerts.yaml"]));
        Assert.True(File.Exists(root["usr/share/doc/clusterd/examples/alertmanager.yaml"]));
        Assert.True(File.Exists(root["usr/share/doc/clusterd/THIRD-PARTY-NOTICES"]));

        string configuration = await ConfigureAsync(root);
        await ServeAsync(root, configuration);

        const string Changed = "LOCKD_OPTIONS=\"--listen 10.0.0.1:7300 --space mine\"\n";
        await File.WriteAllTextAsync(root["etc/cluster/lockd.env"], Changed, TestContext.Current.CancellationToken);
        await root.DpkgAsync("--install", plugIns);
        await CheckPlugInsAsync(root, configuration);

        await root.DpkgAsync("--install", newer);
        Assert.Equal($"installed {BuiltPackages.NewerVersion}", await root.StateAsync());
        Assert.Equal(Changed, await File.ReadAllTextAsync(root["etc/cluster/lockd.env"], TestContext.Current.CancellationToken));
        await ServeAsync(root, configuration);

        await CheckPlugInsAsync(root, configuration);

        await root.DpkgAsync("--remove", "clusterd-plugins", "clusterd");
        Assert.False(Directory.Exists(root["usr/lib/clusterd"]));
        Assert.True(File.Exists(configuration));
        Assert.True(Directory.Exists(root["var/lib/cluster"]));

        // Keys are not the package's: it says that they stay.
        Assert.Contains("left in /etc/cluster", await root.DpkgAsync("--purge", "clusterd"), StringComparison.Ordinal);
        Assert.Equal([root["etc/cluster/pki"]], Directory.GetFileSystemEntries(root["etc/cluster"]));
        Assert.False(Directory.Exists(root["var/lib/cluster"]));
        Assert.False(Directory.Exists(root["usr"]));
    }

    /// <summary>The daemon is compiled to machine code and loads no plug-in itself: it needs the program of the other package, which brings its own runtime.</summary>
    private static async Task CheckPlugInsAsync(ThrowAwayRoot root, string configuration)
    {
        string folder = root["etc/cluster/plug-ins"];
        Directory.CreateDirectory(folder);
        string file = root["etc/cluster/plug-ins.yaml"];
        await File.WriteAllTextAsync(file, $"{await File.ReadAllTextAsync(configuration)}\nfencing: {{ plugIns: {folder} }}\n");
        Assert.Contains("good: node n1", await ThrowAwayRoot.RunAsync(root["usr/sbin/clusterd"], ["--config", file, "--check"]), StringComparison.Ordinal);
        File.Delete(file);
        Directory.Delete(folder);
    }

    /// <summary>systemd reads the units where the programs are; so they are shown to it with this root's paths.</summary>
    private static async Task CheckUnitsAsync(ThrowAwayRoot root)
    {
        if (!Programs.Installed("systemd-analyze"))
        {
            return;
        }

        using var units = new TemporaryFolder();
        string[] names =
        [
            "clusterd.service", "lockd.service", "cluster-dlmd.service", "cluster-dlmd-release.service",
            "cluster-services.service", "clusterd-stay-awake.service",
        ];
        foreach (string name in names)
        {
            string unit = await File.ReadAllTextAsync(root[$"usr/lib/systemd/system/{name}"]);
            await File.WriteAllTextAsync(units[name], unit.Replace("/usr/lib/clusterd", root["usr/lib/clusterd"], StringComparison.Ordinal));
        }

        string said = await ThrowAwayRoot.RunAsync("systemd-analyze", ["verify", "--man=no", .. names.Select(name => units[name])]);
        Assert.DoesNotContain(said.Split('\n'), line => names.Any(name => line.Contains(name, StringComparison.Ordinal)));
    }

    /// <summary>A cluster of one node, with certificates made by the installed program.</summary>
    private static async Task<string> ConfigureAsync(ThrowAwayRoot root)
    {
        string ctl = root["usr/bin/clusterctl"];
        string authority = root["etc/cluster/pki/ca"];
        await ThrowAwayRoot.RunAsync(ctl, ["pki", "init", "--cluster-id", "test", "--out", authority]);
        await ThrowAwayRoot.RunAsync(ctl, ["pki", "issue", "n1", "--ca", authority, "--out", root["etc/cluster/pki/n1"]]);
        string file = root["etc/cluster/clusterd.yaml"];
        await File.WriteAllTextAsync(
            file,
            $$"""
            cluster: test
            node: n1
            nodes: [{ id: 1, name: n1, address: "127.0.0.1:{{FreePorts.Take()}}" }]
            dataDirectory: {{root["var/lib/cluster"]}}
            peerTls: { ca: pki/n1/ca.crt, certificate: pki/n1/n1.crt, key: pki/n1/n1.key }
            api: { listen: "127.0.0.1:0", socket: {{root["run/cluster/api.sock"]}} }
            members: { socket: {{root["run/cluster/members.sock"]}} }
            """);
        Assert.Contains("good: node n1 of cluster test", await ThrowAwayRoot.RunAsync(root["usr/sbin/clusterd"], ["--config", file, "--check"]), StringComparison.Ordinal);
        return file;
    }

    private static async Task ServeAsync(ThrowAwayRoot root, string configuration)
    {
        using InstalledService clusterd = await InstalledService.StartAsync(root["usr/sbin/clusterd"], "--config", configuration);
        using InstalledService lockd = await InstalledService.StartAsync(
            root["usr/sbin/lockd"],
            "--membership-socket", root["run/cluster/members.sock"], "--client-socket", root["run/lockd.sock"], "--listen", "127.0.0.1:0", "--space", "mine");
        string groups = await ThrowAwayRoot.RunAsync(root["usr/bin/clusterctl"], ["groups", "--endpoint", $"unix:{root["run/cluster/api.sock"]}"]);
        Assert.Contains("mine", groups, StringComparison.Ordinal);
        await lockd.StopAsync();
        await clusterd.StopAsync();
    }
}
