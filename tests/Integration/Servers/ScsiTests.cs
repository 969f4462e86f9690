using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>
/// The real <c>fence_scsi</c> and <c>fence_mpath</c> against the kernel's iSCSI target, with two guests as initiators.
/// <c>scsi-guest.sh</c> sets the guests up, and <c>scsi-cluster.sh</c> has the steps.
/// </summary>
[Tier(Tier.Full)]
public sealed class ScsiTests
{
    private static readonly string[] s_agents = ["fence_scsi", "fence_mpath"];

    [Fact]
    public async Task A_cut_counts_only_while_the_target_enforces_it_and_a_lost_reservation_is_restored()
    {
        Assert.SkipUnless(Programs.Installed(s_agents), Programs.Missing(s_agents));
        await using ServerRoom room = await ServerRoom.StartAsync(2);
        string scripts = Path.Combine(RepositoryLayout.Root, "tests/Integration/Servers");
        await room.RunAsync($"cp '{scripts}/scsi-guest.sh' host/");
        try
        {
            await Task.WhenAll(room.Servers.Select(server => server.NextBootAsync()));
            await InGuestAsync(room.Servers[0], "serve");
            await Task.WhenAll(room.Servers.Select(server => InGuestAsync(server, "log_in")));
            await TryAsync("fence_scsi");
            await Task.WhenAll(room.Servers.Select(server => InGuestAsync(server, "join_paths")));
            await TryAsync("fence_mpath");
        }
        catch
        {
            foreach (Server server in room.Servers)
            {
                ProcessResult state =
                    await room.TryRunAsync($"timeout 60 ssh {server.Name} bash {ServerRoom.HostFolder}/scsi-guest.sh diagnose");
                room.Log($"--- {server.Name}\n{state.Output}{state.Error}");
            }

            throw;
        }

        Task TryAsync(string agent) =>
            room.RunAsync($"bash '{scripts}/scsi-cluster.sh' {agent} '{ProgramPaths.Clusterd}' '{ProgramPaths.Clusterctl}' 2>&1");
    }

    private static Task<string> InGuestAsync(Server server, string step) =>
        server.RunAsync($"bash {ServerRoom.HostFolder}/scsi-guest.sh {step}");
}
