#!/usr/bin/env bash
# Prints apt's sources for Debian 13 and its backports, at the mirror from which this machine gets Debian 12.
set -euo pipefail
# shellcheck disable=SC2016 # apt expands it
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' 'Codename: bookworm' | sed -n 1p)
[ -n "$mirror" ] || { echo "cluster: apt has no lists of Debian 12; run 'apt-get update' on Debian 12" >&2; exit 1; }
for suite in trixie trixie-backports; do
  echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main"
done
