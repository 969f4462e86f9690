using System.Diagnostics;
using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>A machine on which a real systemd has booted, with nothing but its journal (<c>container.sh</c>). Gone with everything in it at the end.</summary>
internal sealed class Container : IAsyncDisposable
{
    private static readonly string[] s_needs = ["systemd-nspawn", "unshare", "nsenter", "findmnt"];
    private static readonly TimeSpan s_patience = TimeSpan.FromMinutes(3);

    private readonly TemporaryFolder _root = new();
    private readonly Process _script;
    private readonly Task<string> _error;
    private string? _group;
    private string _init = "";

    private Container(string shared)
    {
        _script = Process.Start(new ProcessStartInfo("sh", [BuiltPackages.Source("tests/Deployment/Packaging/container.sh"), _root.Path, shared])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _error = _script.StandardError.ReadToEndAsync();
    }

    /// <summary>Skips the test where this machine runs no container.</summary>
    /// <param name="shared">The folder that it sees as <c>/mnt</c>.</param>
    public static async Task<Container> BootAsync(string shared)
    {
        Assert.SkipUnless(Programs.Installed(s_needs), Programs.Missing(s_needs));
        var container = new Container(shared);
        try
        {
            await container.WaitForSystemdAsync();
            return container;
        }
        catch
        {
            await container.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs commands of the shell as root, with no setting but the path, up to the first that fails.</summary>
    public Task<ProcessResult> TryAsync(string commands) =>
        ProcessRunner.RunAsync("nsenter", ["--target", _init, "--all", "env", "-i", "PATH=/usr/sbin:/usr/bin", "sh", "-ec", commands], s_patience);

    /// <summary>The same for commands that are to succeed.</summary>
    /// <returns>What they wrote to standard output, without white space at its ends.</returns>
    public async Task<string> RunAsync(string commands)
    {
        ProcessResult result = await TryAsync(commands);
        Assert.True(result.ExitCode == 0, $"'{commands}' ended with {result.ExitCode}: {result.Output}{result.Error}");
        return result.Output.Trim();
    }

    /// <summary>Runs them until they succeed.</summary>
    public Task UntilAsync(string commands)
    {
        ProcessResult? last = null;
        return Eventually.Holds(async () => (last = await TryAsync($"sleep 0.1; {commands}")).ExitCode == 0, commands, () => $"{last?.Output}{last?.Error}");
    }

    /// <summary>Writes a file, and the folders that it is in.</summary>
    public Task WriteAsync(string path, string text, string mode = "644") => RunAsync($"install -D -m {mode} /dev/stdin {path} <<'END'\n{text}\nEND");

    /// <summary>What systemd says of a unit.</summary>
    public Task<string> ShowAsync(string unit, string property) => RunAsync($"systemctl show --value --property={property} {unit}");

    public async ValueTask DisposeAsync()
    {
        if (_init.Length > 0)
        {
            // Shown with a test that fails.
            TestContext.Current.TestOutputHelper?.WriteLine((await TryAsync("journalctl --output=short-precise --no-hostname")).Output);
        }

        await EndAsync();
        _script.Dispose();
        _root.Dispose();
        Assert.False(Directory.Exists(_group), $"the container has left {_group} behind: {await _error}");
    }

    private async Task EndAsync()
    {
        _script.StandardInput.Close();
        await Eventually.Ends(Task.WhenAll(_script.WaitForExitAsync(), _error), "the end of the container");
    }

    private async Task WaitForSystemdAsync()
    {
        _group = await Eventually.Ends(_script.StandardOutput.ReadLineAsync(), "the container's cgroup");
        Task ended = _script.StandardOutput.ReadLineAsync();
        string processes = $"{_group}/payload/init.scope/cgroup.procs";
        await Eventually.Holds(() => ended.IsCompleted || (File.Exists(processes) && File.ReadAllText(processes).Length > 0), "systemd in the container");
        if (ended.IsCompleted)
        {
            await EndAsync();
            Assert.Skip($"no container can be booted here: {(await _error).Trim().ReplaceLineEndings("; ")}");
        }

        // The oldest: what systemd starts is beside it for a moment.
        _init = File.ReadLines(processes).First();
        await UntilAsync("systemctl is-system-running");
    }
}
