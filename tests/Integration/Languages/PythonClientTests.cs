using System.Xml.Linq;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Languages;

/// <summary>Runs the tests in the folder <c>Python</c>, and the examples of the client's page, against real daemons.</summary>
public sealed class PythonClientTests
{
    private const string Page = "developing/python.md";

    private static string Sources => $"{RepositoryLayout.Root}/api/Python";

    [Fact]
    public async Task The_client_takes_locks_and_follows_events()
    {
        using Workplace place = await Workplace.CreateWithoutGrpcAsync();
        await RunAsync(
            place,
            Sources,
            "test_wire test_holders test_locks.LockTests test_decorator test_membership.MembershipTests",
            RunningCluster.LongLeases);
    }

    [Fact]
    [Tier(Tier.Shipped)]
    public async Task The_installed_client_and_a_gRPC_program_keep_and_release_their_locks_through_faults()
    {
        using Workplace place = await Workplace.CreateAsync("grpc_python_plugin");
        await InstallAsync(place);
        await place.RunAsync(place.Example("developing/grpc.md", "--grpc_out"));
        File.WriteAllText(place["example.py"], place.Example("developing/grpc.md", "import grpc"));
        await RunAsync(
            place, place["root/usr/lib/python3/dist-packages"], "test_locks.FaultTests test_grpc test_membership.RestartTests");
    }

    [Fact]
    [Tier(Tier.Shipped)]
    public async Task No_interruption_exec_or_exit_leaves_a_lock_behind()
    {
        using Workplace place = await Workplace.CreateWithoutGrpcAsync();
        await RunAsync(place, Sources, "test_interruptions test_process test_fork", RunningCluster.LongLeases);
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_session_with_many_locks_and_a_remote_caller_go_on_through_faults()
    {
        using Workplace place = await Workplace.CreateAsync("grpc_python_plugin");
        await place.RunAsync(place.Example("developing/grpc.md", "--grpc_out") + place.Example("developing/grpc.md", "pki init"));
        await RunAsync(place, Sources, "test_session test_remote", RunningCluster.LongLeases);
    }

    [Fact]
    public void The_client_has_the_version_of_the_product()
    {
        string version = XDocument.Load($"{RepositoryLayout.Root}/Directory.Build.props").Descendants("Version").Single().Value;

        Assert.Contains($"__version__ = \"{version}\"", File.ReadAllLines($"{Sources}/clusterd/__init__.py"));
    }

    [Fact]
    [Tier(Tier.Shipped)]
    public async Task The_examples_run_on_the_wheel_and_have_the_right_types()
    {
        using Workplace place = await Workplace.CreateWithoutGrpcAsync("mypy");
        await InstallAsync(place);
        await place.RunAsync(place.Example(Page, "pip install").Replace("/usr/", "root/usr/", StringComparison.Ordinal));
        File.WriteAllText(place["job.py"], place.Example(Page, "\"job\""));
        File.WriteAllText(place["report.py"], place.Example(Page, "\"report\""));
        File.WriteAllText(place["follow.py"], place.Example(Page, "membership.events"));
        await place.RunAsync("mypy --strict --python-executable venv/bin/python job.py report.py follow.py");

        await using RunningCluster cluster = await RunningCluster.StartAsync(options => options with { NodeCount = 1 });
        NodeDefinition node = cluster.Nodes[0];
        string python = $"CLUSTER_LOCKD_SOCKET='{node.LockdSocket}' CLUSTER_ENDPOINT='unix:{node.ApiSocket}' venv/bin/python -u";
        Script follower = place.Start($"{python} follow.py");
        await follower.UntilAsync("up: ['n1']");
        await place.StartLockdAsync(node, "--space default");

        Assert.Matches("working with token [1-9]", await place.RunAsync($"{python} job.py"));
        Assert.Contains("writing page 2", await place.RunAsync($"{python} report.py"), StringComparison.Ordinal);
        await follower.UntilAsync("group-ready groups/default");
    }

    private static Task<string> InstallAsync(Workplace place) => place.RunAsync(RepositoryLayout.Packages is { } packages
        ? $"dpkg-deb --extract '{packages}'/clusterd_*.deb root"
        : $"'{RepositoryLayout.Root}/packaging/python.sh' 1.0 . root");

    private static async Task RunAsync(Workplace place, string modules, string tests, string timing = "lan")
    {
        await using RunningCluster cluster = await RunningCluster.StartAsync(options => options with { Timing = timing });
        IEnumerable<string> nodes = cluster.Nodes.Select(
            node => $"{node.Name}_folder='{node.Folder}' {node.Name}_lockd=\"{Workplace.LockdCommand(node)}\"");
        Script script = place.Start($"""
            export {string.Join(' ', nodes)}
            export CLUSTERD='{RepositoryLayout.Program("api/Server", "clusterd")}' API_URL='{cluster.Nodes[0].ApiUrl}'
            export PYTHONPATH='{modules}:{RepositoryLayout.Root}/tests/Integration/Languages/Python'
            timeout 600 python3 -B -m unittest -v {tests}
            """);

        // unittest names the failures last, after the logs of the lockds.
        int code = await script.ExitAsync(TimeSpan.FromMinutes(11));
        IEnumerable<string> failures = script.Lines.SkipWhile(line => !line.StartsWith("=====", StringComparison.Ordinal));
        Assert.True(code == 0, $"{string.Join('\n', failures)}\n{script}");
        Assert.Empty(await cluster.LedgerAsync(cluster.Nodes[0]));
    }
}
