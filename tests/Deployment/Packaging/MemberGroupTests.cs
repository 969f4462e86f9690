using System.Net.Sockets;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Transport;

namespace Cluster.Packaging.Tests;

/// <summary>The group of lock managers, with real processes of other users. Their ids are only numbers.</summary>
[Tier(Tier.Full)]
public sealed class MemberGroupTests : IDisposable
{
    private const int Admins = 64001;
    private const int Members = 64002;
    private const int Others = 64003;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_lock_manager_serves_but_is_no_admin_and_an_admin_has_both_rights()
    {
        await PrepareAsync();
        string lockd = await CopyAsync("dlm-adapter/UserSpace/Server", "lockd");
        string[] groups = ["dotnet", await CopyAsync("api/Cli", "clusterctl"), "groups", "--endpoint", $"unix:{Socket("api")}"];
        await RunAsync("install", "-d", "-m", "777", _folder["clients"]);
        using InstalledService daemon = await StartDaemonAsync("", variable: $"{Members}");

        using InstalledService ofMember = await StartLockdAsync(Members, "of-member");
        using InstalledService ofAdmin = await StartLockdAsync(Admins, "of-admin");

        Assert.Contains("may not open the socket", (await TryAsync(Members, groups)).Error, StringComparison.Ordinal);
        string shown = (await TryAsync(Admins, groups)).Output;
        Assert.Contains("of-member", shown, StringComparison.Ordinal);
        Assert.Contains("of-admin", shown, StringComparison.Ordinal);

        Task<InstalledService> StartLockdAsync(int group, string space) => InstalledService.StartAsync(
            "setpriv",
            [
                .. As(group), "dotnet", lockd, "--membership-socket", Socket("members"),
                "--client-socket", _folder[$"clients/{space}"], "--listen", "127.0.0.1:0", "--space", space,
            ]);
    }

    [Theory]
    [InlineData("", "", new[] { Admins })]
    [InlineData("", "64002", new[] { Admins, Members })]
    [InlineData(", group: 64003", "64002", new[] { Admins, Others })]
    public async Task The_key_or_else_the_variable_opens_the_member_socket_only(string key, string variable, int[] allowed)
    {
        await PrepareAsync();
        using InstalledService daemon = await StartDaemonAsync(key, variable);

        Assert.Equal(allowed, await AllowedAsync("members"));
        Assert.Equal(Admins, Assert.Single(await AllowedAsync("api")));
    }

