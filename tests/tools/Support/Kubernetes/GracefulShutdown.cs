using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Tests.Support.Kubernetes;

/// <summary>The kubelet's graceful node shutdown on a worker that has systemd's logind, but not systemd itself.</summary>
public static class GracefulShutdown
{
    private const string Manager = "/org/freedesktop/login1 org.freedesktop.login1.Manager";
    private const string Inhibitors = $"busctl call org.freedesktop.login1 {Manager} ListInhibitors";

    /// <summary>Enables it until the next boot. Critical pods get 30 s, since emulation slows every step of a stop.</summary>
    public static Task EnableAsync(Guest worker, CancellationToken cancellation) => worker.RunAsync(
        $"""
        mkdir -p /run/dbus /run/systemd/inhibit /run/systemd/seats
        ln -sfn /run/dbus /var/run/dbus
        cat >/etc/bus.conf <<END
        <busconfig>
          <listen>unix:path=/run/dbus/system_bus_socket</listen>
          <policy context="default"><allow own="*"/><allow send_destination="*"/><allow receive_sender="*"/></policy>
        </busconfig>
        END
        printf '[Login]\nInhibitDelayMaxSec=60\n' >/etc/systemd/logind.conf
        printf 'shutdownGracePeriod: 60s\nshutdownGracePeriodCriticalPods: 30s\nreadOnlyPort: 10255\n' >>/etc/kubelet.yaml
        echo 'exec dbus-daemon --config-file /etc/bus.conf' >/host/$NODE/services/dbus
        echo 'exec /lib/systemd/systemd-logind' >/host/$NODE/services/logind
        svc start dbus
        until [ -S /run/dbus/system_bus_socket ]; do sleep 1; done
        svc start logind
        until {Inhibitors}; do sleep 1; done
        svc restart kubelet
        until [[ $({Inhibitors}) == *kubelet* ]]; do sleep 2; done
        # The kubelet takes the inhibitor before it has read its pods. A shutdown in between would stop none of them.
        until [[ $(curl -s http://127.0.0.1:10255/pods) == *containers* ]]; do sleep 2; done
        sleep 5
        """,
        cancellation);

    /// <summary>Returns when the kubelet has stopped its pods and lets the shutdown go on.</summary>
    public static Task RunAsync(Guest worker, CancellationToken cancellation) => worker.RunAsync(
        $"""
        busctl emit {Manager} PrepareForShutdown b true
        while [[ $({Inhibitors}) == *kubelet* ]]; do sleep 2; done
        svc stop kubelet
        sync
        """,
        cancellation);
}
