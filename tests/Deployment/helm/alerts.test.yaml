# Each alert firing, and all of them silent: promtool test rules tests/Deployment/helm/alerts.test.yaml
rule_files: [../../../helm/cluster/files/alerts.yaml]
evaluation_interval: 30s
tests:
  - name: no daemon answers
    interval: 30s
    input_series:
      - { series: 'other', values: '1x10' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 3m, exp_samples: [{ labels: '{alertname="ClusterNotScraped"}', value: 1 }] }

  - name: nobody has quorum
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1 1 0x20' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1 1 0x20' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n3:7200"}', values: '1 1 0x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30s, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterNoQuorum"}', value: 1 }] }

  - name: one node is cut off, and what it tells of the others does not count
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x20' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '0x20' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n2:7200",node="n1",state="down"}', values: '1x20' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n2:7200",group="files",for="quorum"}', values: '1x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30s, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterNodeWithoutQuorum"}', value: 1 }] }

  - name: a majority is back and waits for the rest, while a daemon that has not joined calls itself quorate
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '0x20' }
      - { series: 'cluster_quorum_missing{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x20' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x20' }
      - { series: 'cluster_quorum_missing{job="cluster",namespace="prod",instance="n2:7200"}', values: '0x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing",severity="critical"})', eval_time: 4m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing",severity="critical"})', eval_time: 6m, exp_samples: [{ labels: '{alertname="ClusterWaitsForAll"}', value: 1 }] }

  - name: a voter has left and stays away; a learner and one in maintenance may
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x40' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n2",state="left"}', values: '1x40' }
      - { series: 'cluster_node_flags{job="cluster",namespace="prod",instance="n1:7200",node="n2",flag="voting"}', values: '1x40' }
      - { series: 'cluster_node_flags{job="cluster",namespace="prod",instance="n1:7200",node="n2",flag="maintenance"}', values: '0x40' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n3",state="left"}', values: '1x40' }
      - { series: 'cluster_node_flags{job="cluster",namespace="prod",instance="n1:7200",node="n3",flag="voting"}', values: '1x40' }
      - { series: 'cluster_node_flags{job="cluster",namespace="prod",instance="n1:7200",node="n3",flag="maintenance"}', values: '1x40' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n4",state="left"}', values: '1x40' }
      - { series: 'cluster_node_flags{job="cluster",namespace="prod",instance="n1:7200",node="n4",flag="voting"}', values: '0x40' }
      - { series: 'cluster_node_flags{job="cluster",namespace="prod",instance="n1:7200",node="n4",flag="maintenance"}', values: '0x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 14m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 16m, exp_samples: [{ labels: '{alertname="ClusterVoterAway"}', value: 1 }] }

  - name: series are left out
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x20' }
      - { series: 'cluster_metrics_dropped_measurements_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '0x10 6+6x9' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 8m, exp_samples: [{ labels: '{alertname="ClusterMetricsDropped"}', value: 1 }] }

  - name: two clusters do not speak for each other
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="one",instance="a"}', values: '1x20' }
      - { series: 'cluster_quorate{job="two",instance="b"}', values: '0x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterNoQuorum"}', value: 1 }] }

  - name: leases are renewed late
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_lease_margin_ratio_bucket{job="cluster",namespace="prod",instance="n1:7200",le="0.25"}', values: '0x10 0+2x30' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{ labels: '{alertname="ClusterLeaseMarginSmall"}', value: 1 }] }

  - name: a pause of 2 s that a scrape happens to see raises nothing
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="c",instance="n1"}', values: '1x240' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n3",flag="suspect"}', values: '0 0 1 0x20' }
      - { series: 'cluster_node_suspect_groups{job="c",instance="n1",node="n3"}', values: '_ _ 1 stale' }
      - { series: 'cluster_quorate{job="c",instance="n3"}', values: '1 1 0 1x20' }
      - { series: 'cluster_lock_granting{job="c",instance="n3",group="files"}', values: '1 1 0 1x20' }
      - { series: 'cluster_loop_stalls_total{job="c",instance="n3"}', values: '0 0 1x20' }
      - { series: 'cluster_lease_margin_ratio_bucket{job="c",instance="n3",le="0.25"}', values: '0 0 2x20' }
      - { series: 'cluster_near_miss_recent_ratio{job="c",instance="n1",node="n3",cause="pause"}', values: '_ _ _ 0.37x20' }
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 10m
        exp_samples: []

  - name: a near miss used half the tolerance
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="c",instance="n1"}', values: '1x240' }
      - { series: 'cluster_near_miss_recent_ratio{job="c",instance="n1",node="n3",cause="pause"}', values: '_ _ 0.5x120 0x20' }
      - { series: 'cluster_near_miss_recent_ratio{job="c",instance="n2",node="n3",cause="pause"}', values: '_ _ 0.5x120 0x20' }
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 30s
        exp_samples: []
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 1m
        exp_samples:
          - { labels: '{alertname="ClusterNearMiss",node="n3"}', value: 1 }
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 65m
        exp_samples: []

  - name: nodes stay suspect; n4 is in maintenance and holds nothing, and what n6 reports is outdated
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="c",instance="n1"}', values: '1x240' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n2",flag="suspect"}', values: '1x20' }
      - { series: 'cluster_node_suspect_groups{job="c",instance="n1",node="n2"}', values: '0x20' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n3",flag="suspect"}', values: '1x20' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n3",flag="maintenance"}', values: '1x20' }
      - { series: 'cluster_node_suspect_groups{job="c",instance="n1",node="n3"}', values: '2x20' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n4",flag="suspect"}', values: '1x20' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n4",flag="maintenance"}', values: '1x20' }
      - { series: 'cluster_node_suspect_groups{job="c",instance="n1",node="n4"}', values: '0x20' }
      - { series: 'cluster_node_flags{job="c",instance="n6",node="n5",flag="suspect"}', values: '1x20' }
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 30s
        exp_samples: []
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples:
          - { labels: '{alertname="ClusterNodeSuspect",node="n2"}', value: 1 }
          - { labels: '{alertname="ClusterNodeSuspect",node="n3"}', value: 1 }

  - name: a node that is left off raises one alert
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="c",instance="n1"}', values: '1x240' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n3",flag="reboot-loop"}', values: '0 0 1x20' }
      - { series: 'cluster_node_state{job="c",instance="n1",node="n3",state="fenced"}', values: '0 0 1x20' }
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 30s
        exp_samples: []
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ClusterNodeRebootLoop",node="n3"}', value: 1 }

  - name: only a release that stays pending raises an alert
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="c",instance="n1"}', values: '1x240' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n2",flag="release-pending"}', values: '0x8 1 1 0x10' }
      - { series: 'cluster_node_flags{job="c",instance="n1",node="n3",flag="release-pending"}', values: '0 0 1x20' }
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="ClusterReleasePending",node="n3"}', value: 1 }

  - name: a node is down, told by two; another one is in maintenance
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x20' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x20' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n3",state="fenced"}', values: '0 0 1x20' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n2:7200",node="n3",state="fenced"}', values: '0 0 1x20' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n4",state="down"}', values: '1x20' }
      - { series: 'cluster_node_flags{job="cluster",namespace="prod",instance="n1:7200",node="n4",flag="maintenance"}', values: '1x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterNodeDown"}', value: 1 }] }

  - name: a node could not be fenced; of one that has left nobody asks that
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_fence_readiness{job="cluster",namespace="prod",instance="n1:7200",node="n3"}', values: '3x40' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n3",state="up"}', values: '1x40' }
      - { series: 'cluster_fence_readiness{job="cluster",namespace="prod",instance="n1:7200",node="n4"}', values: '3x40' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n4",state="up"}', values: '0x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{ labels: '{alertname="ClusterFencingNotReady"}', value: 1 }] }

  - name: a node has no device in the cluster, nor in a file one that works
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_fence_readiness{job="cluster",namespace="prod",instance="n1:7200",node="n3"}', values: '0x40' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n3",state="up"}', values: '1x40' }
      - { series: 'cluster_fence_path_sound{job="cluster",namespace="prod",instance="n1:7200",node="n3",device="bmc",source="file"}', values: '0x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{ labels: '{alertname="ClusterFencingNotReady"}', value: 1 }] }

  - name: a device calls a running node off, although another level works
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x20' }
      - { series: 'cluster_fence_path_wrong{job="cluster",namespace="prod",instance="n1:7200",node="n3",device="pdu",source="cluster"}', values: '0 0 0 1x20' }
      - { series: 'cluster_fence_path_wrong{job="cluster",namespace="prod",instance="n1:7200",node="n3",device="bmc",source="cluster"}', values: '0x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [{ labels: '{alertname="ClusterFenceDeviceWrong"}', value: 1 }] }

  - name: a node has a device that works in a file
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_fence_readiness{job="cluster",namespace="prod",instance="n1:7200",node="n3"}', values: '0x40' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n3",state="up"}', values: '1x40' }
      - { series: 'cluster_fence_path_sound{job="cluster",namespace="prod",instance="n1:7200",node="n3",device="bmc",source="file"}', values: '1x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [] }

  - name: with a tolerance, half of the watchdog's timeout may pass
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="c",instance="n1"}', values: '1x20' }
      - { series: 'cluster_tolerance_seconds{job="c",instance="n1"}', values: '6x20' }
      - { series: 'cluster_watchdog_timeout_seconds{job="c",instance="n1"}', values: '8x20' }
      - { series: 'cluster_watchdog_petted{job="c",instance="n1"}', values: '1 0 1 0' }
      - { series: 'cluster_watchdog_margin_seconds{job="c",instance="n1"}', values: '8 5.5 8 3' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30s, exp_samples: [] }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 90s
        exp_samples: [{ labels: '{alertname="ClusterWatchdogNotPetted"}', value: 1 }]

  - name: the watchdog runs out
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_watchdog_petted{job="cluster",namespace="prod",instance="n1:7200"}', values: '1 1 0x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30s, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [{ labels: '{alertname="ClusterWatchdogNotPetted"}', value: 1 }] }

  - name: a poison-pill device is not read
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_poison_pill_read_age_seconds{job="cluster",namespace="prod",instance="n1:7200",device="/dev/sdb"}', values: '1x10 0+30x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{ labels: '{alertname="ClusterPoisonPillUnread"}', value: 1 }] }

  - name: of two clusters one is gone
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="one",namespace="prod",instance="a"}', values: '1x240' }
      - { series: 'cluster_quorate{job="two",namespace="prod",instance="b"}', values: '1x10 stale' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname, job) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{ labels: '{alertname="ClusterNotScraped",job="two"}', value: 1 }] }

  - name: a kernel does not finish its recovery, which counts once its group is ready
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x240' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n1:7200",group="fs",for="fencing"}', values: '0x4 1x9 0x40' }
      - { series: 'cluster_lock_granting{job="cluster",namespace="prod",instance="n1:7200",group="fs"}', values: '1 0 1 1 1 0x19 1x20' }
      - { series: 'cluster_lock_granting{job="cluster",namespace="prod",instance="n2:7200",group="fs"}', values: '1x240' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 6m, exp_samples: [{ labels: '{alertname="ClusterLockSpaceWaiting"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 11m, exp_samples: [{ labels: '{alertname="ClusterLockSpaceNotGranting"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [] }

  - name: programs deadlock
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_lock_deadlocks_total{job="cluster",namespace="prod",instance="n1:7200",group="files"}', values: '3x10 3+1x30' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [{ labels: '{alertname="ClusterLockDeadlocks"}', value: 1 }] }

  - name: attempts fail
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_fence_open_failures{job="cluster",namespace="prod",instance="n1:7200",node="n3"}', values: '0 1 2x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterFencingFailing"}', value: 1 }] }

  - name: the governor holds back
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_fence_operations_held{job="cluster",namespace="prod",instance="n1:7200",cause="window"}', values: '0 2x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30s, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterFencingHeldBack"}', value: 1 }] }

  - name: commits have stopped, which explains the nodes that take no entries
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_commit_stalled{job="cluster",namespace="prod",instance="n1:7200",cause="replication"}', values: '0 0 1x20' }
      - { series: 'cluster_commit_stalled{job="cluster",namespace="prod",instance="n1:7200",cause="leader-disk"}', values: '0x22' }
      - { series: 'cluster_node_stalled{job="cluster",namespace="prod",instance="n1:7200",node="n2",cause="replication"}', values: '_ _ 1x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname, cause) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterCommitsStalled",cause="replication"}', value: 1 }] }

  - name: the disk of one follower hangs
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_commit_stalled{job="cluster",namespace="prod",instance="n1:7200",cause="follower-disk"}', values: '0x22' }
      - { series: 'cluster_node_stalled{job="cluster",namespace="prod",instance="n1:7200",node="n2",cause="follower-disk"}', values: '_ 1x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname, cause) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterLogStalledAtNode",cause="follower-disk"}', value: 1 }] }

  - name: a node is cut off, until the link returns
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="c",instance="n1"}', values: '1x40' }
      - { series: 'cluster_node_cut_off{job="c",instance="n1",node="n1"}', values: '0x40' }
      - { series: 'cluster_node_cut_off{job="c",instance="n1",node="n2"}', values: '0 1x12 0x20' }
    promql_expr_test:
      - expr: 'count by (alertname, node) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples: [{ labels: '{alertname="ClusterNodeCutOff",node="n2"}', value: 1 }]
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }

  - name: a member of a lock space hangs, first briefly
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_group_stalled{job="cluster",namespace="prod",instance="n1:7200",group="files",cause="hung"}', values: '0 1 0 1x20' }
      - { series: 'cluster_group_stalled{job="cluster",namespace="prod",instance="n1:7200",group="files",cause="holder"}', values: '0x22' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m30s, exp_samples: [] }
      - { expr: 'count by (alertname, cause) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterLockSpaceStalled",cause="hung"}', value: 1 }] }

  - name: a lock space waits
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n1:7200",group="files",for="fencing"}', values: '0 0 1x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterLockSpaceWaiting"}', value: 1 }] }

  - name: a lock space has used most of its generations
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x40' }
      - { series: 'cluster_group_generation{job="cluster",namespace="prod",instance="n1:7200",group="files"}', values: '3145720+1x20' }
      - { series: 'cluster_group_generation{job="cluster",namespace="prod",instance="n1:7200",group="other"}', values: '17x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 3m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterGenerationsRunningOut"}', value: 1 }] }

  - name: the disk is slow
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_log_sync_duration_seconds_bucket{job="cluster",namespace="prod",instance="n1:7200",le="0.05"}', values: '0+90x60' }
      - { series: 'cluster_log_sync_duration_seconds_bucket{job="cluster",namespace="prod",instance="n1:7200",le="0.25"}', values: '0+100x60' }
      - { series: 'cluster_log_sync_duration_seconds_bucket{job="cluster",namespace="prod",instance="n1:7200",le="+Inf"}', values: '0+100x60' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{ labels: '{alertname="ClusterDiskSlow"}', value: 1 }] }

  - name: the disk fills up
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_data_filesystem_avail_bytes{job="cluster",namespace="prod",instance="n1:7200"}', values: '9x40' }
      - { series: 'cluster_data_filesystem_size_bytes{job="cluster",namespace="prod",instance="n1:7200"}', values: '100x40' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{ labels: '{alertname="ClusterDiskFilling"}', value: 1 }] }

  - name: the log can not be extended
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_log_trouble{job="cluster",namespace="prod",instance="n1:7200"}', values: '0 0 1x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 30s, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [{ labels: '{alertname="ClusterLogInTrouble"}', value: 1 }] }

  - name: an alert about one daemon names its node, and fires even if the name is unknown
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",instance="a"}', values: '1x10' }
      - { series: 'cluster_quorate{job="cluster",instance="b"}', values: '0x10' }
      - { series: 'cluster_log_trouble{job="cluster",instance="a"}', values: '1x10' }
      - { series: 'cluster_log_trouble{job="cluster",instance="c"}', values: '1x10' }
      - { series: 'cluster_build_info{job="cluster",instance="a",node="n1",version="0.8.0"}', values: '1x10' }
      - { series: 'cluster_build_info{job="cluster",instance="b",node="n2",version="0.8.0"}', values: '1 stale' }
    promql_expr_test:
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing",instance!="c"})'
        eval_time: 3m
        exp_samples:
          - { labels: '{alertname="ClusterLogInTrouble",subject="n1"}', value: 1 }
          - { labels: '{alertname="ClusterNodeWithoutQuorum",subject="n2"}', value: 1 }
      - expr: 'count by (alertname) (ALERTS{alertstate="firing",instance="c"})'
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="ClusterLogInTrouble"}', value: 1 }]

  - name: the certificate expires in twenty days
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_peer_certificate_expiry_timestamp_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '1728000x60' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{ labels: '{alertname="ClusterCertificateExpiring"}', value: 1 }] }

  - name: the certificate of the API expires in twenty days, that for links later
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_peer_certificate_expiry_timestamp_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '17280000x60' }
      - { series: 'cluster_api_certificate_expiry_timestamp_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '1728000x60' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 20m, exp_samples: [{ labels: '{alertname="ClusterCertificateExpiring"}', value: 1 }] }

  - name: the clock is slowed down
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_clock_rate_ratio{job="cluster",namespace="prod",instance="n1:7200"}', values: '1 0.95x20' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [{ labels: '{alertname="ClusterClockOff"}', value: 1 }] }

  - name: a node stands still again and again
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_loop_stalls_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '0x10 0+1x30' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 5m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [{ labels: '{alertname="ClusterNodeStalls"}', value: 1 }] }

  - name: an update was not finished
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_build_info{job="cluster",namespace="prod",instance="n4:7200",node="n4",version="0.4.0",feature_level="4"}', values: '1x240' }
      - { series: 'cluster_build_info{job="cluster",namespace="prod",instance="n5:7200",node="n5",version="0.5.0",feature_level="4"}', values: '1x240' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 59m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 90m, exp_samples: [{ labels: '{alertname="ClusterVersionSkew"}', value: 1 }] }

  - name: the archive lags
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_archive_lag_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '0x10 30+30x60' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 22m, exp_samples: [{ labels: '{alertname="ClusterArchiveLagging"}', value: 1 }] }

  - name: events are lost under a new leader; what the former one lost long ago is no news
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_archive_gaps_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '2x240' }
      - { series: 'process_start_time_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '-86400x240' }
      - { series: 'cluster_archive_gaps_total{job="cluster",namespace="prod",instance="n2:7200"}', values: '0x20 1x219' }
      - { series: 'process_start_time_seconds{job="cluster",namespace="prod",instance="n2:7200"}', values: '-86400x240' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [{ labels: '{alertname="ClusterArchiveLostEvents"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 65m, exp_samples: [{ labels: '{alertname="ClusterArchiveLostEvents"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 75m, exp_samples: [] }

  - name: a service waits for fencing, then fails everywhere, and is started again
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n2:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n2:7200",name="web",state="running"}', values: '1x3 0x15 1x20' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n2:7200",name="web",state="awaits-fencing"}', values: '0x3 1x2 0x33' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n2:7200",name="web",state="failed"}', values: '0x6 1x12 0x20' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n2:7200",group="service:web",for="fencing"}', values: '0x3 1x2 0x33' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n3:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n3:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n3:7200",name="web",state="running"}', values: '1x3 0x15 1x20' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n3:7200",name="web",state="awaits-fencing"}', values: '0x3 1x2 0x33' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n3:7200",name="web",state="failed"}', values: '0x6 1x12 0x20' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n3:7200",group="service:web",for="fencing"}', values: '0x3 1x2 0x33' }
    promql_expr_test:
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 3m, exp_samples: [] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 3m30s, exp_samples: [] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: [{ labels: '{alertname="ClusterServiceDown",name="web"}', value: 1 }] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [] }

  - name: a service that moves, or that an operator has stopped, is silent
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n1:7200",name="web"}', values: '1x9 0x30' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n1:7200",name="web",state="running"}', values: '1x1 0x2 1x4 0x30' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n1:7200",name="web",state="stopped"}', values: '0x9 1x30' }
    promql_expr_test:
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: [] }

  - name: what a node without quorum reports of a service does not count
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x1 0x38' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n1:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n1:7200",name="web",state="running"}', values: '0x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n1:7200",name="web",state="blocked"}', values: '0x1 1x38' }
      - { series: 'cluster_service_supervised{job="cluster",namespace="prod",instance="n1:7200",name="web",node="n1"}', values: '0x40' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n2:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n2:7200",name="web",state="running"}', values: '1x40' }
    promql_expr_test:
      - { expr: 'ALERTS{alertname=~"ClusterService.*"}', eval_time: 5m, exp_samples: [] }

  - name: the stop of a service fails
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n2:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n2:7200",name="web",state="running"}', values: '1x3 0x15 1x20' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n2:7200",name="web",state="blocked"}', values: '0x3 1x15 0x20' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n3:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n3:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n3:7200",name="web",state="running"}', values: '1x3 0x15 1x20' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n3:7200",name="web",state="blocked"}', values: '0x3 1x15 0x20' }
    promql_expr_test:
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 2m, exp_samples: [] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 3m, exp_samples: [{ labels: '{alertname="ClusterServiceBlocked",name="web"}', value: 1 }] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [{ labels: '{alertname="ClusterServiceBlocked",name="web"}', value: 1 }] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [] }

  - name: a supervisor is restarted, and later stays away
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n2:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n2:7200",name="web",state="running"}', values: '1x40' }
      - { series: 'cluster_service_supervised{job="cluster",namespace="prod",instance="n2:7200",name="web",node="n1"}', values: '1 0x1 1x6 0x9 1x20' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n3:7200"}', values: '1x40' }
      - { series: 'cluster_service_enabled{job="cluster",namespace="prod",instance="n3:7200",name="web"}', values: '1x40' }
      - { series: 'cluster_service_state{job="cluster",namespace="prod",instance="n3:7200",name="web",state="running"}', values: '1x40' }
      - { series: 'cluster_service_supervised{job="cluster",namespace="prod",instance="n3:7200",name="web",node="n1"}', values: '1 0x1 1x6 0x9 1x20' }
    promql_expr_test:
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 1m, exp_samples: [] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 6m, exp_samples: [] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 8m, exp_samples: [{ labels: '{alertname="ClusterServiceUnsupervised",name="web"}', value: 1 }] }
      - { expr: 'count by (alertname, name) (ALERTS{alertstate="firing"})', eval_time: 10m, exp_samples: [] }
  - name: a fence that one scrape has seen
    interval: 1m
    input_series:
      - { series: 'cluster_quorate{job="cluster",instance="n1"}', values: '1x60' }
      - series: 'cluster_fence_automatic{node="n3",operation="7",job="cluster",instance="n1"}'
        values: '_ _ 1 stale'
    promql_expr_test:
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 1m
        exp_samples: []
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples: [{ labels: '{alertname="ClusterNodeFenced",subject="n3"}', value: 1 }]
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 6m
        exp_samples: []
  - name: a serious item of any cause
    interval: 1m
    input_series:
      - { series: 'cluster_quorate{job="cluster",instance="n1"}', values: '1x9' }
      - series: 'cluster_attention{cause="new",subject="n3",kind="cause",level="serious",job="cluster",instance="n1"}'
        values: '1x9'
    promql_expr_test:
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 30s
        exp_samples: []
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 1m
        exp_samples: [{ labels: '{alertname="ClusterWorkStopped",subject="n3"}', value: 1 }]
  - name: a warning of any cause
    interval: 1m
    input_series:
      - { series: 'cluster_quorate{job="cluster",instance="n1"}', values: '1x9' }
      - series: 'cluster_attention{cause="new",subject="n3",kind="cause",level="warning",job="cluster",instance="n1"}'
        values: '1x9'
    promql_expr_test:
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 2m
        exp_samples: []
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples: [{ labels: '{alertname="ClusterNeedsAttention",subject="n3"}', value: 1 }]
  - name: an effect
    interval: 1m
    input_series:
      - { series: 'cluster_quorate{job="cluster",instance="n1"}', values: '1x9' }
      - series: 'cluster_attention{cause="new",subject="n3",kind="effect",level="serious",job="cluster",instance="n1"}'
        values: '1x9'
    promql_expr_test:
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 0s
        exp_samples: []
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: [{ labels: '{alertname="ClusterSideEffect",subject="n3"}', value: 1 }]
  - name: a shutdown is silent, but an outage after the next start is not
    interval: 1m
    input_series:
      - series: 'cluster_quorate{job="cluster",instance="n1"}'
        values: '1 1 1 1 0 0 stale _ _ _ 1 stale'
      - series: 'cluster_quorate{job="cluster",instance="n2"}'
        values: '1 0 0 0 stale'
      - series: 'cluster_shutdown_timestamp_seconds{job="cluster",instance="n1"}'
        values: '0 50x4 stale _ _ _ 0 stale'
      - series: 'cluster_shutdown_timestamp_seconds{job="cluster",instance="n2"}'
        values: '0 50x2 stale'
      - series: 'process_start_time_seconds{job="cluster",instance="n1"}'
        values: '1x5 stale _ _ _ 590 stale'
      - series: 'cluster_service_enabled{name="web",job="cluster",instance="n1"}'
        values: '1x5 stale'
      - series: 'cluster_attention{cause="service-waiting",subject="web",kind="cause",level="serious",job="cluster",instance="n1"}'
        values: '_ 1x4 stale'
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 3m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 5m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 9m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 14m
        exp_samples: [{ labels: '{alertname="ClusterNotScraped"}', value: 1 }]
  - name: a shutdown that does not end
    interval: 1m
    input_series:
      - series: 'cluster_quorate{job="cluster",instance="n1"}'
        values: '0x8'
      - series: 'cluster_shutdown_timestamp_seconds{job="cluster",instance="n1"}'
        values: '1x8'
    promql_expr_test:
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 4m
        exp_samples: []
      - expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 7m
        exp_samples: [{ labels: '{alertname="ClusterNoQuorum"}', value: 1 }]
