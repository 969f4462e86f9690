#!/bin/sh
# Keeps a folder of the host equal to a projected volume: copy-secrets.sh FROM TO.
# The passwords outlast this pod, so that fencing goes on while it is replaced. The token is bound to it, and ends with it.
set -eu
umask 077
trap exit TERM
chmod 700 "$2"
while :; do
  for file in "$1"/* "$1/.token"; do
    if [ -f "$file" ] && ! cmp -s "$file" "$2/${file##*/}"; then
      cat "$file" >"$2/.new"
      mv "$2/.new" "$2/${file##*/}"
    fi
  done
  for file in "$2"/*; do [ -e "$1/${file##*/}" ] || rm -f "$file"; done
  sleep 20 &
  wait $!
done
