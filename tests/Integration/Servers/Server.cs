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

    /// <summary>Waits until a boot that this method has not seen yet takes commands.</summary>
    public async Task NextBootAsync()
    {
        string previous = _bootId;
        await ServerRoom.UntilAsync($"the next boot of {Name}", async () =>
        {
            ProcessResult result = await room.TryRunAsync(Ssh("cat /proc/sys/kernel/random/boot_id"));
            _bootId = result.ExitCode == 0 ? result.Output : previous;
            return _bootId != previous;
        });
        room.Log($"{Name} has booted");
    }

    /// <summary>The ends of its console and its journal.</summary>
    public async Task<string> LogsAsync()
    {
        ProcessResult journal = await room.TryRunAsync(
            $"tail -n 40 {Name}/console.log; timeout 30 {Ssh("journalctl --merge --lines=400 | grep -v sshd | tail -n 120")}");
        return $"--- {Name}\n{journal.Output}{journal.Error}";
    }

    private static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private string Ssh(string commands) => $"ssh root@{Name} {Quote(commands)}";
}
