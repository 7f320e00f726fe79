# Alert rules for Prometheus. docs/guides/monitoring.md has the scrape configuration, and what to do about each alert.
# They expect one job for each datacenter, with a name that starts with consul-kv, and telemetry.disable_hostname = true.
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

      # A follower that has a leader reports that it is healthy, so a leader that is only not scraped causes no alert.
      - alert: ConsulNoLeader
        expr: max by (job) (consul_server_isLeader + consul_autopilot_healthy) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The cluster has no leader and accepts no writes.
          guide: docs/guides/monitoring.md#consulnoleader

      # Only the leader knows the health of the other servers. Its instance is dropped, so an election resets no timer.
      - alert: ConsulNoFailureTolerance
        expr: |
          max by (job) (
            consul_autopilot_failure_tolerance and consul_server_isLeader == 1 and consul_members_servers > 1
          ) == 0
        for: 15m
        labels: { severity: critical }
        annotations:
          summary: The failure of one more server stops all writes.
          guide: docs/guides/monitoring.md#consulnofailuretolerance

      - alert: ConsulServerUnhealthy
        expr: max by (job) (consul_autopilot_healthy and consul_server_isLeader == 1) == 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: A server has failed, or does not keep up with the leader.
          guide: docs/guides/monitoring.md#consulserverunhealthy

      - alert: ConsulServerSick
        expr: max by (job, cause) (consul_raft_sick_servers{cause!~"damaged-files|diverged-state"}) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: A server runs, but does not make progress.
          guide: docs/guides/monitoring.md#consulserversick

      - alert: ConsulServerDamaged
        expr: max by (job, cause) (consul_raft_sick_servers{cause=~"damaged-files|diverged-state"}) > 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: A server has damaged data, and cannot repair itself.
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
          summary: Prometheus cannot read the metrics of an agent.
          guide: docs/guides/monitoring.md#consulscrapefailing

      # A rolling restart causes at most one election for each server.
      - alert: ConsulFrequentElections
        expr: changes(max by (job) (consul_raft_term)[15m:15s]) > max by (job) (consul_members_servers) + 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The servers elect a leader again and again.
          guide: docs/guides/monitoring.md#consulfrequentelections

      - alert: ConsulSlowWrites
        expr: |
          sum by (job) (rate(consul_raft_commitTime_sum[5m])) / sum by (job) (rate(consul_raft_commitTime_count[5m]))
          > 250
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: A write takes more than 250 ms on average.
          guide: docs/guides/monitoring.md#consulslowwrites

      - alert: ConsulDataDiffers
        expr: max by (job) (consul_autopilot_replicas_differing) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: A server has other data than the leader.
          guide: docs/guides/monitoring.md#consuldatadiffers

      - alert: ConsulOldServerRuns
        expr: max by (job) (consul_members_conflicting_servers) > 0
        labels: { severity: critical }
        annotations:
          summary: A server of Consul runs beside the servers that have replaced it.
          guide: docs/guides/monitoring.md#consuloldserverruns

      - alert: ConsulUnsupportedAgent
        expr: max by (job) (consul_members_unsupported_agents) > 0
        labels: { severity: warning }
        annotations:
          summary: The release or a proxy of a client agent of Consul is not supported.
          guide: docs/guides/monitoring.md#consulunsupportedagent

      - alert: ConsulRemovalBrakeHolds
        expr: max by (job, kind) (consul_removal_brake_holds) > 0
        labels: { severity: warning }
        annotations:
          summary: So much fails at once that the leader holds back its automatic removal.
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
          summary: The data takes more than 80 % of the memory that a server has for it.
          guide: docs/guides/monitoring.md#consulmemorynearlyfull

      - alert: ConsulDiskNearlyFull
        expr: consul_raft_disk_available_bytes < consul_raft_disk_bytes + 512 * 1024 * 1024
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A server may soon have no space for its log or its next snapshot.
          guide: docs/guides/monitoring.md#consuldisknearlyfull

      - alert: ConsulSnapshotsFailing
        expr: max by (job) (consul_snapshot_agent_failing and consul_server_isLeader == 1) == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The leader failed to save its last scheduled snapshot.
          guide: docs/guides/monitoring.md#consulsnapshotsfailing

      # Certificates of auto_encrypt are valid for 72 hours, and are renewed while more than 21 hours are left.
      - alert: ConsulAgentCertificateExpiring
        expr: |
          (consul_agent_tls_cert_expiry < 14 * 86400 and max_over_time(consul_agent_tls_cert_expiry[4d]) > 4 * 86400)
          or consul_agent_tls_cert_expiry < 12 * 3600
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate of an agent expires soon.
          guide: docs/guides/monitoring.md#consulagentcertificateexpiring

      - alert: ConsulServiceAuthorityExpiring
        expr: min by (job) (consul_mesh_active_signing_ca_expiry) < 30 * 86400
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: The certificate that signs for services expires within 30 days.
          guide: docs/guides/monitoring.md#consulserviceauthorityexpiring
