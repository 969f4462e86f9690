using System.Text.Json;
using System.Text.RegularExpressions;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Tests.Support;
using Cluster.Client;

namespace Cluster.Api.Server.Tests.Journal;

/// <summary>The logs of three real daemons through a failover, a graceful leave and a loss of quorum.</summary>
[Tier(Tier.Full)]
public sealed partial class JournalDaemonTests
{
    [Sample]
    [Fact]
    public async Task Every_node_logs_each_step_once_and_a_restarted_one_repeats_no_history()
    {
        Dictionary<string, string> boot = new() { [Daemon.BootIdVariable] = "first" };
        await using var nodes = new ProcessNodes(3)
        {
            LogLevel = "information",
            Extra = ProcessNodes.WanWithoutTolerance,
            Environment = boot,
        };
        await nodes.StartAsync(0, 1, 2);
        int victim = ProcessNodes.Leader(await nodes.AllUpAsync(0));
        (int holder, int third) = ((victim + 1) % 3, (victim + 2) % 3);
        (string v, string h, string t) = ($"n{victim + 1}", $"n{holder + 1}", $"n{third + 1}");
        await AddDeviceAsync(nodes, victim);
        await using MembershipClient survivor = await JoinAsync(nodes, holder);
        await LoggedAsync(nodes[holder], $"members on {h}");
        await using MembershipClient doomed = await JoinAsync(nodes, victim);
        await LoggedAsync(nodes[holder], $"members on {h}, {v}");

        // The leader fails, so the survivors go through an election too.
        nodes[victim].Crash();
        await LoggedAsync(nodes[holder], "generation 3");
        boot[Daemon.BootIdVariable] = "second";
        await nodes.StartAsync(victim);
        await LoggedAsync(nodes[victim], "Quorum reached");
        await nodes.AllUpAsync(holder);
        nodes[third].Terminate();
        Assert.Equal(0, (await nodes[third].EndAsync()).Code);
        await LoggedAsync(nodes[holder], "left the cluster");
        await LoggedAsync(nodes[victim], "left the cluster");

        string[] story =
        [
            $"5771 Lock space disks stopped: a member joins on {v}",
            $"5772 Lock space disks is running: generation #, members on {h}, {v}",
            $"5751 Node {v} is down: silent for # ms, no other member reaches it",
            $"5771 Lock space disks stopped: waiting for {v} to be fenced",
            $"5752 Node {v} is fenced: evidence fabric-cut, device switch (operation #)",
            $"5772 Lock space disks is running: generation #, members on {h}",
            $"5753 Node {v} rejoined the cluster as incarnation #",
            $"5755 Node {t} left the cluster gracefully",
        ];
        foreach (int at in new[] { holder, third })
        {
            Assert.Equal(story, Lines(nodes[at], quorum: false).SkipWhile(line => line != story[0]));
            Assert.Equal(["5763 Quorum reached"], Lines(nodes[at], quorum: true));
        }

        Assert.Equal(story[^2..], Lines(nodes[victim], quorum: false));

        nodes[victim].Crash();
        await LoggedAsync(nodes[holder], "Quorum lost");
        await nodes.StartAsync(third);
        await LoggedAsync(nodes[holder], "Quorum regained");
        Assert.Equal(
            [
                "5763 Quorum reached",
                "5761 Quorum lost: no leader with a majority of the votes is reachable; this node grants no locks",
                "5762 Quorum regained after #.# s",
            ],
            Lines(nodes[holder], quorum: true));
    }

    /// <summary>The journal's lines about quorum, or all its others, with # for each number.</summary>
    private static string[] Lines(ClusterdProcess daemon, bool quorum) =>
    [
        .. JournalLine().Matches(daemon.Log)
            .Select(line => $"{line.Groups[1]} {Number().Replace(line.Groups[2].Value, "#")}")
            .Where(line => line.StartsWith("576", StringComparison.Ordinal) == quorum),
    ];

    private static Task LoggedAsync(ClusterdProcess daemon, string text) => Eventually.Holds(
        () => JournalLine().Matches(daemon.Log).Any(line => line.Value.Contains(text, StringComparison.Ordinal)),
        $"a line with '{text}'",
        () => daemon.Log);

    /// <summary>Joins the lock space on a node, and acknowledges every generation for as long as the client lives.</summary>
    private static async Task<MembershipClient> JoinAsync(ProcessNodes nodes, int at)
    {
        MembershipClient client = await MembershipClient.ConnectAsync(Path.Combine(nodes.Folder, $"n{at + 1}-m.sock"), default);
        IGroupMembership group = await client.JoinGroupAsync(new GroupJoinOptions("disks", $"member-{at}"), default);
        _ = Task.Run(async () =>
        {
            await foreach (GroupChange change in group.Changes.ReadAllAsync())
            {
                if (change is GroupChange.Started started)
                {
                    await group.AcknowledgeAsync(started.Generation, default);
                }
            }
        });
        return client;
    }

    /// <summary>Gives a node a fence agent that keeps the power state in a file, and waits until it is ready.</summary>
    private static async Task AddDeviceAsync(ProcessNodes nodes, int target)
    {
        (string agent, string power) = (Path.Combine(nodes.Folder, "fence_file"), Path.Combine(nodes.Folder, "power"));
        File.WriteAllText(power, "on\n");
        ExecutableFile.Write(agent, $"""
            #!/bin/sh
            action=$(sed -n 's/^action=//p')
            case "$action" in
              metadata)
                echo '<resource-agent name="fence_file" shortdesc="A file"><parameters>'
                echo '<parameter name="plug"><content type="string"/></parameter></parameters><actions>'
                echo '<action name="on"/><action name="off"/><action name="status"/><action name="monitor"/>'
                echo '</actions></resource-agent>' ;;
              on | off) echo "$action" > {power}.new && mv {power}.new {power} ;;
              status) grep -qx on {power} || exit 2 ;;
            esac
            """);
        await nodes.UntilAsync(0, "the feature level of devices", cluster => cluster.GetProperty("featureLevel").GetInt32() >= 4);
        string device = AnyJson.Of(new
        {
            who = "ann",
            device = new { agent = "exec", targets = new { names = new[] { $"n{target + 1}" } }, parameters = new { agent } },
        });
        using HttpResponseMessage added = await nodes.PutAsync(0, "/v1/fencing/devices/switch", device);
        Assert.True(added.IsSuccessStatusCode, await added.Content.ReadAsStringAsync());
        await Eventually.Holds(
            async () =>
            {
                using JsonDocument readiness = JsonDocument.Parse(await nodes.GetAsync(0, "/v1/fencing/readiness"));
                return readiness.RootElement.GetProperty("nodes")[target].GetProperty("readiness").GetString() == "ready";
            },
            "the device to be ready");
    }

    [GeneratedRegex(@"ClusterJournal\[(\d+)\] (.*)")]
    private static partial Regex JournalLine();

    [GeneratedRegex(@"\b\d+\b")]
    private static partial Regex Number();
}
