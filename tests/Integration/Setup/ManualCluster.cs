using System.Globalization;
using System.Text.RegularExpressions;

namespace Cluster.Integration.Tests.Setup;

/// <summary>A cluster installed as the manual says, on whose nodes the manual's commands are typed.</summary>
internal sealed class ManualCluster(BareMachines machines) : IAsyncDisposable
{
    /// <summary>
    /// Exit code 4 is a finding about the cluster, not a failure of the command, so a page goes on after it.
    /// <c>await</c> repeats a command until it succeeds, and <c>shows</c> looks for a pattern in a command's output.
    /// </summary>
    private const string Functions = """
        clusterctl() { command clusterctl "$@" || { local code=$?; [ $code = 4 ] || return $code; }; }
        await() { for _ in $(seq 180); do "$@" &> "$MACHINE/awaited" && return; sleep 0.5; done; "$@"; }
        shows() { local output; output=$("${@:2}") || true; echo "$output"; grep -qE "$1" <<< "$output"; }
        """;

    public BareMachines Machines => machines;

    /// <summary>Starts it, and waits until it is healthy. The shell's folder holds <c>ca</c> and <c>ca.crt</c>.</summary>
    /// <param name="package">What to install.</param>
    /// <param name="options">For <c>clusterctl init</c>.</param>
    /// <param name="nodes">How many of the four machines are members.</param>
    public static async Task<ManualCluster> InstallAsync(DebianPackage package, string options = Failover.Timing, int nodes = 3)
    {
        var cluster = new ManualCluster(await BareMachines.StartAsync(package, 4));
        try
        {
            string Each(string address) =>
                string.Join(' ', Enumerable.Range(1, nodes).Select(node => $"n{node}={address}{node}"));
            await cluster.Machines.RunAsync(Here($"""
                echo {BareMachines.BmcPassword} > password
                clusterctl init prod {Each("10.0.0.")} --remote-api {options} \
                    --ipmi {Each("10.0.1.")} --ipmi-user {BareMachines.BmcUser} --ipmi-password-file password
                for n in $(seq -f n%g {nodes}); do clusterctl install prod/$n.share --ssh root@$n; done
                ssh root@n1 clusterctl device apply -f /etc/cluster/fencing.yaml --wait
                mkdir home && cp -a prod/ca prod/ca/ca.crt home
                """));
            await cluster.HealthyAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs commands on a node; all must succeed.</summary>
    /// <param name="node">From 1.</param>
    /// <param name="commands">With the manual's addresses and paths.</param>
    /// <param name="answer">What is typed at a terminal. Without it there is no terminal.</param>
    public async Task<string> RunAsync(int node, string commands, string? answer = null)
    {
        machines.Write("commands", $"{Functions}\n{Here(commands)}\n");
        string ssh = $"ssh root@n{node} \"$(<../commands)\"";
        string output = await machines.RunAsync(answer is null
            ? $"cd home; {ssh}"
            : $"cd home; echo '{answer}' | SHELL=/bin/bash TERM=dumb script -qec '{ssh}' /dev/null");
        TestContext.Current.TestOutputHelper?.WriteLine($"n{node}$ {commands}\n{output}");
        return output;
    }

    /// <summary>Runs commands on the operator's machine, in the folder that holds <c>prod</c>.</summary>
    public Task<string> OperateAsync(string commands) => machines.RunAsync(Here(commands));

    /// <summary>Runs commands on n1, and returns their output with the manual's addresses and paths.</summary>
    public async Task<string> ShowAsync(string commands)
    {
        string[] output = (await RunAsync(1, $"dirname $MACHINE\n{commands}")).Split('\n', 2);
        return Regex.Replace(output[1], $@"{Regex.Escape(output[0])}/n\d", "")
            .Replace("10.80.9.10", "10.0.1.", StringComparison.Ordinal)
            .Replace("10.80.0.", "10.0.0.", StringComparison.Ordinal);
    }

    /// <summary>Runs commands, and checks that their output matches each pattern.</summary>
    public async Task ExpectAsync(int node, string commands, params string[] patterns)
    {
        string output = await RunAsync(node, commands);
        Assert.All(patterns, pattern => Assert.Matches(pattern, output));
    }

    public Task HealthyAsync() => RunAsync(1, "await command clusterctl status");

    /// <summary>Takes a lock on n1 as soon as it can be had, and returns its fencing token.</summary>
    public async Task<ulong> TokenAsync() => ulong.Parse(
        await RunAsync(1, """
            await clusterctl lock job --socket /run/lockd.sock --timeout 1 -- true
            clusterctl lock job --socket /run/lockd.sock -- printenv CLUSTER_LOCK_TOKEN
            """),
        CultureInfo.InvariantCulture);

    public ValueTask DisposeAsync() => machines.DisposeAsync();

    /// <summary>Puts the addresses of the nodes and their BMCs in the place of the manual's.</summary>
    private static string Here(string commands) =>
        commands.Replace("10.0.0.", "10.80.0.", StringComparison.Ordinal)
            .Replace("10.0.1.", "10.80.9.10", StringComparison.Ordinal);
}
