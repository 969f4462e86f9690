using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <content>A node that ends without a farewell is fenced, which must not befall it in the middle of dpkg.</content>
public sealed partial class SystemdTests
{
    [Fact]
    public async Task A_removal_is_refused_while_a_lock_manager_runs_that_systemd_does_not_stop_with_the_daemon()
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1");
        await AddUnitAsync(machine, "apart", "", LockManager("apart"));
        await machine.RunAsync("systemctl start clusterd lockd; systemctl start apart");
        await ServesAsync(machine);
        await ServesAsync(machine, "apart");

        await RefusedAsync(machine, $"{Dpkg} --remove clusterd", "its lock managers are still in apart");
        await ServesAsync(machine);

        // Whom the operator's shell asks is not who is to leave. Without its program the daemon can't restart in place.
        await machine.RunAsync($"systemctl stop apart; rm /usr/lib/clusterd/clusterd; CLUSTER_ENDPOINT=http://127.0.0.1:1 {await UpgradeAsync()}");
        await ServesAsync(machine);
        Assert.Equal(["node-up", "node-left", "node-up"], await LivesAsync(machine));
    }

    [Fact]
    public async Task One_of_two_leaves_for_dpkg_only_when_the_other_can_go_on_alone()
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1", "n2");
        await machine.RunAsync("systemctl start n2 clusterd lockd");
        await ServesAsync(machine);
        await RefusedAsync(machine, $"{Dpkg} --remove clusterd", "the remaining nodes would lose quorum");
        await ServesAsync(machine);

        await machine.RunAsync($"clusterctl drain n1 --wait --who ada; {await UpgradeAsync()}; systemctl start lockd");
        await ServesAsync(machine);

        // In two-node mode it gives up its vote by itself.
        await machine.RunAsync($"clusterctl settings set quorum.twoNode=true --who ada; rm /usr/lib/clusterd/clusterd; {await UpgradeAsync()}");
        await ServesAsync(machine);
        Assert.Equal(["node-up", "node-up", "node-left", "node-up", "node-left", "node-up"], await LivesAsync(machine));
    }

    [Fact]
    public async Task Without_a_quorum_the_package_goes_only_when_the_operator_has_stopped_the_daemon()
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1", "n2");
        await machine.RunAsync("systemctl start n2 clusterd");
        await machine.UntilAsync("clusterctl status --ignore no-fence-device");
        await machine.RunAsync("systemctl stop n2");

        await RefusedAsync(machine, $"{Dpkg} --remove clusterd", "quorum");

        await machine.RunAsync("systemctl kill --kill-who=main --signal=STOP clusterd");
        await RefusedAsync(machine, $"{Dpkg} --remove clusterd", "did not answer");

        await machine.RunAsync($"systemctl stop clusterd; {Dpkg} --remove clusterd");
    }

    /// <summary>The package stays as it was, the same daemon runs on, and reason and remedy are told.</summary>
    private static async Task RefusedAsync(Container machine, string command, string reason)
    {
        string version = await VersionAsync(machine);
        string daemon = await machine.ShowAsync("clusterd", "MainPID");

        ProcessResult result = await machine.TryAsync(command);

        TestContext.Current.TestOutputHelper?.WriteLine(result.Error);
        Assert.True(result.ExitCode != 0, "dpkg went on");
        Assert.Contains(reason, result.Error, StringComparison.Ordinal);
        Assert.Contains("systemctl stop clusterd", result.Error, StringComparison.Ordinal);
        Assert.Equal($"installed {version}", await machine.RunAsync("dpkg-query --show --showformat='${db:Status-Status} ${Version}' clusterd"));
        Assert.Equal(daemon, await machine.ShowAsync("clusterd", "MainPID"));
    }
}
