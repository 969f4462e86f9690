using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Linux;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Api.Cli.Demo.Conformance;

/// <summary>The demo cluster with the author's program on every node, and the history that they write.</summary>
internal sealed class MemberRig(LocalCluster cluster, MemberCheck check, CancellationToken cancellation)
{
    private const string HoldFile = "program.held";

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(200);

    private int _judged;

    public IReadOnlyList<NodeDefinition> Nodes => cluster.Nodes;

    public MemberHistory History { get; } = new(cluster.Nodes.Select(node => node.Name), check.NeedsRecovery);

    public static string HistoryIn(string folder) => Path.Combine(folder, "history");

    public static LocalClusterOptions Options(string folder, MemberCheck check) => new()
    {
        Folder = folder,
        AnonymousRole = "viewer",
        WithFenceLimits = false,
        WithLockd = check.Command.Any(word => word.Contains("{lockd}", StringComparison.Ordinal)),
        LockdCommand = _ => $"'{ProgramPaths.Lockd}' --stay",

        // A member that does not wait for the evidence then has a second to show it.
        BmcTrouble = BmcTrouble.Slow,
        MoreBoot = node => BootLines(node, folder, check),
    };

    /// <summary>Appends a line of the kit. A shell does it, because .NET opens no file with O_APPEND.</summary>
    public void Mark(NodeDefinition node, string mark) =>
        SystemCommand.Run("/bin/sh", ["-c", MarkCommand(node, cluster.Options.Folder, mark)]);

    /// <summary>Signals the process group of a node's program, if that runs.</summary>
    public static void SignalProgram(NodeDefinition node, int signal)
    {
        string? text = BestEffort.ReadText(Path.Combine(node.Folder, "run", "program.pid"));
        if (int.TryParse(text, CultureInfo.InvariantCulture, out int leader) && node.Power.Processes().Contains(leader))
        {
            _ = Libc.kill(-leader, signal);
        }
    }

    /// <summary>While this file exists, a node's program that has ended is not started again.</summary>
    public static string HoldOf(NodeDefinition node) => Path.Combine(node.Folder, "run", HoldFile);

    public static void SignalDaemon(NodeDefinition node, int signal)
    {
        foreach (int process in node.Power.Processes().Where(each => ProcessStat.TryRead($"/proc/{each}")?.Name == "clusterd"))
        {
            _ = Libc.kill(process, signal);
        }
    }

    /// <summary>Waits until a node with quorum shows that nothing is missing, and judges the history meanwhile.</summary>
    /// <param name="asked">The nodes that can answer.</param>
    /// <param name="limit">How long it may take.</param>
    /// <param name="missing">What is still missing, as the exception that a timeout throws; null if nothing is.</param>
    public async Task<ClusterDocument> UntilAsync(
        IEnumerable<NodeDefinition> asked, TimeSpan limit, Func<ClusterDocument, Exception?> missing)
    {
        using ClusterApi api = new(cluster, [.. asked]);
        for (long began = Stopwatch.GetTimestamp(); ; await Task.Delay(s_poll, cancellation).ConfigureAwait(false))
        {
            ClusterDocument? seen = await api.TryGetClusterAsync(cancellation).ConfigureAwait(false);
            Judge();
            if ((seen is { Quorum.Quorate: true } ? missing(seen) : new DemoFailedException("it has no quorum")) is not { } lack)
            {
                return seen!;
            }

            if (Stopwatch.GetElapsedTime(began) > limit)
            {
                throw lack;
            }
        }
    }

    /// <summary>Judges the whole lines that are new.</summary>
    public void Judge()
    {
        string[] lines = (BestEffort.ReadText(HistoryIn(cluster.Options.Folder)) ?? "").Split('\n');
        for (; _judged < lines.Length - 1; _judged++)
        {
            History.Take(lines[_judged]);
        }
    }

    private static string MarkCommand(NodeDefinition node, string folder, string mark) =>
        $"echo '# {node.Name} {mark}' >>'{HistoryIn(folder)}'";

    private static string BootLines(NodeDefinition node, string folder, MemberCheck check)
    {
        // The power switch runs it when every process of the node is stopped, before a BMC can report the node as off.
        string lost = $"#!/bin/sh\n{MarkCommand(node, folder, MemberHistory.Dead)}\n";
        ExecutableFile.Write(Path.Combine(node.Folder, "power-lost"), lost);
        IEnumerable<string> words = check.Command.Select(word => MemberCheck.Quoted(word
            .Replace("{node}", node.Name, StringComparison.Ordinal)
            .Replace("{socket}", node.MembersSocket, StringComparison.Ordinal)
            .Replace("{lockd}", node.LockdSocket, StringComparison.Ordinal)
            .Replace("{address}", $"127.0.0.1:{node.InProcessPort}", StringComparison.Ordinal)
            .Replace("{shared}", Path.Combine(folder, "shared"), StringComparison.Ordinal)));
        string command = $"cd {MemberCheck.Quoted(Environment.CurrentDirectory)} && exec setsid {string.Join(' ', words)}";
        return $"""
            until [ -S run/members.sock ]; do sleep 0.1; done
            while true; do
              {MarkCommand(node, folder, MemberHistory.Started)}
              ({command}) >>'{HistoryIn(folder)}' &
              echo $! >run/program.pid
              wait $!
              echo "the program has exited with $?"
              sleep 1
              while [ -e run/{HoldFile} ]; do sleep 0.1; done
            done >>program.log 2>&1 &
            """;
    }
}
