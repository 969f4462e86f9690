namespace Cluster.Integration.Tests.Setup;

/// <summary>What stands in for ssh and systemd on <see cref="BareMachines"/>.</summary>
internal static class MachineScripts
{
    /// <summary>Acts on the machine that <see cref="Ssh"/> has entered.</summary>
    public const string Systemctl = """
        #!/bin/bash
        set -eu
        cd "$MACHINE"
        verb=$1 now=
        shift
        if [ "$1" = --now ]; then now=1; shift; fi
        for unit; do
          case $verb$now in
            enable) touch "$unit.enabled" ;;
            enable1) touch "$unit.enabled" "$unit.wanted" ;;
            disable) rm -f "$unit.enabled" ;;
            reload) "$unit" --config etc/cluster/clusterd.yaml --restart ;;
            start) touch "$unit.wanted" ;;
            stop)
              rm -f "$unit.wanted"
              pid=$(cat "$unit.pid" 2> /dev/null) || continue
              kill "-$([ "$unit" = clusterd ] && echo TERM || echo INT)" "$pid" || true
              timeout 60 sh -c "while [ -e $unit.pid ]; do sleep 0.1; done" ;;
            *) echo "systemctl: '$verb' is not simulated" >&2; exit 1 ;;
          esac
        done
        """;

    /// <summary>Runs commands in a machine's network, with /etc, /run and /var in its folder. An installation boots it.</summary>
    public static string Ssh(string folder) => $$"""
        #!/bin/bash
        set -eu
        while [[ $1 == -* ]]; do shift; done
        export MACHINE={{folder}}/${1#root@}
        export CLUSTER_ENDPOINT=unix:$MACHINE/run/cluster/api.sock
        command=$(sed -E "s#(^|[^[:alnum:]_./}])/(etc|run|var)\b#\1$MACHINE/\2#g" <<< "${*:2}")
        there() { nsenter --net="$(<"$MACHINE/namespace")" bash -euo pipefail -c "$1"; }
        if [[ $command == "clusterctl install "* ]]; then
          there "$command --root $MACHINE && systemctl enable clusterd lockd"
          "$MACHINE/power-switch" set power 1
        elif [[ $command == "clusterctl share-step" || $command == "clusterctl renew-step" ]]; then
          there "$command --root $MACHINE"
        else
          there "$command"
        fi
        """;

    /// <summary>Starts the enabled services, and each again until it exits with 0 or is stopped.</summary>
    public static string Boot(string programPath) => $$"""
        #!/bin/bash
        export PATH='{{programPath}}'
        mkdir -m 750 run/cluster
        rm -f ./*.wanted ./*.pid
        for unit in clusterd lockd cluster-services; do [ -e $unit.enabled ] && touch $unit.wanted; done
        echo $$ > pgid.new && mv pgid.new pgid
        clusterd() { exec clusterd --config etc/cluster/clusterd.yaml; }
        lockd() {
          . etc/cluster/lockd.env
          exec env --default-signal=INT \
            lockd --membership-socket "$PWD/run/cluster/members.sock" --client-socket run/lockd.sock $LOCKD_OPTIONS
        }
        cluster-services() {
          mkdir -p run/resource-agents
          exec env --default-signal=INT HA_RSCTMP="$PWD/run/resource-agents" HA_VARRUN="$PWD/run" \
            clusterctl service supervise --endpoint "unix:$PWD/run/cluster/api.sock" \
            --membership-socket "$PWD/run/cluster/members.sock" --state-directory run/cluster-services
        }
        serve() {
          for _ in $(seq 1200); do
            if [ -e $1.wanted ]; then
              $1 &
              echo $! > $1.pid
              wait $! && rm -f $1.wanted
              rm $1.pid
            fi
            sleep 0.5
          done
        }
        serve clusterd &
        serve lockd &
        serve cluster-services &
        wait
        """;
}
