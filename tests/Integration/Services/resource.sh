#!/bin/sh
# resource.sh start|stop|check ADDRESS: a resource that fails or waits while the node has a file such as stop-fails or
# start-waits. It records its starts and stops in actions.log.
cd "$HA_VARRUN" || exit 2
action=$1 address=$2

has_address() {
  ip -o address show dev c0 | grep -qF " $address "
}

if [ "$action" = check ]; then
  has_address
  exit
fi

echo "$action" >>../actions.log
while [ -e "$action-waits" ]; do sleep 0.1; done
if [ -e "$action-fails" ]; then
  echo "the disk is missing"
  exit 1
fi

if [ "$action" = start ]; then
  ip address replace "$address" dev c0
elif has_address; then
  ip address del "$address" dev c0
fi
