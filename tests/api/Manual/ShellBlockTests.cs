using System.Globalization;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

/// <summary>Notices a shell block that is added to the manual without a test that runs it.</summary>
public sealed class ShellBlockTests
{
    /// <summary>Each test class, and the pages of which it runs blocks. A number after a page is how many, if not one.</summary>
    private static readonly Dictionary<string, string> s_run = new()
    {
        ["ApiPageTests"] = "developing/api:5",
        ["CurlExamplesTests"] = "developing/events:7",
        ["GrpcPageTests"] = "developing/grpc:4",
        ["LockCommandTests"] = "developing/shell",
        ["PythonClientTests"] = "developing/python",
        ["PythonMemberTests"] = "reference/member-protocol",
        ["QuickStartTests"] = "operating/quick-start:4",
        ["WorkerInstallTests"] = "operating/kubernetes-workers:2",
        ["GuideTests"] = "operating/kubernetes:3",
        ["FencingPageTests"] = "fencing/agents fencing/devices:2 fencing/drill fencing/evidence fencing/exec fencing/ipmi "
            + "fencing/operations:3 fencing/pacemaker fencing/redfish fencing/webhook operating/hooks",
        ["OperatingPageTests"] = "operating/access:2 operating/archive operating/certificates operating/data-folder "
            + "operating/disaster-recovery:4 operating/lockd operating/logs operating/page operating/quorum:3 "
            + "operating/settings operating/sizing operating/status:2 reference/metrics",
        ["ShownOutputTests"] = "fencing/devices fencing/operations operating/incident:5 operating/services:3 "
            + "operating/status:3 operating/tolerance:4",
        ["NodesPageTests"] = "operating/nodes:6",
        ["ThreeCommandsTests"] = "operating/install",
        ["InstalledClusterTests"] = "operating/lockd",
        ["RollbackTests"] = "operating/upgrade:5",
        ["WatchdogTests"] = "fencing/watchdog:2",
        ["FileSystemPageTests"] = "operating/file-systems:7",
        ["ServiceTests"] = "operating/services:3 operating/shutdown:2",
        ["RecipeTests"] = "operating/recipes:5",
        ["DrbdTests"] = "operating/drbd:3",
        ["CookBookTests"] = "fencing/cookbook:12",
    };

    /// <summary>The blocks that no test runs, by how they begin.</summary>
    private static readonly (string Start, string Reason)[] s_notRun =
    [
        ("./cluster ", "it builds the checkout, or runs the tests themselves"),
        ("kubectl -n locks exec daemonset/", "it needs running pods"),
        ("LOCKD_OPTIONS=", "it is a line of lockd.env, which lockd's CommandLineTests parses"),
        ("clusterctl demo\n", "InstalledDemoTests runs the command, but does not read it from the page"),
        ("clusterctl demo check-member ", "MemberCheckTests runs these commands on the checkout's builds of the samples"),
        ("clusterctl demo check-agent ", "it switches a machine off; AgentCheckTests runs the command on simulated devices"),
        ("apt install ctdb", "it needs systemd; CtdbTests starts CTDB without it"),
        ("for pod in ", "it needs running pods"),
    ];

    [Fact]
    public void Every_shell_block_is_run_by_a_test_or_has_a_reason()
    {
        ILookup<string, int> run = s_run.Values.SelectMany(Pages).ToLookup(each => $"docs/{each.Page}.md", each => each.Blocks);
        ILookup<string, ManualBlock> written = ManualBlock.In("sh", "bash", "shell", "console")
            .Where(block => !s_notRun.Any(each => block.Code.StartsWith(each.Start, StringComparison.Ordinal)))
            .ToLookup(block => block.Page);

        Assert.All(written.Select(page => page.Key).Union(run.Select(page => page.Key)), page => Assert.True(
            written[page].Count() == run[page].Sum(),
            $"{page} has {written[page].Count()} shell blocks, and tests run {run[page].Sum()}. "
            + $"Run each in a test, and list it in {nameof(ShellBlockTests)}."));
    }

    [Fact]
    public void Every_listed_test_names_its_pages_and_every_exception_is_needed()
    {
        ILookup<string, string> files = Directory
            .EnumerateFiles(Path.Combine(RepositoryLayout.Root, "tests"), "*Tests.cs", SearchOption.AllDirectories)
            .ToLookup(path => Path.GetFileNameWithoutExtension(path));

        foreach ((string test, string pages) in s_run)
        {
            string source = string.Concat(files[test].Select(File.ReadAllText));
            Assert.All(Pages(pages), each => Assert.Matches($"\"{Path.GetFileName(each.Page)}\"|{each.Page}\\.md", source));
        }

        Assert.All(s_notRun, each =>
            Assert.Contains(ManualBlock.All, block => block.Code.StartsWith(each.Start, StringComparison.Ordinal)));
    }

    private static IEnumerable<(string Page, int Blocks)> Pages(string list) =>
        from entry in list.Split(' ')
        let parts = entry.Split(':')
        select (parts[0], parts.Length == 1 ? 1 : int.Parse(parts[1], CultureInfo.InvariantCulture));
}
