using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Torture;

/// <summary>L7 on the packaged programs, through <c>./cluster torture</c>.</summary>
[Tier(Tier.Shipped)]
public class TortureTests
{
    [Fact]
    public Task A_fault_during_planned_work_needs_no_operator_on_either_engine() => Task.WhenAll(
        PassAsync(2, "--engine built-in --watch 20 --cell three/drained-reboot/hang/leader/middle/permanent "
            + "--cell two/drained-maintenance/cut/worked/end/permanent"),
        PassAsync(1, "--engine dotnext --watch 0 --cell three/move/power-loss/worked/start/permanent"));

    [Fact]
    [Tier(Tier.Full)]
    public Task Absent_members_and_blocked_ports_cost_only_what_they_touch() => PassAsync(
        4,
        "--cell three/shutdown/power-loss/bystander/before/passing --cell five/silent-maintenance/hang/bystander/end/permanent "
        + "--cell three/lockd-stop/client-pause/worked/before/permanent "
        + "--cell three/reboot/blocked-lock-port/worked/middle/permanent");

    [Fact]
    [Tier(Tier.Full)]
    public Task A_slow_lock_link_costs_no_lock_and_no_answer_while_resources_move() =>
        PassAsync(4, "--cell three/none,reboot/slow-lock-link");

    [Fact]
    [Tier(Tier.Full)]
    public Task A_hung_node_is_replaced_through_slow_devices() => PassAsync(2, "--cell three/none/hang --slow-devices");

    [Fact]
    [Tier(Tier.Full)]
    public Task A_sample_of_cells_and_overlapping_pairs_passes() => PassAsync(30, "--jobs 3");

    private static async Task PassAsync(int rounds, string options)
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipWhen(RepositoryLayout.Shipped is null, "CLUSTER_PROGRAMS names no packaged programs");
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string logs = Path.Combine(RepositoryLayout.Root, "artifacts", "torture");
        string[] arguments = ["torture", "--seed", "1", "--rounds", $"{rounds}", "--logs", logs, .. options.Split(' ')];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, TimeSpan.FromMinutes(10 + rounds));

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        Assert.EndsWith($"\n{rounds} passed, 0 failed\n", result.Output, StringComparison.Ordinal);
    }
}
