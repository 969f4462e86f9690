using System.Runtime.CompilerServices;

namespace Cluster.Packaging.Tests;

/// <summary>What the units say to systemd.</summary>
public sealed class UnitTests
{
    /// <summary>systemd.unit(5): a start that fails is passed on to who requires the unit in any way, and nobody tries those again.</summary>
    [Fact]
    public void The_lock_server_survives_a_daemon_whose_first_start_fails_and_is_stopped_before_it()
    {
        string[] unit = File.ReadAllLines(UnitFile("lockd"));

        Assert.DoesNotContain(unit, line => line.Split('=')[0] is "Requires" or "Requisite" or "BindsTo");
        Assert.Contains("PartOf=clusterd.service", unit);
        Assert.Contains("After=clusterd.service", unit);
        Assert.Contains("Restart=on-failure", unit);
        Assert.Contains("StartLimitIntervalSec=0", unit);
    }

    [Fact]
    public void The_lock_server_has_only_the_group_to_which_the_daemon_opens_the_member_socket()
    {
        string[] daemon = File.ReadAllLines(UnitFile("clusterd"));

        Assert.Equal(
            ["Group=lockd", "SupplementaryGroups=cluster-members"],
            File.ReadAllLines(UnitFile("lockd")).Where(line => line.Split('=')[0] is "Group" or "SupplementaryGroups"));
        Assert.Contains("Environment=CLUSTER_MEMBERS_GROUP=cluster-members", daemon);
        Assert.Contains("RuntimeDirectoryMode=0751", daemon);
    }

    [Fact]
    public void Agents_and_hooks_share_the_machines_mounts_and_other_programs_keep_their_files()
    {
        string unit = File.ReadAllText(UnitFile("clusterd"));

        Assert.DoesNotMatch(@"(?m)^(Private\w+|Protect\w+|\w+Paths|MountFlags|RestrictAddressFamilies)=", unit);
        Assert.Contains("\nRuntimeDirectoryPreserve=yes\n", unit, StringComparison.Ordinal);
    }

    private static string UnitFile(string name, [CallerFilePath] string file = "") =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, $"../../../packaging/systemd/{name}.service"));
}
