# Cases for `promtool test rules`. A series has one value a minute: `1x9` is ten times 1, and `_` is a failed scrape.
rule_files: [../../dist/share/prometheus-alerts.yml]
evaluation_interval: 1m
tests:
  - name: a single idle server
    interval: 1m
    input_series:
      - { series: 'up{job="consul-kv",instance="a"}', values: 1x60 }
      - { series: 'consul_server_isLeader{job="consul-kv",instance="a"}', values: 1x60 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="a"}', values: 1x60 }
      - { series: 'consul_autopilot_failure_tolerance{job="consul-kv",instance="a"}', values: 0x60 }
      - { series: 'consul_members_servers{job="consul-kv",instance="a"}', values: 1x60 }
      - { series: 'consul_raft_term{job="consul-kv",instance="a"}', values: 2x60 }
      - { series: 'consul_raft_commitTime_sum{job="consul-kv",instance="a"}', values: 900x60 }
      - { series: 'consul_raft_commitTime_count{job="consul-kv",instance="a"}', values: 3x60 }
      - { series: 'consul_autopilot_replicas_differing{job="consul-kv",instance="a"}', values: 0x60 }
      - { series: 'consul_state_store_bytes{job="consul-kv",instance="a"}', values: 1000x60 }
      - { series: 'consul_state_store_capacity_bytes{job="consul-kv",instance="a"}', values: 1e9x60 }
      - { series: 'consul_raft_disk_bytes{job="consul-kv",instance="a"}', values: 1e6x60 }
      - { series: 'consul_raft_disk_available_bytes{job="consul-kv",instance="a"}', values: 1e9x60 }
      - { series: 'consul_snapshot_agent_failing{job="consul-kv",instance="a"}', values: 0x60 }
      - { series: 'consul_agent_tls_cert_expiry{job="consul-kv",instance="a"}', values: 3e8x60 }
      - { series: 'consul_mesh_active_signing_ca_expiry{job="consul-kv",instance="a"}', values: 3e8x60 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[60m])', eval_time: 60m, exp_samples: [] }

  - name: a rolling restart that always stops the leader, for four minutes and without a pause
    interval: 1m
    input_series:
      - { series: 'up{job="consul-kv",instance="a"}', values: 1x4 0x3 1x51 }
      - { series: 'consul_server_isLeader{job="consul-kv",instance="a"}', values: 1x4 stale _x3 0x3 1x47 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="a"}', values: 1x4 stale _x3 1x3 0x3 1x43 }
      - { series: 'consul_autopilot_failure_tolerance{job="consul-kv",instance="a"}', values: 1x4 stale _x3 1x3 0x3 1x43 }
      - { series: 'consul_members_servers{job="consul-kv",instance="a"}', values: 3x4 stale _x3 3x51 }
      - { series: 'consul_raft_term{job="consul-kv",instance="a"}', values: 2x4 stale _x3 4x3 5x47 }
      - { series: 'up{job="consul-kv",instance="b"}', values: 1x8 0x3 1x47 }
      - { series: 'consul_server_isLeader{job="consul-kv",instance="b"}', values: 0x4 1x3 stale _x3 0x47 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="b"}', values: 1x4 0x3 stale _x3 1x47 }
      - { series: 'consul_autopilot_failure_tolerance{job="consul-kv",instance="b"}', values: 1x4 0x3 stale _x3 1x47 }
      - { series: 'consul_members_servers{job="consul-kv",instance="b"}', values: 3x8 stale _x3 3x47 }
      - { series: 'consul_raft_term{job="consul-kv",instance="b"}', values: 2x4 3x3 stale _x3 5x47 }
      - { series: 'up{job="consul-kv",instance="c"}', values: 1x12 0x3 1x43 }
      - { series: 'consul_server_isLeader{job="consul-kv",instance="c"}', values: 0x8 1x3 stale _x3 0x43 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="c"}', values: 1x8 0x3 stale _x3 1x43 }
      - { series: 'consul_autopilot_failure_tolerance{job="consul-kv",instance="c"}', values: 1x8 0x3 stale _x3 1x43 }
      - { series: 'consul_members_servers{job="consul-kv",instance="c"}', values: 3x12 stale _x3 3x43 }
      - { series: 'consul_raft_term{job="consul-kv",instance="c"}', values: 2x4 3x3 4x3 stale _x3 5x43 }
    promql_expr_test:
      - { expr: 'count_over_time(ALERTS{alertstate="firing"}[60m])', eval_time: 60m, exp_samples: [] }

  - name: one of two datacenters is scraped, but has no metrics of servers
    interval: 1m
    input_series:
      - { series: 'up{job="consul-kv",instance="a"}', values: 1x10 }
      - { series: 'up{job="consul-kv-dc2",instance="b"}', values: 1x10 }
      - { series: 'consul_server_isLeader{job="consul-kv-dc2",instance="b"}', values: 1x10 }
    alert_rule_test:
      - { alertname: ConsulNoServerMetrics, eval_time: 4m, exp_alerts: [] }
      - alertname: ConsulNoServerMetrics
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv }
            exp_annotations:
              summary: No server reports metrics, so the other alerts cannot fire.
              guide: docs/guides/monitoring.md#consulnoservermetrics

  - name: there is no job
    interval: 1m
    input_series:
      - { series: 'up{job="other",instance="a"}', values: 1x10 }
    alert_rule_test:
      - alertname: ConsulNoServerMetrics
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations:
              summary: No server reports metrics, so the other alerts cannot fire.
              guide: docs/guides/monitoring.md#consulnoservermetrics

  - name: the leader is not scraped, and then the majority is lost
    interval: 1m
    input_series:
      - { series: 'consul_server_isLeader{job="consul-kv",instance="a"}', values: 0x20 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="a"}', values: 1x9 0x10 }
      - { series: 'consul_server_isLeader{job="consul-kv-dc2",instance="b"}', values: 1x20 }
      - { series: 'consul_autopilot_healthy{job="consul-kv-dc2",instance="b"}', values: 1x20 }
    alert_rule_test:
      - { alertname: ConsulNoLeader, eval_time: 11m, exp_alerts: [] }
      - alertname: ConsulNoLeader
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv }
            exp_annotations:
              summary: The cluster has no leader and accepts no writes.
              guide: docs/guides/monitoring.md#consulnoleader

  - name: one of three servers stays down, also across an election
    interval: 1m
    input_series:
      - { series: 'consul_server_isLeader{job="consul-kv",instance="a"}', values: 1x9 0x30 }
      - { series: 'consul_server_isLeader{job="consul-kv",instance="b"}', values: 0x9 1x30 }
      - { series: 'consul_autopilot_failure_tolerance{job="consul-kv",instance="a"}', values: 0x9 1x30 }
      - { series: 'consul_autopilot_failure_tolerance{job="consul-kv",instance="b"}', values: 1x9 0x30 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="a"}', values: 0x9 1x30 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="b"}', values: 1x9 0x30 }
      - { series: 'consul_members_servers{job="consul-kv",instance="a"}', values: 3x40 }
      - { series: 'consul_members_servers{job="consul-kv",instance="b"}', values: 3x40 }
      - { series: 'up{job="consul-kv",instance="c"}', values: 0x40 }
      - { series: 'up{job="other",instance="d"}', values: 0x40 }
    alert_rule_test:
      - { alertname: ConsulNoFailureTolerance, eval_time: 14m, exp_alerts: [] }
      - alertname: ConsulNoFailureTolerance
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv }
            exp_annotations:
              summary: One more server failure would stop all writes.
              guide: docs/guides/monitoring.md#consulnofailuretolerance
      - { alertname: ConsulServerUnhealthy, eval_time: 29m, exp_alerts: [] }
      - alertname: ConsulServerUnhealthy
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: A server is down or lags behind the leader.
              guide: docs/guides/monitoring.md#consulserverunhealthy
      - { alertname: ConsulScrapeFailing, eval_time: 14m, exp_alerts: [] }
      - alertname: ConsulScrapeFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, instance: c }
            exp_annotations:
              summary: Prometheus cannot scrape an agent.
              guide: docs/guides/monitoring.md#consulscrapefailing
      - { alertname: ConsulNoLeader, eval_time: 30m, exp_alerts: [] }

  - name: one of five servers stays down
    interval: 1m
    input_series:
      - { series: 'consul_server_isLeader{job="consul-kv",instance="a"}', values: 1x30 }
      - { series: 'consul_autopilot_failure_tolerance{job="consul-kv",instance="a"}', values: 1x30 }
      - { series: 'consul_autopilot_healthy{job="consul-kv",instance="a"}', values: 0x30 }
      - { series: 'consul_members_servers{job="consul-kv",instance="a"}', values: 5x30 }
    alert_rule_test:
      - { alertname: ConsulNoFailureTolerance, eval_time: 30m, exp_alerts: [] }
      - alertname: ConsulServerUnhealthy
        eval_time: 30m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: A server is down or lags behind the leader.
              guide: docs/guides/monitoring.md#consulserverunhealthy

  - name: four elections, and later one each minute
    interval: 1m
    input_series:
      - { series: 'consul_raft_term{job="consul-kv",instance="a"}', values: 1+1x4 5x24 6+1x15 }
      - { series: 'consul_members_servers{job="consul-kv",instance="a"}', values: 3x45 }
    alert_rule_test:
      - { alertname: ConsulFrequentElections, eval_time: 12m, exp_alerts: [] }
      - alertname: ConsulFrequentElections
        eval_time: 45m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: Leader elections are unusually frequent.
              guide: docs/guides/monitoring.md#consulfrequentelections

  - name: writes take 200 ms, and later 400 ms
    interval: 1m
    input_series:
      - { series: 'consul_raft_commitTime_count{job="consul-kv",instance="a"}', values: 0+10x60 }
      - { series: 'consul_raft_commitTime_sum{job="consul-kv",instance="a"}', values: 0+2000x30 64000+4000x29 }
    alert_rule_test:
      - { alertname: ConsulSlowWrites, eval_time: 30m, exp_alerts: [] }
      - alertname: ConsulSlowWrites
        eval_time: 55m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: The average write latency is above 250 ms.
              guide: docs/guides/monitoring.md#consulslowwrites

  - name: the data of a server differs
    interval: 1m
    input_series:
      - { series: 'consul_autopilot_replicas_differing{job="consul-kv",instance="a"}', values: 0x4 1x5 }
      - { series: 'consul_autopilot_replicas_differing{job="consul-kv",instance="b"}', values: 0x10 }
    alert_rule_test:
      - { alertname: ConsulDataDiffers, eval_time: 4m, exp_alerts: [] }
      - alertname: ConsulDataDiffers
        eval_time: 6m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv }
            exp_annotations:
              summary: A server's data has diverged from the leader's.
              guide: docs/guides/monitoring.md#consuldatadiffers

  - name: a server of Consul returns
    interval: 1m
    input_series:
      - { series: 'consul_members_conflicting_servers{job="consul-kv",instance="a"}', values: 0x4 1x5 }
    alert_rule_test:
      - { alertname: ConsulOldServerRuns, eval_time: 4m, exp_alerts: [] }
      - alertname: ConsulOldServerRuns
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv }
            exp_annotations:
              summary: A Consul server is running after the migration.
              guide: docs/guides/monitoring.md#consuloldserverruns

  - name: an unsupported agent of Consul joins
    interval: 1m
    input_series:
      - { series: 'consul_members_unsupported_agents{job="consul-kv",instance="a"}', values: 0x4 1x5 }
    alert_rule_test:
      - { alertname: ConsulUnsupportedAgent, eval_time: 4m, exp_alerts: [] }
      - alertname: ConsulUnsupportedAgent
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: A Consul client agent has an unsupported release or proxy.
              guide: docs/guides/monitoring.md#consulunsupportedagent

  - name: the memory of the smaller server fills
    interval: 1m
    input_series:
      - { series: 'consul_state_store_bytes{job="consul-kv",instance="a"}', values: 79x9 81x9 }
      - { series: 'consul_state_store_bytes{job="consul-kv",instance="b"}', values: 79x9 81x9 }
      - { series: 'consul_state_store_capacity_bytes{job="consul-kv",instance="a"}', values: 100x20 }
      - { series: 'consul_state_store_capacity_bytes{job="consul-kv",instance="b"}', values: 200x20 }
    alert_rule_test:
      - { alertname: ConsulMemoryNearlyFull, eval_time: 9m, exp_alerts: [] }
      - alertname: ConsulMemoryNearlyFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, instance: a }
            exp_annotations:
              summary: The data uses more than 80 % of a server's memory capacity.
              guide: docs/guides/monitoring.md#consulmemorynearlyfull

  - name: the log outgrows the free space
    interval: 1m
    input_series:
      - { series: 'consul_raft_disk_available_bytes{job="consul-kv",instance="a"}', values: 2e9x20 }
      - { series: 'consul_raft_disk_bytes{job="consul-kv",instance="a"}', values: 1e9x9 1.5e9x10 }
    alert_rule_test:
      - { alertname: ConsulDiskNearlyFull, eval_time: 9m, exp_alerts: [] }
      - alertname: ConsulDiskNearlyFull
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, instance: a }
            exp_annotations:
              summary: A server is running out of disk space for its Raft log and snapshots.
              guide: docs/guides/monitoring.md#consuldisknearlyfull

  - name: the snapshot of a former leader failed, and later that of the leader
    interval: 1m
    input_series:
      - { series: 'consul_server_isLeader{job="consul-kv",instance="a"}', values: 0x20 }
      - { series: 'consul_server_isLeader{job="consul-kv",instance="b"}', values: 1x20 }
      - { series: 'consul_snapshot_agent_failing{job="consul-kv",instance="a"}', values: 1x20 }
      - { series: 'consul_snapshot_agent_failing{job="consul-kv",instance="b"}', values: 0x9 1x10 }
    alert_rule_test:
      - { alertname: ConsulSnapshotsFailing, eval_time: 9m, exp_alerts: [] }
      - alertname: ConsulSnapshotsFailing
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: The last scheduled snapshot failed.
              guide: docs/guides/monitoring.md#consulsnapshotsfailing

  - name: certificates with 14 days, 22 hours and 12 hours left
    interval: 1m
    input_series:
      - { series: 'consul_agent_tls_cert_expiry{job="consul-kv",instance="file"}', values: 1210800-60x60 }
      - { series: 'consul_agent_tls_cert_expiry{job="consul-kv",instance="renewed-in-time"}', values: 79200-60x60 }
      - { series: 'consul_agent_tls_cert_expiry{job="consul-kv",instance="not-renewed"}', values: 44400-60x60 }
    alert_rule_test:
      - { alertname: ConsulAgentCertificateExpiring, eval_time: 20m, exp_alerts: [] }
      - alertname: ConsulAgentCertificateExpiring
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, instance: file }
            exp_annotations:
              summary: An agent's TLS certificate expires soon.
              guide: docs/guides/monitoring.md#consulagentcertificateexpiring
          - exp_labels: { severity: warning, job: consul-kv, instance: not-renewed }
            exp_annotations:
              summary: An agent's TLS certificate expires soon.
              guide: docs/guides/monitoring.md#consulagentcertificateexpiring

  - name: the authority for services has 30 days left
    interval: 1m
    input_series:
      - { series: 'consul_mesh_active_signing_ca_expiry{job="consul-kv",instance="a"}', values: 2593200-60x60 }
    alert_rule_test:
      - { alertname: ConsulServiceAuthorityExpiring, eval_time: 20m, exp_alerts: [] }
      - alertname: ConsulServiceAuthorityExpiring
        eval_time: 40m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: The service CA certificate expires within 30 days.
              guide: docs/guides/monitoring.md#consulserviceauthorityexpiring

  - name: hung-disk for a moment, and then lastingly
    interval: 1m
    input_series:
      - { series: 'consul_raft_sick_servers{job="consul-kv",instance="a",cause="hung-disk"}', values: 0 1 0x2 1x5 }
    alert_rule_test:
      - { alertname: ConsulServerSick, eval_time: 1m, exp_alerts: [] }
      - alertname: ConsulServerSick
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, cause: hung-disk }
            exp_annotations:
              summary: A server is degraded or repairing itself.
              guide: docs/guides/monitoring.md#consulserversick

  - name: the removal brake holds a service
    interval: 1m
    input_series:
      - { series: 'consul_removal_brake_holds{job="consul-kv",instance="a",kind="instances"}', values: 0 0 1 }
    alert_rule_test:
      - { alertname: ConsulRemovalBrakeHolds, eval_time: 1m, exp_alerts: [] }
      - alertname: ConsulRemovalBrakeHolds
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, kind: instances }
            exp_annotations:
              summary: Automatic removal is paused because too much is failing at once.
              guide: docs/guides/monitoring.md#consulremovalbrakeholds

  - name: damaged-files for a moment, and then lastingly
    interval: 1m
    input_series:
      - { series: 'consul_raft_sick_servers{job="consul-kv",instance="a",cause="damaged-files"}', values: 0 1 0x2 1x5 }
    alert_rule_test:
      - { alertname: ConsulServerDamaged, eval_time: 1m, exp_alerts: [] }
      - alertname: ConsulServerDamaged
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv, cause: damaged-files }
            exp_annotations:
              summary: A server has corrupt data and has not repaired itself.
              guide: docs/guides/monitoring.md#consulserverdamaged

  - name: a service below its threshold for a moment, and then lastingly
    interval: 1m
    input_series:
      - { series: 'consul_health_below_threshold{job="consul-kv",instance="a",kind="service"}', values: 0 1 0x2 2x5 }
    alert_rule_test:
      - { alertname: ConsulBelowHealthThreshold, eval_time: 1m, exp_alerts: [] }
      - alertname: ConsulBelowHealthThreshold
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv, kind: service }
            exp_annotations:
              summary: Lookups return failing instances or keys, because too few pass.
              guide: docs/guides/monitoring.md#consulbelowhealththreshold

  - name: an awaited voter for a moment, and then lastingly
    interval: 1m
    input_series:
      - { series: 'consul_raft_awaited_voters{job="consul-kv",instance="a"}', values: 0 1 0x2 1x5 }
    alert_rule_test:
      - { alertname: ConsulWaitsForServer, eval_time: 1m, exp_alerts: [] }
      - alertname: ConsulWaitsForServer
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv }
            exp_annotations:
              summary: An absent server may have the only intact copy of acknowledged writes.
              guide: docs/guides/monitoring.md#consulwaitsforserver

  - name: one service is down, one has a critical instance, and the others start or are in maintenance
    interval: 1m
    input_series:
      - series: 'consul_raft_applied_index{job="consul-kv",instance="a"}'
        values: 9x30
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="web",status="passing"}'
        values: 2 0x29
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="web",status="warning"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="web",status="critical"}'
        values: 0 2x29
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="api",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="api",status="warning"}'
        values: 1x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="api",status="critical"}'
        values: 1x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="new",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="new",status="starting"}'
        values: 1x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="new",status="critical"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="old",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="old",status="maintenance"}'
        values: 1x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="old",status="critical"}'
        values: 0x30
    alert_rule_test:
      - { alertname: ConsulServiceDown, eval_time: 2m, exp_alerts: [] }
      - alertname: ConsulServiceDown
        eval_time: 3m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv, service: web }
            exp_annotations:
              summary: A service has no healthy instance.
              guide: docs/guides/monitoring.md#consulservicedown
      - { alertname: ConsulInstanceCritical, eval_time: 14m, exp_alerts: [] }
      - alertname: ConsulInstanceCritical
        eval_time: 16m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, service: api }
            exp_annotations:
              summary: A service has had critical instances for 15 minutes.
              guide: docs/guides/monitoring.md#consulinstancecritical
          - exp_labels: { severity: warning, job: consul-kv, service: web }
            exp_annotations:
              summary: A service has had critical instances for 15 minutes.
              guide: docs/guides/monitoring.md#consulinstancecritical

  - name: a server that is cut off has old data, and one with a later index has no valid data
    interval: 1m
    input_series:
      - series: 'consul_raft_applied_index{job="consul-kv",instance="a"}'
        values: 5x30
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="web",status="passing"}'
        values: 1x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="web",status="critical"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="gone",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="a",service="gone",status="critical"}'
        values: 1x30
      - series: 'consul_raft_applied_index{job="consul-kv",instance="b"}'
        values: 9x30
      - series: 'consul_health_keys{job="consul-kv",instance="b",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="b",service="web",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_instances{job="consul-kv",instance="b",service="web",status="critical"}'
        values: 1x30
      - series: 'consul_raft_applied_index{job="consul-kv",instance="c"}'
        values: 10x30
    alert_rule_test:
      - alertname: ConsulServiceDown
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv, service: web }
            exp_annotations:
              summary: A service has no healthy instance.
              guide: docs/guides/monitoring.md#consulservicedown

  - name: the loss of the server with the latest data does not restart the timer
    interval: 1m
    input_series:
      - series: 'consul_raft_applied_index{job="consul-kv",instance="a"}'
        values: 9x9 stale
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="passing"}'
        values: 0x9 stale
      - series: 'consul_health_nodes{job="consul-kv",instance="a",status="critical"}'
        values: 1x9 stale
      - series: 'consul_raft_applied_index{job="consul-kv",instance="b"}'
        values: 8x30
      - series: 'consul_health_keys{job="consul-kv",instance="b",status="passing"}'
        values: 0x30
      - series: 'consul_health_nodes{job="consul-kv",instance="b",status="critical"}'
        values: 1x30
    alert_rule_test:
      - { alertname: ConsulNodeCritical, eval_time: 14m, exp_alerts: [] }
      - alertname: ConsulNodeCritical
        eval_time: 15m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: Nodes have been critical for 15 minutes.
              guide: docs/guides/monitoring.md#consulnodecritical

  - name: a key is critical for a moment, and then lastingly
    interval: 1m
    input_series:
      - series: 'consul_raft_applied_index{job="consul-kv",instance="a"}'
        values: 9x30
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="passing"}'
        values: 0x30
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="critical"}'
        values: 1x2 0 1x20
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="starting"}'
        values: 1x30
    alert_rule_test:
      - { alertname: ConsulKeyCritical, eval_time: 8m, exp_alerts: [] }
      - alertname: ConsulKeyCritical
        eval_time: 9m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: Health-checked keys have been critical for 5 minutes.
              guide: docs/guides/monitoring.md#consulkeycritical

  - name: checks of a service and of a key flap, and become steady
    interval: 1m
    input_series:
      - series: 'consul_raft_applied_index{job="consul-kv",instance="a"}'
        values: 9x30
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="passing"}'
        values: 0x30
      - series: 'consul_health_service_flapping{job="consul-kv",instance="a",service="web"}'
        values: 1x9 0x9
      - series: 'consul_health_flapping{job="consul-kv",instance="a",kind="instance"}'
        values: 1x9 0x9
      - series: 'consul_health_flapping{job="consul-kv",instance="a",kind="key"}'
        values: 1x9 0x9
    alert_rule_test:
      - alertname: ConsulCheckFlapping
        eval_time: 2m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv, service: web }
            exp_annotations:
              summary: A health check keeps changing its status.
              guide: docs/guides/monitoring.md#consulcheckflapping
          - exp_labels: { severity: warning, job: consul-kv, kind: key }
            exp_annotations:
              summary: A health check keeps changing its status.
              guide: docs/guides/monitoring.md#consulcheckflapping
      - { alertname: ConsulCheckFlapping, eval_time: 10m, exp_alerts: [] }

  - name: healthy services are omitted, and later also some that are down
    interval: 1m
    input_series:
      - series: 'consul_raft_applied_index{job="consul-kv",instance="a"}'
        values: 9x30
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="passing"}'
        values: 0x30
      - series: 'consul_health_omitted_services{job="consul-kv",instance="a",state="ok"}'
        values: 900x30
      - series: 'consul_health_omitted_services{job="consul-kv",instance="a",state="down"}'
        values: 0x9 7x9
    alert_rule_test:
      - { alertname: ConsulFailingServicesOmitted, eval_time: 9m, exp_alerts: [] }
      - alertname: ConsulFailingServicesOmitted
        eval_time: 12m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv, state: down }
            exp_annotations:
              summary: More services are failing than the metrics can name.
              guide: docs/guides/monitoring.md#consulfailingservicesomitted

  - name: a service and a key fail, are removed and are dismissed, while a server of 2.1 has the latest data
    interval: 1m
    input_series:
      - series: 'consul_raft_applied_index{job="consul-kv",instance="a"}'
        values: 9x30
      - series: 'consul_raft_applied_index{job="consul-kv",instance="old"}'
        values: 10x30
      - series: 'consul_health_keys{job="consul-kv",instance="a",status="critical"}'
        values: 1 1 0x28
      - series: 'consul_health_keys{job="consul-kv",instance="old",status="critical"}'
        values: 1 1 0x28
      - series: 'consul_health_service_instances{job="consul-kv",instance="old",service="web",status="critical"}'
        values: 1 1 stale
      - series: 'consul_health_outages{job="consul-kv",instance="a",kind="key"}'
        values: 0 0 1x17 0x10
      - series: 'consul_health_service_outage{job="consul-kv",instance="a",service="web"}'
        values: _ _ 1x17 stale
    alert_rule_test:
      - alertname: ConsulServiceDown
        eval_time: 2m
        exp_alerts: &removed
          - exp_labels: { severity: critical, job: consul-kv, service: web }
            exp_annotations:
              summary: A service has no healthy instance.
              guide: docs/guides/monitoring.md#consulservicedown
      - { alertname: ConsulServiceDown, eval_time: 19m, exp_alerts: *removed }
      - { alertname: ConsulServiceDown, eval_time: 20m, exp_alerts: [] }
      - alertname: ConsulKeyCritical
        eval_time: 5m
        exp_alerts:
          - exp_labels: { severity: warning, job: consul-kv }
            exp_annotations:
              summary: Health-checked keys have been critical for 5 minutes.
              guide: docs/guides/monitoring.md#consulkeycritical
      - { alertname: ConsulKeyCritical, eval_time: 20m, exp_alerts: [] }

  - name: a short overload, and later one that comes and goes
    interval: 15s
    input_series:
      - series: 'consul_admission_overloaded{job="consul-kv",instance="a",queue="writes"}'
        values: 1 1 1 0x16 1 1 0 0 1 1 0 0 1 1 0 0 1 0x20
      - series: 'consul_admission_overloaded{job="consul-kv",instance="a",queue="reads"}'
        values: 0x53
    alert_rule_test:
      - { alertname: ConsulOverloaded, eval_time: 2m, exp_alerts: [] }
      - alertname: ConsulOverloaded
        eval_time: 8m
        exp_alerts:
          - exp_labels: { severity: critical, job: consul-kv }
            exp_annotations:
              summary: Agents refuse requests because of an overload.
              guide: docs/guides/monitoring.md#consuloverloaded
      - { alertname: ConsulOverloaded, eval_time: 10m, exp_alerts: [] }
