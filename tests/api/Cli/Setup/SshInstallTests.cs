using System.Diagnostics;
using Cluster.Tests.DevCluster;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

/// <summary>The real ssh, an sshd of the test's own on loopback, and the real programs behind it.</summary>
[Tier(Tier.Full)]
public sealed class SshInstallTests
{
    private static readonly string[] s_programs = ["ssh", "sshd", "ssh-keygen", "unshare"];

    [Sample]
    [Fact]
    public async Task A_share_is_installed_through_ssh()
    {
        Assert.SkipUnless(Programs.Installed(s_programs), Programs.Missing(s_programs));
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "sshd needs root");
        using var bench = new SetupBench { Daemon = RepositoryLayout.Program("api/Server", "clusterd") };
        Succeeded(await bench.InitAsync("prod", [.. ThreeNodes, .. bench.Ipmi]));
        int port = FreePorts.Take();
        using Process sshd = await StartAsync(bench, port);
        try
        {
            await Eventually.Ends(ListeningAsync(sshd), "sshd to listen");
            _ = sshd.StandardError.ReadToEndAsync();
            const string Root = "it's a $root";
            string[] ssh = ["--ssh", "root@127.0.0.1", "--ssh-option", $"Port={port}"];
            string[] withKey = [.. ssh, "--ssh-option", $"IdentityFile={bench["user"]}"];

            string[] withWrongKey = [.. ssh, "--ssh-option", $"IdentityFile={bench["host"]}"];
            Failed(await bench.InstallAsync("prod/n1.share", Root, withWrongKey), 3, "denied");
            Assert.False(Directory.Exists(bench[Root]));

            ProcessResult installed = await bench.InstallAsync("prod/n1.share", Root, withKey);
            Succeeded(installed);
            Assert.Contains("Installed node n1 of cluster prod", installed.Output, StringComparison.Ordinal);
            Assert.Equal(Password + "\n", File.ReadAllText(bench[$"{Root}/etc/cluster/secrets/ipmi"]));

            Failed(await bench.InstallAsync("prod/n2.share", Root, withKey), 1, "is for node n1 of cluster prod");
        }
        finally
        {
            sshd.Kill();
            await sshd.WaitForExitAsync();
        }
    }

    private static async Task<Process> StartAsync(SetupBench bench, int port)
    {
        foreach (string key in new[] { "host", "user" })
        {
            string[] arguments = ["-q", "-t", "ed25519", "-N", "", "-f", bench[key]];
            Succeeded(await ProcessRunner.RunAsync("ssh-keygen", arguments, Eventually.Deadline));
        }

        // Neither side reads the machine's or the user's configuration and keys.
        bench.Write("known", $"[127.0.0.1]:{port} {File.ReadAllText(bench["host.pub"])}");
        bench.Write("ssh_config", $"""
            BatchMode yes
            IdentitiesOnly yes
            IdentityAgent none
            GlobalKnownHostsFile /dev/null
            UserKnownHostsFile {bench["known"]}
            """);
        bench.Folder.Script("ssh", $"#!/bin/sh\nexec {Programs.Find("ssh")} -F '{bench["ssh_config"]}' \"$@\"\n");
        File.CreateSymbolicLink(bench["clusterctl"], RepositoryLayout.Program("api/Cli", "clusterctl"));
        bench.Write("sshd_config", $"""
            ListenAddress 127.0.0.1:{port}
            HostKey {bench["host"]}
            AuthorizedKeysFile {bench["user.pub"]}
            AuthenticationMethods publickey
            StrictModes no
            PermitUserRC no
            PidFile none
            SetEnv DOTNET_ROOT={Environment.GetEnvironmentVariable("DOTNET_ROOT")}
            ForceCommand PATH={bench.Folder.Path} exec /bin/sh -c "$SSH_ORIGINAL_COMMAND"
            """);

        // sshd wants a folder in /run, and gets a /run of its own.
        string start =
            $"mount -t tmpfs tmpfs /run && mkdir /run/sshd && exec {Programs.Find("sshd")} -D -e -f '{bench["sshd_config"]}'";
        return Process.Start(new ProcessStartInfo("unshare", ["--mount", "sh", "-c", start]) { RedirectStandardError = true })!;
    }

    private static async Task ListeningAsync(Process sshd)
    {
        string log = "";
        while (!log.Contains("listening", StringComparison.Ordinal))
        {
            log += await sshd.StandardError.ReadLineAsync() ?? throw new InvalidOperationException($"sshd exited: {log}");
        }
    }
}
