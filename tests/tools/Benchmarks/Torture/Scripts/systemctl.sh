#!/bin/bash
# systemctl on a machine of the torture. It leaves its orders for init.py in /run/units.
set -eu
cd /run/units
verb=$1 units=()
for word in "${@:2}"; do
  [[ $word == -* ]] || units+=("${word%.service}")
done

case $verb in
  start)
    touch "${units[@]/%/.wanted}" ;;
  stop)
    [[ ${units[*]} != *clusterd* ]] || units=(cluster-services lockd "${units[@]}")
    rm -f "${units[@]/%/.wanted}"
    [[ $* != *--no-block* ]] || exit 0
    for unit in "${units[@]}"; do
      while [ -e "$unit.pid" ]; do sleep 0.1; done
    done ;;
  try-restart)
    for unit in "${units[@]}"; do
      touch "$unit.restart"
      while [ -e "$unit.restart" ]; do sleep 0.1; done
    done ;;
  reload)
    cd -P /run/machine
    exec bin/clusterd --config "$PWD/clusterd.yaml" --restart ;;
  *)
    echo "usage: systemctl start|stop|try-restart UNIT... | reload clusterd" >&2
    exit 2 ;;
esac
