using System.ComponentModel;
using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Api.Supervision;
using Cluster.Linux;

namespace Cluster.Api.Cli.Drbd;

/// <summary>What the kernel knows of one DRBD resource on this node.</summary>
/// <param name="IsPrimary">Whether this node may write.</param>
/// <param name="IsFrozen">Whether its writes wait for the fence-peer handler, and for nothing else.</param>
/// <param name="IsConnected">Whether it reaches its peer.</param>
/// <param name="Disks">The state of each volume's local disk.</param>
/// <param name="PeerDisks">The same for the peer, as far as this node knows.</param>
/// <param name="Minors">The number of each volume's device.</param>
internal sealed record DrbdState(
    bool IsPrimary, bool IsFrozen, bool IsConnected, string[] Disks, string[] PeerDisks, string[] Minors)
{
    private const string UpToDate = "UpToDate";

    /// <summary>A secondary also stays so when it loses its peer, so its data may still be stale.</summary>
    public bool IsUpToDate => Disks.Length > 0 && Disks.All(disk => disk == UpToDate);

    /// <summary>The data is whole, but DRBD may not know whether the peer has newer data, as after a boot.</summary>
    public bool IsWhole => Disks.Length > 0 && Disks.All(disk => disk is UpToDate or "Consistent");

    /// <summary>
    /// Both disks have the same data. The peer's state alone does not show that: DRBD calls a stale disk UpToDate when it
    /// connects to a node that has lost its own.
    /// </summary>
    public bool IsInSync => IsUpToDate && IsConnected && PeerDisks.Length > 0 && PeerDisks.All(disk => disk == UpToDate);

    /// <summary>Whether the peer could write only through this node.</summary>
    public bool HasDisklessPeer => IsUpToDate && IsConnected && PeerDisks.Contains("Diskless");

    /// <summary>Reads the output of <c>drbdsetup events2 --now</c>. A resource that is down has no disks.</summary>
    public static DrbdState Parse(string events)
    {
        string[][] lines = [.. events.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
        string[] Values(string subject, string key) =>
        [
            .. from words in lines
               where words is ["exists", var kind, ..] && kind == subject
               from word in words
               where word.StartsWith($"{key}:", StringComparison.Ordinal)
               select word[(key.Length + 1)..],
        ];
        return new DrbdState(
            Values("resource", "role") is ["Primary"],
            Values("resource", "suspended") is ["fencing"],
            Values("connection", "connection") is ["Connected"],
            Values("device", "disk"),
            Values("peer-device", "peer-disk"),
            Values("device", "minor"));
    }

    /// <exception cref="CliException">DRBD does not answer.</exception>
    public static async Task<DrbdState> ReadAsync(string resource, CliConsole console, CancellationToken cancellation) =>
        Parse(await RunAsync("drbdsetup", ["events2", "--now", resource], console, cancellation).ConfigureAwait(false));

    /// <summary>Has the agent check the settings that its start demands.</summary>
    /// <exception cref="CliException">They are wrong.</exception>
    public static Task ValidateAsync(string resource, CliConsole console, CancellationToken cancellation)
    {
        string agent = Path.Combine(console.Environment("OCF_ROOT") ?? "/usr/lib/ocf", "resource.d/clusterd/drbd");
        return RunAsync(agent, ["validate-all", resource], console, cancellation);
    }

    /// <summary>Runs one of DRBD's tools, and returns its output.</summary>
    /// <exception cref="CliException">It is missing, or has failed.</exception>
    public static async Task<string> RunAsync(string tool, string[] arguments, CliConsole console, CancellationToken cancellation)
    {
        string? program = (console.Environment("PATH") ?? "").Split(':')
            .Select(folder => Path.Combine(folder, tool)).FirstOrDefault(File.Exists);
        try
        {
            var start = new ProcessStartInfo(program ?? throw new Win32Exception("it is not in PATH"), arguments);
            return await ChildProcess.RunAsync(start, "", TimeSpan.FromSeconds(15), killTree: true, cancellation)
                .ConfigureAwait(false) switch
            {
                { ExitCode: 0 } result => result.Output,
                { Error: var error } when error.Split(ResourceRunner.ReasonPrefix) is [_, .., var reason] =>
                    throw new CliException(ExitCode.Refused, reason.Trim()),
                var other => throw new CliException(
                    ExitCode.Refused, $"{tool} {string.Join(' ', arguments)} has failed: {other?.Error.Trim() ?? "no answer"}"),
            };
        }
        catch (Win32Exception error)
        {
            throw new CliException(ExitCode.Refused, $"{tool} can't be run: {error.Message}. Install drbd-utils, and be root.");
        }
    }
}
