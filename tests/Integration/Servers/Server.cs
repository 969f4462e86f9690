using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>One guest of a <see cref="ServerRoom"/>, across its boots. Tests reach it by ssh and its power switch.</summary>
internal sealed class Server(ServerRoom room, int number)
{
    /// <summary>
    /// Exit code 4 is a finding about the cluster, not a failure of the command, so a page goes on after it.
    /// <c>await</c> repeats a command until it succeeds, and <c>shows</c> looks for a pattern in a command's output.
    /// </summary>
    private const string Prelude = """
        set -euo pipefail
        export DEBIAN_FRONTEND=noninteractive
        clusterctl() { command clusterctl "$@" || { local code=$?; [ $code = 4 ] || return $code; }; }
        await() {
          local end=$((SECONDS + 120))
          while [ $SECONDS -lt $end ]; do "$@" &> /dev/null && return; sleep 1; done
          "$@"
        }
        shows() { local output; output=$("${@:2}") || true; echo "$output"; grep -qE "$1" <<< "$output"; }
        """;

    /// <summary>What the units and the kernel logged at the end of the previous boot, and in this one.</summary>
    private const string Journal = """
        for boot in -1 0; do
          echo "-- boot $boot"
          journalctl --boot=$boot --lines=1500 --no-hostname | grep -v sshd |
            grep -iE 'cluster|lockd|dlm|[go]c?fs2|lvm|watchdog|srv|holder|fail|kill|timed out' | tail -n 120
        done
        """;

    private const string BootId = "cat /proc/sys/kernel/random/boot_id";

    private string _bootId = "";

    public int Number => number;

    /// <summary>Its host name, and its name in the manual.</summary>
    public string Name => $"n{number}";

    public string Folder => Path.Combine(room.Folder, Name);

    public PowerSwitch Power => new(Folder);

    /// <summary>Runs commands as root; all must succeed. Returns their output.</summary>
    /// <param name="commands">For bash.</param>
    /// <param name="answer">Their standard input.</param>
    public Task<string> RunAsync(string commands, string answer = "") =>
        room.RunAsync($"{Ssh($"{Prelude}\n{commands}")} <<< {Quote(answer)}", shown: $"{Name}$ {commands}");

    /// <summary>Runs commands, and checks that their output matches each pattern.</summary>
    public async Task ExpectAsync(string commands, params string[] patterns)
    {
        string output = await RunAsync(commands);
        Assert.All(patterns, pattern => Assert.Matches(pattern, output));
    }

    /// <summary>Orders a reboot, and returns when the next boot takes commands.</summary>
    public async Task RebootAsync()
    {
        // The shutdown may end the connection first.
        await room.RunAsync($"{Ssh("systemctl reboot")} || [ $? = 255 ]");
        await NextBootAsync();
    }

    /// <summary>Like <see cref="RebootAsync"/>, and fails if a reset cut the shutdown short.</summary>
    public async Task RebootCleanlyAsync()
    {
        int before = Reboots();
        await RequireSameBootAsync();
        await RebootAsync();
        Assert.True(Reboots() == before + 1, $"{Name} was reset during its reboot");

        int Reboots() => File.ReadLines(Path.Combine(Folder, "console.log"))
            .Count(line => line.Contains("reboot: Restarting system", StringComparison.Ordinal));
    }

    /// <summary>Orders a shutdown, and waits until the power is off. After a reset it would stay on.</summary>
    public async Task PowerOffAsync()
    {
        await RequireSameBootAsync();
        await room.RunAsync($"{Ssh("systemctl poweroff")} || [ $? = 255 ]");
        await ServerRoom.UntilAsync($"{Name} to power off; it hangs or was reset", () => Task.FromResult(!Power.IsOn));
        room.Log($"{Name} is off");
    }

    public async Task RequireSameBootAsync() => Assert.True(await room.RunAsync(Ssh(BootId)) == _bootId, $"{Name} was reset");

    /// <summary>Waits until a boot that this method has not seen yet takes commands.</summary>
    public async Task NextBootAsync()
    {
        string previous = _bootId;
        await ServerRoom.UntilAsync($"the next boot of {Name}", async () =>
        {
            ProcessResult result = await room.TryRunAsync(Ssh(BootId));
            _bootId = result.ExitCode == 0 ? result.Output : previous;
            return _bootId != previous;
        });
        room.Log($"{Name} has booted");
    }

    /// <summary>The ends of its console and its journal.</summary>
    public async Task<string> LogsAsync()
    {
        ProcessResult journal = await room.TryRunAsync(
            $"tail -n 40 {Name}/console.log; timeout 60 {Ssh(Journal)}");
        return $"--- {Name}\n{journal.Output}{journal.Error}";
    }

    private static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private string Ssh(string commands) => $"ssh root@{Name} {Quote(commands)}";
}
