using Cluster.Integration.Tests.Setup;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>The RPM with its scripts, in one guest that is a cluster by itself. <c>rpm-life.sh</c> has the steps.</summary>
[Tier(Tier.Full)]
public sealed class RpmTests(DebianPackage package)
{
    private static readonly string[] s_steps =
    [
        "install_and_start", "refuse_a_release_that_is_too_old", "upgrade_under_a_lock", "refuse_while_the_node_cannot_leave",
        "replace_by_leaving", "remove", "install_again",
    ];

    [Fact]
    public async Task It_is_installed_upgraded_under_a_held_lock_and_removed()
    {
        Assert.SkipUnless(Programs.Installed("rpmbuild"), Programs.Missing("rpmbuild"));
        Assert.SkipWhen(RepositoryLayout.Packages is null, "there is no RPM; run './cluster test full Servers.RpmTests'");
        await using ServerRoom room = await ServerRoom.StartAsync(1, inContainers: true);
        Server server = room.Servers[0];
        await room.RunAsync($"""
            cp '{RepositoryLayout.Root}/tests/Integration/Servers/rpm-life.sh' host/
            cp '{RepositoryLayout.Packages}'/clusterd-[0-9]*.x86_64.rpm host/first.rpm
            dpkg-deb --extract '{await package.GetAsync()}' newer
            echo '# new in this version' >> newer/etc/cluster/lockd.env
            mv "$('{RepositoryLayout.Root}/packaging/rpm.sh' clusterd 99 amd64 newer .)" host/newer.rpm
            # Only its scripts run, so it needs none of the release's programs.
            git -C '{RepositoryLayout.Root}' archive {ReleaseHistory.V080} packaging LICENSE | tar -x
            mv "$(packaging/rpm.sh clusterd 0.8.0 amd64 newer .)" host/older.rpm
            """);
        try
        {
            await server.NextBootAsync();
            await server.RunAsync("apt install --no-install-recommends rpm");
            foreach (string step in s_steps)
            {
                await server.RunAsync($"cd {ServerRoom.HostFolder}; source ./rpm-life.sh; set -x; {step}");
            }
        }
        catch
        {
            room.Log(await server.LogsAsync());
            throw;
        }
    }
}
