using System.Diagnostics;
using Cluster.Integration.Tests.Setup;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Servers;

/// <summary>
/// QEMU guests with a plain Debian, systemd and sshd, and an operator's shell. Each has a watchdog, shared disks and an
/// <c>ipmi_sim</c> as its BMC. They have the manual's names and addresses, in a network namespace without a route out.
/// </summary>
internal sealed class ServerRoom : IAsyncDisposable
{
    /// <summary>Where the guests read the folder <c>host</c> of the operator's shell.</summary>
    public const string HostFolder = "/host";

    /// <summary>How long a command or a wait may take.</summary>
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    private static readonly string[] s_programs = ["ssh", "ssh-keygen", "ipmi_sim"];

    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly NetworkNamespace _network = NetworkNamespace.Create("servers");
    private readonly List<IpmiSimProcess> _bmcs = [];
    private ServerImage _image = ServerImage.Debian12;
    private bool _hasContainers;

    private ServerRoom(int count) => Servers = [.. Enumerable.Range(1, count).Select(number => new Server(this, number))];

    public IReadOnlyList<Server> Servers { get; private set; }

    /// <summary>The folder of the operator's shell. Its <c>bin</c> and <c>usr/bin</c> are on the path.</summary>
    public string Folder { get; } = NamespaceLeftovers.MakeFolder();

    /// <summary>Skips the test on a machine that can't run the guests.</summary>
    public static void Require(ServerImage? image = null)
    {
        string? missing = (image ?? ServerImage.Debian12).Missing ?? NamespaceNetwork.Missing;
        Assert.SkipWhen(missing is not null, missing ?? "");
        Assert.SkipUnless(Programs.Installed(s_programs), Programs.Missing(s_programs));
        Assert.SkipUnless(File.Exists("/dev/net/tun"), "this machine has no /dev/net/tun");
    }

    /// <summary>Switches the guests on. <see cref="Server.NextBootAsync"/> waits for each.</summary>
    /// <param name="count">How many.</param>
    /// <param name="inContainers">Many times faster, but without a watchdog, shared disks or a reboot from within.</param>
    /// <param name="image">Debian 12 if null.</param>
    public static async Task<ServerRoom> StartAsync(int count, bool inContainers = false, ServerImage? image = null)
    {
        Require(image);
        Assert.SkipWhen(inContainers && !Programs.Installed("systemd-nspawn"), Programs.Missing("systemd-nspawn"));
        NamespaceLeftovers.Remove();
        ServerRoom room = new(count) { _hasContainers = inContainers, _image = image ?? ServerImage.Debian12 };
        try
        {
            await room.BuildAsync();
            return room;
        }
        catch
        {
            await room.DisposeAsync();
            throw;
        }
    }

    /// <summary>Switches one more guest on.</summary>
    public async Task<Server> AddAsync()
    {
        Servers = [.. Servers, new Server(this, Servers.Count + 1)];
        await AddAsync(Servers[^1]);
        return Servers[^1];
    }

    /// <summary>Like <see cref="Eventually"/>, at the pace of emulated machines.</summary>
    public static async Task UntilAsync(string what, Func<Task<bool>> condition)
    {
        long start = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            Assert.True(Stopwatch.GetElapsedTime(start) < s_limit, $"Waited {s_limit.TotalSeconds} s in vain for {what}.");
            await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Runs commands in the operator's shell; all must succeed. Returns their output.</summary>
    /// <param name="commands">For bash.</param>
    /// <param name="shown">What the test's output shows in their place.</param>
    public async Task<string> RunAsync(string commands, string? shown = null)
    {
        ProcessResult result = await TryRunAsync(commands);
        string transcript = $"{shown ?? $"$ {commands}"}\n{result.Output}{result.Error}";
        Log(transcript);
        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode} of {transcript}");
        return result.Output;
    }

    /// <summary>Runs commands in the operator's shell, up to the first that fails.</summary>
    public Task<ProcessResult> TryRunAsync(string commands)
    {
        string script = $"cd '{Folder}'; export PATH=$PWD/bin:$PWD/usr/bin:/usr/sbin:/usr/bin USER=ada\n{commands}";
        return ProcessRunner.RunAsync(
            "nsenter", [$"--net={_network.Path}", "--", "bash", "-euo", "pipefail", "-c", script], s_limit);
    }

    /// <summary>Adds to the test's output, with the seconds since the start.</summary>
    public void Log(string text) =>
        TestContext.Current.TestOutputHelper?.WriteLine($"[{Stopwatch.GetElapsedTime(_start).TotalSeconds:F0} s] {text}");

    public async ValueTask DisposeAsync()
    {
        foreach (IpmiSimProcess bmc in _bmcs)
        {
            await bmc.DisposeAsync();
        }

        if (_hasContainers)
        {
            await TryRunAsync($"'{ServerFiles.ContainerScript}' remove");
        }

        _network.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private async Task BuildAsync()
    {
        // Without an address of its own, the bridge takes that of a port, and changes it when that port is cut off.
        _network.Ip(
            "link add switch address 52:54:00:00:00:fe type bridge",
            "address add 10.0.0.254/24 dev switch",
            "link set switch up");
        await RunAsync($"""
            mkdir bin host
            ssh-keygen -q -t ed25519 -N '' -f key && mv key.pub host
            {string.Join('\n', ServerFiles.SharedDisks.Select(disk => $"truncate -s {disk.MiB}M {disk.Name}.img"))}
            """);

        // The default key exchange takes an emulated CPU much longer.
        await File.WriteAllTextAsync(Path.Combine(Folder, "ssh_config"), $"""
            IdentityFile {Folder}/key
            IdentitiesOnly yes
            UserKnownHostsFile {Folder}/known_hosts
            StrictHostKeyChecking accept-new
            KexAlgorithms curve25519-sha256
            BatchMode yes
            LogLevel error
            ConnectTimeout 30
            ServerAliveInterval 15

            """);
        ExecutableFile.Write(
            Path.Combine(Folder, "bin/ssh"), $"#!/bin/sh\nexec '{Programs.Find("ssh")}' -F '{Folder}/ssh_config' \"$@\"\n");
        foreach (Server server in Servers)
        {
            await AddAsync(server);
        }
    }

    private async Task AddAsync(Server server)
    {
        var machine = Guid.NewGuid();
        string bmc = $"10.0.1.{server.Number}";
        _network.Ip($"address add {bmc}/24 dev switch");
        await RunAsync($"""
            install -D '{RepositoryLayout.Root}/api/DevCluster/power-switch.sh' {server.Name}/power-switch
            printf 'Host {server.Name}\n  HostName 10.0.0.{server.Number}\n' >> ssh_config
            cp --sparse=always '{_image.Folder}/disk.img' {server.Name}/disk.img
            """);
        if (_hasContainers)
        {
            server.Power.InstallMachine(ServerFiles.BootContainer(server, machine, _network.Path), namespacePath: null);
        }
        else
        {
            _network.Ip($"tuntap add {server.Name} mode tap", $"link set {server.Name} master switch up");
            ExecutableFile.Write(Path.Combine(server.Folder, "boot"), ServerFiles.Boot(_image, server, machine, _network.Path));
        }

        IpmiSimOptions options = new()
        {
            Address = bmc,
            Port = 623,
            User = BareMachines.BmcUser,
            Password = BareMachines.BmcPassword,
            Guid = machine.ToString("N"),
            ChassisControl = server.Power.CommandLine,
        };
        _bmcs.Add(await _network.Enter(() => IpmiSimProcess.StartAsync(options)));
        server.Power.On();
    }
}
