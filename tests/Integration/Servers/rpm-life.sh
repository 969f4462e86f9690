# shellcheck shell=bash
# The steps of RpmTests, for a guest's shell with the functions 'await' and 'shows'. The current folder has older.rpm,
# first.rpm and newer.rpm. The guest's rpm knows of no other package, hence --nodeps.

install_and_start() {
  rpm --install --nodeps first.rpm
  rpm --verify --nodeps clusterd
  shows cluster-members id lockd
  test "$(systemctl is-active clusterd lockd cluster-dlmd | sort -u)" = inactive
  clusterctl init solo n1=127.0.0.1 --out /root/solo --set timing.profile=wan
  clusterctl install /root/solo/n1.share
  cp /etc/cluster/lockd.env /root/
  serves
}

refuse_a_release_that_is_too_old() {
  if rpm --upgrade --oldpackage --nodeps older.rpm 2>/run/refusal; then return 1; fi
  shows 'because it is too old' cat /run/refusal
  test "$(rpm --query clusterd)" = "$(rpm --query --package first.rpm)"
  serves
  test "$(node_events)" = node-up
}

upgrade_under_a_lock() {
  local unit code=0
  systemd-run --unit=holder clusterctl lock job -- sh -c 'touch /run/held; exec sleep 900'
  await test -e /run/held
  rpm --upgrade --nodeps newer.rpm

  shows clusterd-99 rpm --query clusterd
  for unit in clusterd lockd; do
    test "/proc/$(systemctl show --value --property=MainPID $unit)/exe" -ef /usr/lib/clusterd/$unit
    systemctl is-enabled $unit
  done
  serves
  clusterctl lock job --no-wait --conflict-exit-code 42 -- true || code=$?
  test $code = 42
  systemctl is-active holder
  test "$(node_events)" = node-up
  cmp /root/lockd.env /etc/cluster/lockd.env
  systemctl stop holder
}

refuse_while_the_node_cannot_leave() {
  systemd-run --unit=apart lockd --membership-socket /run/cluster/members.sock --client-socket /run/apart.sock \
    --listen 127.0.0.1:0 --space apart
  await command clusterctl lock probe --socket /run/apart.sock --space apart -- true
  refused --erase clusterd
  # Without its program the daemon can't restart in place.
  rm /usr/lib/clusterd/clusterd
  refused --upgrade --oldpackage --nodeps first.rpm
  systemctl stop apart
}

replace_by_leaving() {
  rpm --upgrade --oldpackage --nodeps first.rpm
  serves
  test "$(node_events)" = 'node-up node-left node-up'
}

remove() {
  rpm --erase clusterd
  test "$(systemctl is-active clusterd lockd | sort -u)" = inactive
  test -z "$(find /usr/{bin,sbin,lib,libexec,share} /etc/systemd/system -maxdepth 3 -name clusterd -o -name lockd.service)"
  ls -d /etc/cluster/clusterd.yaml /var/lib/cluster/log
  cmp /root/lockd.env /etc/cluster/lockd.env
}

install_again() {
  rpm --install --nodeps first.rpm
  cmp /root/lockd.env /etc/cluster/lockd.env
  systemctl start clusterd lockd
  serves
  test "$(node_events)" = 'node-up node-left node-up node-left node-up'
}

serves() { await command clusterctl lock probe -- true; }

node_events() { clusterctl events --json | grep -oE 'cluster.node-(up|left|down|fenced)' | cut -d . -f 2 | xargs; }

# The package stays as it was, and what its script has stopped runs again.
refused() {
  if rpm "$@" 2>/run/refusal; then return 1; fi
  shows 'still in apart' cat /run/refusal
  test "$(rpm --query --queryformat '%{VERSION}' clusterd)" = 99
  serves
  test "$(node_events)" = node-up
}
