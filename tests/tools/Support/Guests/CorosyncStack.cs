using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Tests.Support.Guests;

/// <summary>Debian's corosync and dlm_controld with their default timers, in guests without our daemons.</summary>
public sealed class CorosyncStack(GuestCluster cluster)
{
    /// <summary>For this long after a node has joined, dlm_controld fences no node.</summary>
    public static TimeSpan PostJoinDelay { get; } = TimeSpan.FromSeconds(30);

    /// <summary>The nodes for which dlm_controld has called its fence agent, in order.</summary>
    public IReadOnlyList<string> Fenced =>
        Path.Combine(cluster.Folder, "fenced") is var log && File.Exists(log) ? File.ReadAllLines(log) : [];

    private string Configuration => $$"""
        totem {
          version: 2
          cluster_name: {{GuestCluster.Name}}
        }
        nodelist {
        {{string.Join('\n', cluster.Guests.Select(Node))}}
        }
        quorum {
          provider: corosync_votequorum
        }
        logging {
          to_stderr: yes
          to_syslog: no
        }
        """;

    /// <summary>Switches off and reads the state back, as our agent does. fence_ipmilan would add seconds of sleep.</summary>
    private string FenceAgent => $$"""
        #!/bin/sh
        while read -r line; do
          case $line in
        {{string.Join('\n', cluster.Guests.Select(Case))}}
          esac
        done
        echo "$name" >>/host/fenced
        power() {
          ipmitool -I lanplus -C 3 -H "$host" -p "$port" -U {{LocalCluster.BmcUser}} -P {{LocalCluster.BmcPassword}} power "$1"
        }
        power off && for _ in 1 2 3 4 5 6 7 8 9 10; do
          case $(power status) in *'is off') exit 0 ;; esac
        done
        exit 1
        """;

    /// <summary>Starts both on guests that have just booted; returns when dlm_controld counts all guests as members.</summary>
    public async Task StartAsync(IReadOnlyList<Guest> guests, CancellationToken cancellation)
    {
        await File.WriteAllTextAsync(Path.Combine(cluster.Folder, "corosync.conf"), Configuration + "\n", cancellation);
        ExecutableFile.Write(Path.Combine(cluster.Folder, "fence-agent"), FenceAgent + "\n");
        await Task.WhenAll(guests.Select(guest => StartAsync(guest, cancellation)));
    }

    private static string Node(Guest guest) =>
        $"  node {{\n    name: {guest.Name}\n    nodeid: {guest.Node.Id}\n    ring0_addr: {guest.Address}\n  }}";

    private static string Case(Guest guest) =>
        $"    node={guest.Node.Id}) name={guest.Name} host={guest.Bmc.Address} port={guest.Bmc.Port} ;;";

    private async Task StartAsync(Guest guest, CancellationToken cancellation)
    {
        // The links are the work of dlm-controld's udev rule. The agent is copied so that no shared folder slows it down.
        // Nor is ipmitool to read its long list of vendors at each start, which is slow under emulation; the call warms it up.
        await guest.RunAsync(
            $"""
            mkdir -p /etc/dlm /dev/misc /var/lib/corosync /var/log/corosync
            for device in dlm-control dlm-monitor dlm_plock; do ln -sf ../$device /dev/misc/$device; done
            cp /host/fence-agent /etc/dlm/
            printf 'protocol=tcp\nfence_all /etc/dlm/fence-agent\n' >/etc/dlm/dlm.conf
            sed -i 100q /usr/share/misc/enterprise-numbers.txt
            ipmitool -I lanplus -C 3 -H {guest.Bmc.Address} -p {guest.Bmc.Port} \
              -U {LocalCluster.BmcUser} -P {LocalCluster.BmcPassword} power status
            """,
            cancellation);
        guest.Start("exec corosync -f -c /host/corosync.conf >>/host/$NODE/corosync.log 2>&1");
        await guest.RunAsync(
            $"until [[ $(corosync-quorumtool -s 2>&1) =~ Nodes:\\ +{cluster.Guests.Count} ]]; do sleep 1; done", cancellation);
        guest.Start("exec dlm_controld --foreground >>/host/$NODE/dlm_controld.log 2>&1");
        await guest.RunAsync(
            $"until [ \"$(dlm_tool status | grep -c '^node [0-9]* M ')\" = {cluster.Guests.Count} ]; do sleep 1; done",
            cancellation);
    }
}
