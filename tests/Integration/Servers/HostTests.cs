namespace Cluster.Integration.Tests.Servers;

/// <summary>What the daemon's unit shares with its machine.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedServers))]
public sealed class HostTests(SharedServers servers)
{
    [Fact]
    public Task The_machine_sees_a_hooks_mount_and_foreign_files_survive_a_stop() => servers.RunAsync(async cluster =>
    {
        await cluster.N3.RunAsync("""
            mkdir -p /etc/cluster/hooks/any /srv/hooked
            printf '%s\n' '#!/bin/sh -e' 'mountpoint -q /srv/hooked || mount -t tmpfs hooked /srv/hooked' \
              'touch /etc/$NAME $HOME/$NAME /tmp/$NAME' >/etc/cluster/hooks/any/mount
            chmod 755 /etc/cluster/hooks/any/mount
            echo CLUSTER_HOOK_ENV_NAME=hooked >/etc/cluster/clusterd.env
            cp -p /etc/cluster/clusterd.yaml /root/unhooked.yaml
            printf '\nhooks: { directory: /etc/cluster/hooks }\n' >>/etc/cluster/clusterd.yaml
            touch /run/cluster/foreign
            systemctl stop clusterd
            test -e /run/cluster/foreign
            systemctl start clusterd lockd
            """);
        await cluster.HealthyAsync();

        await cluster.N3.RunAsync("""
            await command clusterctl lock probe -- true
            systemctl restart lockd
            await command clusterctl lock probe -- true
            await test -e /tmp/hooked
            mountpoint /srv/hooked
            test "$(stat -c %U:%G /run/cluster/foreign)" = root:root
            mv /root/unhooked.yaml /etc/cluster/clusterd.yaml
            /usr/lib/clusterd/restart-in-place clusterd
            umount /srv/hooked
            rm -r /etc/hooked /root/hooked /tmp/hooked /run/cluster/foreign /etc/cluster/hooks /etc/cluster/clusterd.env
            """);
    });
}
