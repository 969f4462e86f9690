using System.Globalization;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>Fencing plug-ins of others as a real daemon has them, with the sample of the documentation.</summary>
[Tier(Tier.Default)]
public sealed class PlugInDaemonTests
{
    [Fact]
    public async Task A_daemon_knows_plug_ins_of_others_and_their_process_ends_with_it_even_when_it_is_killed()
    {
        await using var nodes = new ProcessNodes(1) { Extra = "fencing: { plugIns: ./plug-ins }" };
        Install(nodes);
        await nodes.StartAsync(0);
        string agents = await nodes.GetAsync(0, "/v1/fencing/agents");
        Assert.Contains("acme-socket", agents, StringComparison.Ordinal);
        Assert.Contains("ipmi", agents, StringComparison.Ordinal);

        int plugIns = Assert.Single(ChildrenOf(nodes[0].Id));
        nodes[0].Crash();
        await Eventually.Holds(() => !IsAlive(plugIns), "the process of the plug-ins has ended");
    }

    [Fact]
    public async Task A_check_shows_why_a_plug_in_does_not_load()
    {
        await using var nodes = new ProcessNodes(1) { Extra = "fencing: { plugIns: ./plug-ins }" };
        Install(nodes);
        await nodes.StartAsync(0);
        Assert.Equal(0, (await CheckAsync(nodes)).Code);

        Directory.CreateDirectory(Path.Combine(nodes.Folder, "plug-ins", "other"));
        (int code, string error) = await CheckAsync(nodes);
        Assert.Equal(2, code);
        Assert.Contains("The fencing plug-in ", error, StringComparison.Ordinal);
        Assert.Contains("has no other.dll", error, StringComparison.Ordinal);
    }

    private static void Install(ProcessNodes nodes)
    {
        string place = Path.Combine(nodes.Folder, "plug-ins", "acme");
        Directory.CreateDirectory(place);
        File.Copy(Path.Combine(AppContext.BaseDirectory, "plug-ins", "acme", "acme.dll"), Path.Combine(place, "acme.dll"));
    }

    private static async Task<(int Code, string Error)> CheckAsync(ProcessNodes nodes)
    {
        using ClusterdProcess check = ClusterdProcess.Start("--config", Path.Combine(nodes.Folder, "n1.yaml"), "--check");
        return await check.EndAsync();
    }

    private static int[] ChildrenOf(int parent) =>
    [
        .. Directory.GetDirectories("/proc").Select(Path.GetFileName).Where(name => char.IsAsciiDigit(name![0]))
            .Select(name => int.Parse(name!, CultureInfo.InvariantCulture)).Where(process => Stat(process) is [_, var its, ..] && its == $"{parent}"),
    ];

    private static bool IsAlive(int process) => Stat(process) is [not "Z", ..];

    /// <summary>State, parent and so on (proc(5)); nothing for a process that is gone.</summary>
    private static string[] Stat(int process)
    {
        try
        {
            string stat = File.ReadAllText($"/proc/{process}/stat");
            return stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (IOException)
        {
            return [];
        }
    }
}