    [Fact]
    public async Task An_unknown_group_is_an_error_of_the_configuration()
    {
        ProcessResult check = await ProcessRunner.RunAsync(
            "dotnet", [Daemon, "--config", Configure(", group: no-such-group"), "--check"], Eventually.Deadline);

        Assert.Equal(2, check.ExitCode);
        Assert.Contains(":7: members.group: 'no-such-group' is not a group", check.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_upgrade_takes_lockd_out_of_the_admins_and_lets_it_reach_a_daemon_that_still_runs()
    {
        string[] needs = ["systemd-sysusers", "systemd-tmpfiles", "usermod"];
        Assert.SkipUnless(Programs.Installed(needs), Programs.Missing(needs));
        await PrepareAsync();
        await RunAsync("chmod", "750", _folder["run/cluster"]);
        using Socket running = new SocketFile(Socket("members")).Listen();
        await RunAsync("chgrp", $"{Admins}", Socket("members"));
        string users = BuiltPackages.Source("packaging/systemd/clusterd.sysusers.conf");
        await RunAsync("install", "-D", users, _folder["usr/lib/sysusers.d/clusterd.conf"]);
        Directory.CreateDirectory(_folder["etc"]);
        File.WriteAllText(_folder["etc/passwd"], "lockd:x:990:990::/:/usr/sbin/nologin\nada:x:1000:1000::/:/bin/sh\n");
        File.WriteAllText(_folder["etc/group"], $"lockd:x:990:\ncluster:x:{Admins}:lockd,ada\ndisk:x:6:lockd\n");

        // The second time, there is nothing left to change.
        for (int round = 0; round < 2; round++)
        {
            string script = BuiltPackages.Source("packaging/scripts/postinst");
            await RunAsync("env", $"DPKG_ROOT={_folder.Path}", "PATH=/usr/sbin:/usr/bin", "sh", script, "configure", "0.6.0");
        }

        string[][] groups = [.. File.ReadAllLines(_folder["etc/group"]).Select(line => line.Split(':'))];
        Assert.Equal(
            ["lockd=", "cluster=ada", "disk=lockd", "cluster-members=lockd"], groups.Select(group => $"{group[0]}={group[3]}"));
        await RunAsync("setpriv", "--reuid=990", "--regid=990", $"--groups={groups[3][2]}", "test", "-w", Socket("members"));
        Assert.Equal(Admins, Assert.Single(await AllowedAsync("members")));
    }

    private static string Daemon => RepositoryLayout.Program("api/Server", "clusterd.dll");

    private static Task<string> RunAsync(string program, params string[] arguments) => ThrowAwayRoot.RunAsync(program, arguments);

    /// <summary>Arguments of <c>setpriv</c> for a user who has this supplementary group.</summary>
    private static string[] As(int group) => [$"--reuid={group + 100}", $"--regid={group + 100}", $"--groups={group}"];

    private static Task<ProcessResult> TryAsync(int group, params string[] command) =>
        ProcessRunner.RunAsync("setpriv", [.. As(group), .. command], Eventually.Deadline);

    private string Socket(string name) => _folder[$"run/cluster/{name}.sock"];

    /// <summary>The groups that may write to a socket, which is what connecting takes (unix(7)).</summary>
    private async Task<List<int>> AllowedAsync(string socket)
    {
        List<int> allowed = [];
        foreach (int group in (int[])[Admins, Members, Others])
        {
            if ((await TryAsync(group, "test", "-w", Socket(socket))).ExitCode == 0)
            {
                allowed.Add(group);
            }
        }

        return allowed;
    }

    /// <summary>Makes the sockets' folder as the unit does.</summary>
    private async Task PrepareAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can run programs as other users");
        Assert.SkipUnless(Programs.Installed("setpriv"), Programs.Missing("setpriv"));
        await RunAsync("install", "-d", "-m", "755", _folder.Path, _folder["run"]);
        await RunAsync("install", "-d", "-m", "751", "-g", $"{Admins}", _folder["run/cluster"]);
    }

    /// <summary>Copies a built program to where other users can read it.</summary>
    private async Task<string> CopyAsync(string project, string name)
    {
        Assert.SkipUnless((await TryAsync(Others, "dotnet", "--list-runtimes")).ExitCode == 0, "other users can't run dotnet");
        await RunAsync("cp", "-rL", Path.GetDirectoryName(RepositoryLayout.Program(project, $"{name}.dll"))!, _folder[name]);
        await RunAsync("chmod", "-R", "a+rX", _folder[name]);
        return _folder[$"{name}/{name}.dll"];
    }

    private string Configure(string key)
    {
        File.WriteAllText(_folder["n1.yaml"], $$"""
            cluster: test
            node: n1
            nodes: [{ id: 1, name: n1, address: "127.0.0.1:{{FreePorts.Take()}}" }]
            dataDirectory: data
            peerTls: plain
            api: { listen: "127.0.0.1:0", socket: {{Socket("api")}} }
            members: { socket: {{Socket("members")}}{{key}} }
            timing: wan
            """);
        return _folder["n1.yaml"];
    }

    private Task<InstalledService> StartDaemonAsync(string key, string variable) => InstalledService.StartAsync(
        "setpriv",
        $"--regid={Admins}", "--clear-groups", "env", $"CLUSTER_MEMBERS_GROUP={variable}",
        "dotnet", Daemon, "--config", Configure(key));
}
