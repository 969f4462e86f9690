using Cluster.Integration.Tests.Setup;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>
/// Debian's DRBD, set up by docs/operating/drbd.md. After each fault every acknowledged row is there, and DRBD has connected.
/// </summary>
[Tier(Tier.Full)]
public sealed class DrbdTests(DebianPackage package)
{
    [Fact]
    public async Task No_acknowledged_commit_is_lost_and_there_is_no_split_brain()
    {
        ServerRoom.Require();
        Assert.SkipUnless(Programs.Installed("psql", "nft"), Programs.Missing("psql", "nft"));
        string file = await SharedServers.PackageAsync(package);
        await using ServerRoom room = await ServerRoom.StartAsync(2);
        ServiceWitness witness = new(room);
        DrbdPair pair = new(room, witness);
        Faults faults = new(room, pair, witness);
        (string Name, Func<Server, Server, Task> Strike)[] all =
        [
            ("a hang", faults.HangAsync),
            ("a cut of the replication link, and then the loss of the primary", faults.CutReplicationAsync),
            ("a failure of the primary's disk, while a backup reads the device", faults.LoseDiskAsync),
            ("a cut of all links", faults.CutAllAsync),
            ("a rolling reboot", faults.RebootBothAsync),
            ("a failure during a resynchronization", faults.BreakResyncAsync),
            ("a cold start with the stale node first", faults.StartColdAsync),
        ];
        try
        {
            await pair.InstallAsync(file);
            Server primary = await pair.SettleAsync();
            foreach ((string name, Func<Server, Server, Task> strike) in all)
            {
                room.Log($"=== {name}, with {primary.Name} as the primary");
                await strike(primary, pair.Other(primary));
                primary = await pair.SettleAsync();
            }

            room.Log($"{witness.Acknowledged} rows were acknowledged.");

            // Only an operator's word loses rows, which also shows that the witness would notice.
            await faults.DiscardAsync(primary, pair.Other(primary));
            Assert.NotEmpty(await witness.LostRowsAsync());
        }
        catch
        {
            await pair.LogAsync();
            throw;
        }
    }

    private sealed class Faults(ServerRoom room, DrbdPair pair, ServiceWitness witness)
    {
        /// <summary>The node is left off, because either may take the service if DRBD connects before the promotion.</summary>
        public async Task HangAsync(Server primary, Server secondary)
        {
            await secondary.RunAsync("clusterctl settings set fencing.onDown=off");
            primary.Power.Hang();
            await witness.WritesAsync(secondary);
            await secondary.RunAsync("clusterctl settings set fencing.onDown=reboot");
            await DrbdPair.BootAsync(primary);
        }

        public async Task CutReplicationAsync(Server primary, Server secondary)
        {
            await pair.CutReplicationAsync();
            await primary.ExpectAsync(
                $"until clusterctl nodes show {primary.Name} | grep -q sole-copy; do sleep 0.2; done; "
                    + $"! clusterctl service move db {secondary.Name} 2>&1",
                "can't be moved");
            await pair.WritesAloneAsync(primary);
            await secondary.RequireSameBootAsync();
            await secondary.ExpectAsync("drbdadm dstate r0", "^UpToDate");

            await LoseAsync(primary, secondary);
            await witness.WritesAsync(primary);
            await pair.HealReplicationAsync();
        }

        /// <summary>The service is unmanaged at first, so that only the secondary's check can have set the mark.</summary>
        public async Task LoseDiskAsync(Server primary, Server secondary)
        {
            await primary.RunAsync($"""
                systemd-run --unit backup sh -c 'exec sleep infinity < /dev/drbd0'
                clusterctl service unmanage db
                drbdadm detach r0
                await shows sole-copy/r0 clusterctl nodes show {secondary.Name}
                clusterctl service manage db
                """);
            await witness.WritesAsync(secondary);
            await primary.RequireSameBootAsync();
            await primary.RunAsync("if systemctl is-active backup; then exit 1; fi; drbdadm attach r0");
        }

        /// <summary>The node with the service goes first.</summary>
        public async Task CutAllAsync(Server primary, Server secondary)
        {
            await room.RunAsync($"ip link set {secondary.Name} nomaster");
            await pair.WritesAloneAsync(primary);
            await room.RunAsync($"ip link set {secondary.Name} master switch");
            await DrbdPair.BootAsync(secondary);
            await primary.RequireSameBootAsync();
        }

        public async Task RebootBothAsync(Server primary, Server secondary)
        {
            await DrbdPair.RebootAsync(secondary);
            Assert.Same(primary, await pair.SettleAsync());
            await DrbdPair.RebootAsync(primary);
            Assert.Same(secondary, await pair.SettleAsync());
        }

        /// <summary>Either may take the service afterwards, because DRBD can finish before the supervisor has booted.</summary>
        public async Task BreakResyncAsync(Server primary, Server secondary)
        {
            await secondary.RunAsync("""
                drbdadm disk-options --c-plan-ahead=0 --resync-rate=100K r0
                drbdadm invalidate r0
                await shows 'cs:SyncTarget .* ds:Inconsistent/UpToDate' cat /proc/drbd
                """);
            await witness.WritesAsync(primary);

            await LoseAsync(primary, secondary);
            await secondary.RunAsync("drbdadm adjust r0");
        }

        public async Task StartColdAsync(Server primary, Server secondary)
        {
            await pair.CutReplicationAsync();
            await pair.WritesAloneAsync(primary);
            primary.Power.Off();
            secondary.Power.Off();
            await ServerRoom.UntilAsync("both to be off", () => Task.FromResult(!primary.Power.IsOn && !secondary.Power.IsOn));
            await pair.HealReplicationAsync();

            await DrbdPair.BootAsync(secondary);
            await secondary.ExpectAsync("if drbdadm primary r0; then exit 1; fi; drbdadm role r0", "^Secondary");
            await DrbdPair.BootAsync(primary);
        }

        public async Task DiscardAsync(Server primary, Server secondary)
        {
            await pair.CutReplicationAsync();
            await pair.WritesAloneAsync(primary);
            await KeepOffAsync(primary, secondary);

            await DrbdPair.DiscardAsync(secondary);
            await witness.WritesAsync(secondary);
        }

        /// <summary>The node with the only current copy hangs, and is left off. The other must wait for it.</summary>
        private async Task KeepOffAsync(Server primary, Server stale)
        {
            await stale.RunAsync("clusterctl settings set fencing.onDown=off");
            primary.Power.Hang();
            await ServerRoom.UntilAsync($"{primary.Name} to be fenced", () => Task.FromResult(!primary.Power.IsOn));
            await pair.StaysSecondaryAsync(stale);
        }

        private async Task LoseAsync(Server primary, Server stale)
        {
            await KeepOffAsync(primary, stale);
            await stale.RunAsync("clusterctl settings set fencing.onDown=reboot");
            await DrbdPair.BootAsync(primary);
        }
    }
}
