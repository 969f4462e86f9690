# Alerts of a cluster, as a rule file of Prometheus. What each one means and what to do: docs/alerts.md. The metrics: docs/metrics.md.
#
# Every node tells of the whole cluster. What a node without quorum tells may be old, so for what concerns others only quorate nodes count; one alert comes of all that say the same.
# The clusters that one Prometheus watches are told apart by 'job' and 'namespace'.
# After 'clusterctl shutdown', the daemons get five minutes to stop, and the cluster may be silent until a daemon starts.
groups:
  - name: cluster-quorum
    rules:
      - alert: ClusterNotScraped
        expr: |
          (group by (job, namespace) (last_over_time(cluster_quorate[1d])) unless on (job, namespace) group by (job, namespace) (cluster_quorate))
          unless on (job, namespace) (
            max by (job, namespace) (last_over_time(cluster_shutdown_timestamp_seconds[1d]))
            > max by (job, namespace) (last_over_time(process_start_time_seconds[1d])))
          or absent(last_over_time(cluster_quorate[1d]))
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ if $labels.job }}No node of {{ $labels.job }} answers{{ else }}No node of any cluster answers{{ end }}"
          description: Prometheus gets no clusterd metrics from this cluster, so no other alert can fire for it. Check that clusterd runs on the nodes and that Prometheus reaches their API.
          runbook_url: docs/alerts.md#clusternotscraped

      - alert: ClusterNoQuorum
        expr: |
          max by (job, namespace) (cluster_quorate) == 0
          unless on (job, namespace) time() - (cluster_shutdown_timestamp_seconds > 0) < 300
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: The cluster has no quorum
          description: No node of {{ $labels.job }} belongs to a majority. No lock is granted and no failed node is fenced. Run 'clusterctl status' on any node; bring voters back until they are a majority.
          runbook_url: docs/alerts.md#clusternoquorum

      - alert: ClusterWaitsForAll
        # Only the leader knows, and it is not quorate meanwhile; a daemon that waits to join may say that it is.
        expr: max by (job, namespace) (cluster_quorum_missing) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The cluster waits for nodes after it was down as a whole
          description: "{{ $labels.job }} grants nothing before it has heard all nodes; missing: {{ $value }}. Run 'clusterctl status' on the leader: it names them, and how to continue without them."
          runbook_url: docs/alerts.md#clusterwaitsforall

      - alert: ClusterNodeWithoutQuorum
        expr: |
          cluster_quorate == 0 and on (job, namespace) max by (job, namespace) (cluster_quorate) == 1
          unless on (job, namespace) time() - (cluster_shutdown_timestamp_seconds > 0) < 300
        for: 1m
        # The name of the instance's node, for the inhibit rules. Unlike a join, a lookup that finds nothing loses no alert.
        labels: { severity: warning, subject: &self '{{ with printf "last_over_time(cluster_build_info{job=%q,namespace=%q,instance=%q}[10m])" $labels.job $labels.namespace $labels.instance | query }}{{ . | first | label "node" }}{{ end }}' }
        annotations:
          summary: "{{ $labels.instance }} is cut off from the majority"
          description: clusterd on {{ $labels.instance }} runs, but has no lease while others have quorum. Run 'clusterctl status' and 'clusterctl links' there.
          runbook_url: docs/alerts.md#clusternodewithoutquorum

      - alert: ClusterCommitsStalled
        # Any node counts: a leader that has never committed grants no lease.
        expr: max by (job, namespace, cause) (cluster_commit_stalled) == 1
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "The leader can't commit: {{ $labels.cause }}"
          description: Heartbeats pass in {{ $labels.job }}, but no log entry is committed. No failed node is declared down or fenced, and no lock space recovers. Run 'clusterctl status'; it names the nodes and what to check.
          runbook_url: docs/alerts.md#clustercommitsstalled

      - alert: ClusterLogStalledAtNode
        expr: |
          max by (job, namespace, node, cause) (cluster_node_stalled) == 1
          unless on (job, namespace) max by (job, namespace) (cluster_commit_stalled) == 1
        for: 1m
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "The log does not advance on {{ $labels.node }}: {{ $labels.cause }}"
          description: "{{ $labels.node }} keeps its lease, but its disk or its link to the leader is stalled. Its lock managers can't join, leave or recover, and one more failure may stop commits. Run 'clusterctl status'."
          runbook_url: docs/alerts.md#clusterlogstalledatnode

      - alert: ClusterLeaseMarginSmall
        expr: sum by (job, namespace, instance) (increase(cluster_lease_margin_ratio_bucket{le="0.25"}[10m])) > 2
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} nearly loses its lease"
          description: Several times within ten minutes less than a quarter of the lease was left when it was renewed. Without a lease the node grants nothing, and after timing.tolerance it is fenced. Look for what delays it with 'clusterctl links'.
          runbook_url: docs/alerts.md#clusterleasemarginsmall

      - alert: ClusterNearMiss
        expr: max by (job, namespace, node, cause) (cluster_near_miss_recent_ratio) >= 0.5
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} was nearly declared down: {{ $labels.cause }}"
          description: >-
            Within the last hour {{ $labels.node }} was silent for {{ $value | humanizePercentage }} of the time that was allowed.
            Fix the cause, or set the tolerance that 'clusterctl doctor' recommends.
          runbook_url: docs/alerts.md#clusternearmiss

      - alert: ClusterNodeSuspect
        # A node in maintenance that is in no lock space holds up no work.
        expr: |
          max by (job, namespace, node) (
            cluster_node_flags{flag="suspect"} == 1 and on (job, namespace, instance) cluster_quorate == 1
            unless on (job, namespace, instance, node) (
              cluster_node_suspect_groups == 0
              and on (job, namespace, instance, node) cluster_node_flags{flag="maintenance"} == 1))
        for: 1m
        labels: { subject: "{{ $labels.node }}", severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} stays suspect"
          description: >-
            {{ $labels.node }} has been silent for a minute, and is not declared down. Requests for locks that involve it wait.
            Run 'clusterctl status'; bring the node back, fence it, or confirm that it is off.
          runbook_url: docs/alerts.md#clusternodesuspect

      - alert: ClusterNodeRebootLoop
        expr: |
          max by (job, namespace, node) (
            cluster_node_flags{flag="reboot-loop"} and on (job, namespace, instance) cluster_quorate == 1) == 1
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} is in a reboot loop"
          description: >-
            {{ $labels.node }} failed again after each reboot, and is left off where that is possible.
            See 'clusterctl fence history {{ $labels.node }}', fix the machine and power it on.
          runbook_url: docs/alerts.md#clusternoderebootloop

      - alert: ClusterReleasePending
        expr: |
          max by (job, namespace, node) (
            cluster_node_flags{flag="release-pending"} and on (job, namespace, instance) cluster_quorate == 1) == 1
        for: 2m
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "The release of {{ $labels.node }} in Kubernetes is stuck"
          description: >-
            The pods of {{ $labels.node }} are not released, or it has rejoined and is still tainted.
            Run 'clusterctl status' for the cause.
          runbook_url: docs/alerts.md#clusterreleasepending

      - alert: ClusterNodeDown
        expr: |
          max by (job, namespace, node) (cluster_node_state{state=~"down|fenced"} and on (job, namespace, instance) cluster_quorate == 1) == 1
          unless on (job, namespace, node)
            max by (job, namespace, node) (cluster_node_flags{flag=~"maintenance|reboot-loop"}) == 1
        for: 2m
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} is down"
          description: "{{ $labels.node }} failed and has not come back. The cluster survives fewer further failures without it: 'clusterctl quorum simulate'. See 'clusterctl nodes show {{ $labels.node }}', fix the machine and start it."
          runbook_url: docs/alerts.md#clusternodedown

      - alert: ClusterVoterAway
        # Long enough for a reboot or an upgrade.
        expr: |
          max by (job, namespace, node) (cluster_node_state{state=~"left|absent"} and on (job, namespace, instance) cluster_quorate == 1) == 1
          and on (job, namespace, node) max by (job, namespace, node) (cluster_node_flags{flag="voting"}) == 1
          unless on (job, namespace, node) max by (job, namespace, node) (cluster_node_flags{flag="maintenance"}) == 1
        for: 15m
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} is a voter and is not running"
          description: "{{ $labels.node }} has left gracefully or never joined, and its vote is missing. The cluster survives fewer failures without it. Start clusterd there before another node is stopped."
          runbook_url: docs/alerts.md#clustervoteraway

  - name: cluster-fencing
    rules:
      - alert: ClusterFencingNotReady
        # 0 is what the cluster says of nodes for which it has no device. A device may stand in the daemons' own files instead: then their probes say whether it works.
        expr: |
          (
            max by (job, namespace, node) (cluster_fence_readiness and on (job, namespace, instance) cluster_quorate == 1) == 3
            or
            (
              max by (job, namespace, node) (cluster_fence_readiness and on (job, namespace, instance) cluster_quorate == 1) == 0
              unless on (job, namespace, node) max by (job, namespace, node) (cluster_fence_path_sound) == 1
            )
          )
          and on (job, namespace, node) max by (job, namespace, node) (cluster_node_state{state="up"}) == 1
        for: 5m
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} could not be fenced"
          description: "{{ $labels.node }} has no working fence device. If it fails now, its locks stay blocked until an operator confirms that it is off. Run 'clusterctl readiness {{ $labels.node }}' and fix the device that it names."
          runbook_url: docs/alerts.md#clusterfencingnotready

      - alert: ClusterFenceDeviceWrong
        expr: max by (job, namespace, node, device) (cluster_fence_path_wrong) == 1
        labels: { subject: "{{ $labels.node }}", severity: critical }
        annotations:
          summary: "Fence device {{ $labels.device }} does not control {{ $labels.node }}"
          description: "The device reported the running node as off, or belongs to another machine. It gives no evidence for {{ $labels.node }}. Run 'clusterctl readiness {{ $labels.node }}' and correct the device's address or plug."
          runbook_url: docs/alerts.md#clusterfencedevicewrong

      - alert: ClusterFencingFailing
        expr: max by (job, namespace, node) (cluster_fence_open_failures and on (job, namespace, instance) cluster_quorate == 1) >= 2
        for: 30s
        labels: { subject: "{{ $labels.node }}", severity: critical }
        annotations:
          summary: "Fencing of {{ $labels.node }} fails"
          description: "{{ $value }} attempts to fence {{ $labels.node }} have failed. What it held stays locked. Run 'clusterctl status': it shows which device fails and what to do."
          runbook_url: docs/alerts.md#clusterfencingfailing

      - alert: ClusterFencingHeldBack
        expr: max by (job, namespace, cause) (cluster_fence_operations_held and on (job, namespace, instance) cluster_quorate == 1) > 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Fencing is held back: {{ $labels.cause }}"
          description: "Fence operations held back to prevent a fencing storm: {{ $value }}. Run 'clusterctl status': it shows what each waits for, and whether 'clusterctl fence override' can release it."
          runbook_url: docs/alerts.md#clusterfencingheldback

      - alert: ClusterWatchdogNotPetted
        # A node stops petting as soon as its lease has expired, also in a silence that it survives.
        expr: |
          cluster_watchdog_petted == 0
          unless (cluster_tolerance_seconds > 0 and cluster_watchdog_margin_seconds > cluster_watchdog_timeout_seconds / 2)
        labels: { severity: critical, subject: *self }
        annotations:
          summary: "{{ $labels.instance }} is about to be reset by its watchdog"
          description: clusterd does not pet the watchdog any more, because the node has lost its lease, or no longer reads its poison-pill devices, or was sent a pill. Run 'clusterctl status' there; it shows which.
          runbook_url: docs/alerts.md#clusterwatchdognotpetted

      - alert: ClusterPoisonPillUnread
        expr: cluster_poison_pill_read_age_seconds > 30
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} does not read {{ $labels.device }}"
          description: A node that reads no majority of its poison-pill devices resets itself when it loses its lease too. Fix the device or the path to it; the daemon's log names the error.
          runbook_url: docs/alerts.md#clusterpoisonpillunread

  - name: cluster-locks
    rules:
      - alert: ClusterLockSpaceWaiting
        # A service's group is no lock space, and has alerts of its own.
        expr: |
          max by (job, namespace, group, for) (
            cluster_group_waits{group!~"services?:.*"}
            and on (job, namespace, instance) cluster_quorate == 1) == 1
        for: 1m
        labels: { subject: "{{ $labels.group }}", severity: critical }
        annotations:
          summary: "Lock space {{ $labels.group }} waits for {{ $labels.for }}"
          description: "Locks of {{ $labels.group }} that depend on members that are gone are not granted. Run 'clusterctl groups {{ $labels.group }}': it shows what it waits for."
          runbook_url: docs/alerts.md#clusterlockspacewaiting

      - alert: ClusterNodeCutOff
        expr: max by (job, namespace, node) (cluster_node_cut_off and on (job, namespace, instance) cluster_quorate == 1) == 1
        for: 30s
        labels: { subject: "{{ $labels.node }}", severity: critical }
        annotations:
          summary: "Node {{ $labels.node }} is cut off from other lock managers"
          description: "{{ $labels.node }} is up, but gets no locks. Run 'clusterctl status': it names the connections that fail."
          runbook_url: docs/alerts.md#clusternodecutoff

      - alert: ClusterLockSpaceStalled
        expr: max by (job, namespace, group, cause) (cluster_group_stalled and on (job, namespace, instance) cluster_quorate == 1) == 1
        for: 30s
        labels: { subject: "{{ $labels.group }}", severity: critical }
        annotations:
          summary: "Lock space {{ $labels.group }} is stalled: {{ $labels.cause }}"
          description: "A hung member, a cut link or a client process keeps {{ $labels.group }} from granting locks. Run 'clusterctl groups {{ $labels.group }}': it names the process and what to do."
          runbook_url: docs/alerts.md#clusterlockspacestalled

      - alert: ClusterLockSpaceNotGranting
        # The kernel recovers after its group is ready, so the two alerts above do not see it.
        expr: >-
          max by (job, namespace, group) (cluster_lock_granting == bool 0 and on (job, namespace, instance) cluster_quorate == 1) == 1
          unless on (job, namespace, group) ((cluster_group_waits == 1 or cluster_group_stalled == 1) and on (job, namespace, instance) cluster_quorate == 1)
        for: 1m
        labels: { subject: "{{ $labels.group }}", severity: critical }
        annotations:
          summary: "Lock space {{ $labels.group }} does not finish its recovery"
          description: "Its group is ready, but a lock manager grants nothing, so whatever uses it stands still. Run 'clusterctl locks {{ $labels.group }}': it shows what each node waits for."
          runbook_url: docs/alerts.md#clusterlockspacenotgranting

      - alert: ClusterLockDeadlocks
        expr: sum by (job, namespace, group) (increase(cluster_lock_deadlocks_total[10m])) > 5
        labels: { subject: "{{ $labels.group }}", severity: warning }
        annotations:
          summary: "Programs deadlock in lock space {{ $labels.group }}"
          description: "{{ $value | humanize }} requests were refused within ten minutes, because their programs waited for each other. They may retry, but work is lost. They take the same locks in different orders: 'clusterctl locks {{ $labels.group }} --waits'."
          runbook_url: docs/alerts.md#clusterlockdeadlocks

      - alert: ClusterGenerationsRunningOut
        # Fencing tokens have 22 bits for the generation. At three quarters there is time left: a third of what it took to get here.
        expr: max by (job, namespace, group) (cluster_group_generation and on (job, namespace, instance) cluster_quorate == 1) > 3145727
        labels: { subject: "{{ $labels.group }}", severity: warning }
        annotations:
          summary: "Lock space {{ $labels.group }} runs out of generations"
          description: "{{ $labels.group }} is at generation {{ $value | humanize }}. After 4,194,303 it grants no lock any more. Find out which program joins and leaves it all the time, and move its users to a lock space of another name in time."
          runbook_url: docs/alerts.md#clustergenerationsrunningout

  - name: cluster-services
    rules:
      - alert: ClusterServiceDown
        # The state is no label of the alert, so that the wait does not begin again with each state.
        expr: |
          max by (job, namespace, name) (
            cluster_service_enabled == 1 and on (job, namespace, instance) cluster_quorate == 1
            unless on (job, namespace, instance, name) cluster_service_state{state=~"running|blocked"} == 1)
          unless on (job, namespace) time() - (cluster_shutdown_timestamp_seconds > 0) < 300
        for: 2m
        labels: { subject: "{{ $labels.name }}", severity: critical }
        annotations:
          summary: "Service {{ $labels.name }} does not run"
          description: >-
            {{ $labels.name }} should run, but has failed, or has been waiting or starting for two minutes.
            Run 'clusterctl service list': it shows why.
          runbook_url: docs/alerts.md#clusterservicedown

      - alert: ClusterServiceBlocked
        expr: |
          max by (job, namespace, name) (
            cluster_service_state{state="blocked"} and on (job, namespace, instance) cluster_quorate == 1) == 1
        for: 30s
        labels: { subject: "{{ $labels.name }}", severity: critical }
        annotations:
          summary: "Service {{ $labels.name }} can't be stopped"
          description: >-
            A stop of {{ $labels.name }} has failed, so it can't start on another node. Run 'clusterctl service list':
            it names the node and the resource. Stop the resource by hand, or fence that node.
          runbook_url: docs/alerts.md#clusterserviceblocked

      - alert: ClusterServiceUnsupervised
        # Long enough for a restart or an upgrade of the supervisor.
        expr: |
          max by (job, namespace, name, node) (
            cluster_service_supervised and on (job, namespace, instance) cluster_quorate == 1) == 0
        for: 2m
        labels: { subject: "{{ $labels.name }}", severity: warning }
        annotations:
          summary: "Service {{ $labels.name }} has no supervisor on {{ $labels.node }}"
          description: >-
            {{ $labels.node }} holds {{ $labels.name }}, which is not checked and can't be stopped or moved.
            Run 'systemctl restart cluster-services' there.
          runbook_url: docs/alerts.md#clusterserviceunsupervised

  - name: cluster-machines
    rules:
      - alert: ClusterDiskSlow
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, le) (rate(cluster_log_sync_duration_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: { severity: warning, subject: *self }
        annotations:
          summary: "The disk of {{ $labels.instance }} is slow"
          description: The p99 latency of log syncs is {{ $value | humanizeDuration }}. Every change to the cluster waits for a sync. Find what else uses the disk, or give the data folder one of its own.
          runbook_url: docs/alerts.md#clusterdiskslow

      - alert: ClusterDiskFilling
        expr: cluster_data_filesystem_avail_bytes / cluster_data_filesystem_size_bytes < 0.1
        for: 5m
        labels: { severity: warning, subject: *self }
        annotations:
          summary: "The disk of {{ $labels.instance }} fills up"
          description: Only {{ $value | humanizePercentage }} of the file system of the data folder is free. When it is full, clusterd exits and the node is fenced. Make room.
          runbook_url: docs/alerts.md#clusterdiskfilling

      - alert: ClusterLogInTrouble
        expr: cluster_log_trouble == 1
        labels: { severity: critical, subject: *self }
        annotations:
          summary: "{{ $labels.instance }} can't extend its log"
          description: The log's next file can't be prepared, most likely because the disk is full. When the present one is used up, clusterd exits and the node is fenced. Make room now; the daemon's log names the folder.
          runbook_url: docs/alerts.md#clusterlogintrouble

      - alert: ClusterCertificateExpiring
        expr: 'min without (__name__) ({__name__=~"cluster_(api|peer)_certificate_expiry_timestamp_seconds"}) - time() < 21 * 86400'
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires"
          description: In {{ $value | humanizeDuration }} other nodes, or those who use its API, refuse new connections to this one. Run 'clusterctl pki renew-all' where the CA is, or 'clusterctl pki renew' for a separate certificate of the API; nothing is restarted.
          runbook_url: docs/alerts.md#clustercertificateexpiring

      - alert: ClusterClockOff
        expr: abs(cluster_clock_rate_ratio - 1) > 0.02
        for: 1m
        labels: { severity: warning, subject: *self }
        annotations:
          summary: "The clock of {{ $labels.instance }} runs at the wrong rate"
          description: A time service corrects the clock so fast that leases may soon not be safe. Limit it ('maxslewrate 1000' in chrony.conf), and see why the clock was so wrong.
          runbook_url: docs/alerts.md#clusterclockoff

      - alert: ClusterNodeStalls
        expr: increase(cluster_loop_stalls_total[10m]) > 3
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is paused repeatedly"
          description: clusterd was not run for longer than the stall threshold several times within ten minutes. The machine is too busy, or stopped from outside by its hypervisor. The metric cluster_stall_worst_seconds shows what was paused.
          runbook_url: docs/alerts.md#clusternodestalls

      - alert: ClusterMetricsDropped
        expr: increase(cluster_metrics_dropped_measurements_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} leaves series out"
          description: A metric has more series than the daemon keeps, so alerts may miss the nodes, devices or lock spaces that are left out.
          runbook_url: docs/alerts.md#clustermetricsdropped

      - alert: ClusterVersionSkew
        expr: count by (job, namespace) (count by (job, namespace, version) (cluster_build_info)) > 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Nodes of {{ $labels.job }} run different versions
          description: An upgrade is unfinished. {{ $value }} versions of clusterd are running, and new features stay off until all nodes have them. Upgrade the remaining nodes one at a time.
          runbook_url: docs/alerts.md#clusterversionskew

      - alert: ClusterArchiveLagging
        expr: max by (job, namespace) (cluster_archive_lag_seconds) > 600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The history of {{ $labels.job }} is not archived
          description: "The oldest event that PostgreSQL lacks is {{ $value | humanizeDuration }} old. Nothing else waits for it; but the cluster keeps only so many events, and what is dropped before it is archived is lost. The leader's log names the error."
          runbook_url: docs/alerts.md#clusterarchivelagging

      # Whoever leads counts, so any node may. A daemon may count before it is first scraped, and then no increase is seen: all that a young one has counted is new.
      - alert: ClusterArchiveLostEvents
        expr: |
          group by (job, namespace) (
            increase(cluster_archive_gaps_total[1h]) > 0
            or (cluster_archive_gaps_total > 0 and on (job, namespace, instance) time() - process_start_time_seconds < 3600))
        labels: { severity: warning }
        annotations:
          summary: Part of the history of {{ $labels.job }} is lost
          description: The cluster dropped events or fence operations before they were archived. 'clusterctl history --kind history' shows which.
          runbook_url: docs/alerts.md#clusterarchivelostevents

      - alert: ClusterArchiveBroken
        expr: |
          group by (job, namespace) (
            increase(cluster_archive_breaks_total[1h]) > 0
            or (cluster_archive_breaks_total > 0 and on (job, namespace, instance) time() - process_start_time_seconds < 3600))
        labels: { severity: warning }
        annotations:
          summary: The archive of {{ $labels.job }} is not the one that the cluster remembers
          description: The history in PostgreSQL was modified, or the database is a new one or an old backup. Archiving continues. Run 'clusterctl history verify'.
          runbook_url: docs/alerts.md#clusterarchivebroken

  # These rules select no cause, so every item of the status raises one. alertmanager.yaml removes the duplicates.
  - name: cluster-status
    rules:
      - alert: ClusterNodeFenced
        # The range bridges an election, so that one fence does not fire twice.
        expr: |
          max by (job, namespace, node, operation) (
            max_over_time(cluster_fence_automatic[2m]) and on (job, namespace, instance) max_over_time(cluster_quorate[2m]) == 1)
        labels: { subject: "{{ $labels.node }}", severity: warning }
        annotations:
          summary: "Node {{ $labels.node }} was fenced"
          description: The cluster fenced it automatically. Run 'clusterctl fence history {{ $labels.node }}' for the reason.
          runbook_url: docs/alerts.md#clusternodefenced

      - alert: ClusterWorkStopped
        expr: |
          max by (job, namespace, cause, subject) (cluster_attention{kind="cause",level="serious"})
          unless on (job, namespace, cause) (
            cluster_attention{cause=~"no-quorum|not-joined|service-waiting"}
            and on (job, namespace) time() - (cluster_shutdown_timestamp_seconds > 0) < 300)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.subject }} has a serious problem: {{ $labels.cause }}"
          description: Work has stopped, or is about to. Run 'clusterctl status --cause {{ $labels.cause }}'.
          runbook_url: docs/alerts.md#clusterworkstopped

      - alert: ClusterNeedsAttention
        expr: max by (job, namespace, cause, subject) (cluster_attention{kind="cause",level="warning"})
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.subject }} needs attention: {{ $labels.cause }}"
          description: The next failure may stop work. Run 'clusterctl status --cause {{ $labels.cause }}'.
          runbook_url: docs/alerts.md#clusterneedsattention

      - alert: ClusterSideEffect
        expr: max by (job, namespace, cause, subject) (cluster_attention{kind="effect"})
        for: 30s
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.subject }} is affected by another problem: {{ $labels.cause }}"
          description: Another alert names the cause. Run 'clusterctl status --cause {{ $labels.cause }}'.
          runbook_url: docs/alerts.md#clustersideeffect

      - alert: ClusterPlannedWorkOverdue
        expr: max by (job, namespace, cause, subject) (cluster_attention{kind="planned"})
        for: 1d
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.subject }} has been under planned work for a day: {{ $labels.cause }}"
          description: The work may have been forgotten. Run 'clusterctl status --cause {{ $labels.cause }}'.
          runbook_url: docs/alerts.md#clusterplannedworkoverdue
