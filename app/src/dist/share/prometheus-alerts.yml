# Prometheus alert rules. docs/guides/monitoring.md has the scrape configuration and a runbook for each alert.
# They expect one job per datacenter, with a name that starts with consul-kv, and telemetry.disable_hostname = true.
groups:
  - name: consul-kv
    rules:
      - alert: ConsulNoServerMetrics
        expr: |
          (group by (job) (up{job=~"consul-kv.*"}) unless group by (job) (consul_server_isLeader))
          or absent(up{job=~"consul-kv.*"})
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: No server reports metrics, so the other alerts cannot fire.
          guide: docs/guides/monitoring.md#consulnoservermetrics

      # Followers report healthy while they have a leader, so a failed scrape of the leader does not fire this alert.
      - alert: ConsulNoLeader
        expr: max by (job) (consul_server_isLeader + consul_autopilot_healthy) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader and accepts no writes.
          guide: docs/guides/monitoring.md#consulnoleader

      # Only the leader knows the servers' health. Dropping the instance label keeps elections from resetting the timer.
      - alert: ConsulNoFailureTolerance
        expr: |
          max by (job) (
            consul_autopilot_failure_tolerance and consul_server_isLeader == 1 and consul_members_servers > 1
          ) == 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: One more server failure would stop all writes.
          guide: docs/guides/monitoring.md#consulnofailuretolerance

      - alert: ConsulServerUnhealthy
        expr: max by (job) (consul_autopilot_healthy and consul_server_isLeader == 1) == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: A server is down or lags behind the leader.
          guide: docs/guides/monitoring.md#consulserverunhealthy

      - alert: ConsulServerSick
        expr: max by (job, cause) (consul_raft_sick_servers{cause!~"damaged-files|diverged-state"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: A server is degraded or repairing itself.
          guide: docs/guides/monitoring.md#consulserversick

      - alert: ConsulServerDamaged
        expr: max by (job, cause) (consul_raft_sick_servers{cause=~"damaged-files|diverged-state"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: A server has corrupt data and has not repaired itself.
          guide: docs/guides/monitoring.md#consulserverdamaged

      - alert: ConsulWaitsForServer
        expr: max by (job) (consul_raft_awaited_voters) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: An absent server may have the only intact copy of acknowledged writes.
          guide: docs/guides/monitoring.md#consulwaitsforserver

      - alert: ConsulScrapeFailing
        expr: up{job=~"consul-kv.*"} == 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Prometheus cannot scrape an agent.
          guide: docs/guides/monitoring.md#consulscrapefailing

      # A rolling restart causes at most one election per server.
      - alert: ConsulFrequentElections
        expr: changes(max by (job) (consul_raft_term)[15m:15s]) > max by (job) (consul_members_servers) + 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Leader elections are unusually frequent.
          guide: docs/guides/monitoring.md#consulfrequentelections

      - alert: ConsulSlowWrites
        expr: |
          sum by (job) (rate(consul_raft_commitTime_sum[5m])) / sum by (job) (rate(consul_raft_commitTime_count[5m]))
          > 250
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The average write latency is above 250 ms.
          guide: docs/guides/monitoring.md#consulslowwrites

      # The window bridges the pauses of an overload that comes and goes. One of less than a minute does not fire.
      - alert: ConsulOverloaded
        expr: max by (job) (max_over_time(consul_admission_overloaded[1m])) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: Agents refuse requests because of an overload.
          guide: docs/guides/monitoring.md#consuloverloaded

      - alert: ConsulDataDiffers
        expr: max by (job) (consul_autopilot_replicas_differing) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A server's data has diverged from the leader's.
          guide: docs/guides/monitoring.md#consuldatadiffers

      - alert: ConsulOldServerRuns
        expr: max by (job) (consul_members_conflicting_servers) > 0
        labels: { severity: critical }
        annotations:
          summary: A Consul server is running after the migration.
          guide: docs/guides/monitoring.md#consuloldserverruns

      - alert: ConsulUnsupportedAgent
        expr: max by (job) (consul_members_unsupported_agents) > 0
        labels: { severity: warning }
        annotations:
          summary: A Consul client agent has an unsupported release or proxy.
          guide: docs/guides/monitoring.md#consulunsupportedagent

      - alert: ConsulRemovalBrakeHolds
        expr: max by (job, kind) (consul_removal_brake_holds) > 0
        labels: { severity: warning }
        annotations:
          summary: Automatic removal is paused because too much is failing at once.
          guide: docs/guides/monitoring.md#consulremovalbrakeholds

      - alert: ConsulBelowHealthThreshold
        expr: max by (job, kind) (consul_health_below_threshold) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: Lookups return failing instances or keys, because too few pass.
          guide: docs/guides/monitoring.md#consulbelowhealththreshold

      - alert: ConsulMemoryNearlyFull
        expr: consul_state_store_bytes / consul_state_store_capacity_bytes > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The data uses more than 80 % of a server's memory capacity.
          guide: docs/guides/monitoring.md#consulmemorynearlyfull

      - alert: ConsulDiskNearlyFull
        expr: consul_raft_disk_available_bytes < consul_raft_disk_bytes + 512 * 1024 * 1024
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A server is running out of disk space for its Raft log and snapshots.
          guide: docs/guides/monitoring.md#consuldisknearlyfull

      - alert: ConsulSnapshotsFailing
        expr: max by (job) (consul_snapshot_agent_failing and consul_server_isLeader == 1) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The last scheduled snapshot failed.
          guide: docs/guides/monitoring.md#consulsnapshotsfailing

      # auto_encrypt certificates are valid for 72 hours, and are renewed while more than 21 hours are left.
      - alert: ConsulAgentCertificateExpiring
        expr: |
          (consul_agent_tls_cert_expiry < 14 * 86400 and max_over_time(consul_agent_tls_cert_expiry[4d]) > 4 * 86400)
          or consul_agent_tls_cert_expiry < 12 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: An agent's TLS certificate expires soon.
          guide: docs/guides/monitoring.md#consulagentcertificateexpiring

      - alert: ConsulServiceAuthorityExpiring
        expr: min by (job) (consul_mesh_active_signing_ca_expiry) < 30 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The service CA certificate expires within 30 days.
          guide: docs/guides/monitoring.md#consulserviceauthorityexpiring

      # The rules for services, nodes and keys use the server with the latest data among those that report them. So they
      # continue without a leader, and ignore a server that is cut off. The servers themselves have the rules above.
      # An outage continues the alert after the last instance or key is removed.
      - alert: ConsulServiceDown
        expr: |
          max by (job, service) (
            (
              consul_health_service_instances{status="critical", service!="consul"}
              unless ignoring (status) consul_health_service_instances{status=~"passing|warning"} > 0
            )
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_keys
            )
            or consul_health_service_outage
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_outages
            )
          ) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: A service has no healthy instance.
          guide: docs/guides/monitoring.md#consulservicedown

      - alert: ConsulInstanceCritical
        expr: |
          max by (job, service) (
            consul_health_service_instances{status="critical", service!="consul"}
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_keys
            )
          ) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A service has had critical instances for 15 minutes.
          guide: docs/guides/monitoring.md#consulinstancecritical

      - alert: ConsulNodeCritical
        expr: |
          max by (job) (
            consul_health_nodes{status="critical"}
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_keys
            )
          ) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: Nodes have been critical for 15 minutes.
          guide: docs/guides/monitoring.md#consulnodecritical

      - alert: ConsulKeyCritical
        expr: |
          max by (job) (
            consul_health_keys{status="critical"}
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_keys
            )
            or consul_health_outages{kind="key"}
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_outages
            )
          ) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Health-checked keys have been critical for 5 minutes.
          guide: docs/guides/monitoring.md#consulkeycritical

      - alert: ConsulCheckFlapping
        expr: |
          max by (job, service, kind) (
            (consul_health_service_flapping or consul_health_flapping{kind!="instance"})
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_keys
            )
          ) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: A health check keeps changing its status.
          guide: docs/guides/monitoring.md#consulcheckflapping

      - alert: ConsulFailingServicesOmitted
        expr: |
          max by (job, state) (
            consul_health_omitted_services{state!="ok"}
            and on (job, instance) topk by (job) (
              1, consul_raft_applied_index and on (job, instance) consul_health_keys
            )
          ) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: More services are failing than the metrics can name.
          guide: docs/guides/monitoring.md#consulfailingservicesomitted
