# Like alerts.test.yaml, for half an hour and more. Each step evaluates all rules, so these take longer steps.
rule_files: [../../../helm/cluster/files/alerts.yaml]
evaluation_interval: 3m
tests:
  - name: a sound cluster is silent
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_build_info{job="cluster",namespace="prod",instance="n1:7200",node="n1",version="0.5.0",feature_level="4"}', values: '1x240' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n3",state="up"}', values: '1x240' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n1:7200",node="n3",state="down"}', values: '0x240' }
      - { series: 'cluster_fence_readiness{job="cluster",namespace="prod",instance="n1:7200",node="n3"}', values: '2x240' }
      - { series: 'cluster_fence_operations_held{job="cluster",namespace="prod",instance="n1:7200",cause="window"}', values: '0x240' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n1:7200",group="files",for="fencing"}', values: '0x240' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n2:7200"}', values: '1x240' }
      - { series: 'cluster_build_info{job="cluster",namespace="prod",instance="n2:7200",node="n2",version="0.5.0",feature_level="4"}', values: '1x240' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n2:7200",node="n3",state="up"}', values: '1x240' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n2:7200",node="n3",state="down"}', values: '0x240' }
      - { series: 'cluster_fence_readiness{job="cluster",namespace="prod",instance="n2:7200",node="n3"}', values: '2x240' }
      - { series: 'cluster_fence_operations_held{job="cluster",namespace="prod",instance="n2:7200",cause="window"}', values: '0x240' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n2:7200",group="files",for="fencing"}', values: '0x240' }
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n3:7200"}', values: '1x240' }
      - { series: 'cluster_build_info{job="cluster",namespace="prod",instance="n3:7200",node="n3",version="0.5.0",feature_level="4"}', values: '1x240' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n3:7200",node="n3",state="up"}', values: '1x240' }
      - { series: 'cluster_node_state{job="cluster",namespace="prod",instance="n3:7200",node="n3",state="down"}', values: '0x240' }
      - { series: 'cluster_fence_readiness{job="cluster",namespace="prod",instance="n3:7200",node="n3"}', values: '2x240' }
      - { series: 'cluster_fence_operations_held{job="cluster",namespace="prod",instance="n3:7200",cause="window"}', values: '0x240' }
      - { series: 'cluster_group_waits{job="cluster",namespace="prod",instance="n3:7200",group="files",for="fencing"}', values: '0x240' }
      - { series: 'cluster_group_generation{job="cluster",namespace="prod",instance="n1:7200",group="files"}', values: '3145727x240' }
      - { series: 'cluster_commit_stalled{job="cluster",namespace="prod",instance="n1:7200",cause="replication"}', values: '0x240' }
      - { series: 'cluster_group_stalled{job="cluster",namespace="prod",instance="n1:7200",group="files",cause="hung"}', values: '0x240' }
      - { series: 'cluster_lease_margin_ratio_bucket{job="cluster",namespace="prod",instance="n1:7200",le="0.25"}', values: '0x240' }
      - { series: 'cluster_log_sync_duration_seconds_bucket{job="cluster",namespace="prod",instance="n1:7200",le="0.05"}', values: '0+100x240' }
      - { series: 'cluster_log_sync_duration_seconds_bucket{job="cluster",namespace="prod",instance="n1:7200",le="0.25"}', values: '0+100x240' }
      - { series: 'cluster_log_sync_duration_seconds_bucket{job="cluster",namespace="prod",instance="n1:7200",le="+Inf"}', values: '0+100x240' }
      - { series: 'cluster_data_filesystem_avail_bytes{job="cluster",namespace="prod",instance="n1:7200"}', values: '11x240' }
      - { series: 'cluster_data_filesystem_size_bytes{job="cluster",namespace="prod",instance="n1:7200"}', values: '100x240' }
      - { series: 'cluster_log_trouble{job="cluster",namespace="prod",instance="n1:7200"}', values: '0x240' }
      - { series: 'cluster_peer_certificate_expiry_timestamp_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '1987200x240' }
      - { series: 'cluster_clock_rate_ratio{job="cluster",namespace="prod",instance="n1:7200"}', values: '1.0005x240' }
      - { series: 'cluster_loop_stalls_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '5x240' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 2h, exp_samples: [] }

  - name: events are lost before a daemon is first scraped
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_archive_gaps_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '_x20 1x219' }
      - { series: 'process_start_time_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '_x20 590x219' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [{ labels: '{alertname="ClusterArchiveLostEvents"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 75m, exp_samples: [] }

  - name: a daemon that is started again loses events as often as before
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_archive_gaps_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'process_start_time_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '-86400x20 590x219' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [{ labels: '{alertname="ClusterArchiveLostEvents"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 75m, exp_samples: [] }

  - name: the archive is not the one that the cluster remembers
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_archive_breaks_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '0x20 1x219' }
      - { series: 'process_start_time_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '-86400x240' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 9m, exp_samples: [] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [{ labels: '{alertname="ClusterArchiveBroken"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 75m, exp_samples: [] }

  - name: a daemon finds the archive broken before it is first scraped
    interval: 30s
    input_series:
      - { series: 'cluster_quorate{job="cluster",namespace="prod",instance="n1:7200"}', values: '1x240' }
      - { series: 'cluster_archive_breaks_total{job="cluster",namespace="prod",instance="n1:7200"}', values: '_x20 1x219' }
      - { series: 'process_start_time_seconds{job="cluster",namespace="prod",instance="n1:7200"}', values: '_x20 590x219' }
    promql_expr_test:
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 12m, exp_samples: [{ labels: '{alertname="ClusterArchiveBroken"}', value: 1 }] }
      - { expr: 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 75m, exp_samples: [] }

  - name: planned work only waits to be overdue
    interval: 1m
    input_series:
      - { series: 'cluster_quorate{job="cluster",instance="n1"}', values: '1x30' }
      - series: 'cluster_attention{cause="new",subject="n3",kind="planned",level="warning",job="cluster",instance="n1"}'
        values: '1x30'
    promql_expr_test:
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples: []
      - expr: 'count by (alertname, subject) (ALERTS{alertstate="pending"})'
        eval_time: 30m
        exp_samples: [{ labels: '{alertname="ClusterPlannedWorkOverdue",subject="n3"}', value: 1 }]
