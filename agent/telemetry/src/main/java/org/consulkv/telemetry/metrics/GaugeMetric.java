package org.consulkv.telemetry.metrics;

import java.util.List;

/// The metrics that report a current value. See [Metric].
@SuppressWarnings("ImmutableEnumChecker") // a definition is immutable
public enum GaugeMetric implements Metric {
  ADMISSION_LIMIT(
      "admission.limit", "requests", "Requests that may run at the same time.", "queue"),
  ADMISSION_OVERLOADED(
      "admission.overloaded",
      "0 or 1",
      "1 while the queue is overloaded and refuses requests.",
      "queue"),
  ADMISSION_WAITING("admission.waiting", "requests", "Requests that wait for their turn.", "queue"),
  AGENT_TLS_CERT_EXPIRY(
      "agent.tls.cert.expiry",
      "seconds",
      "Time until the RPC certificate expires; absent without one."),
  AUTOPILOT_FAILURE_TOLERANCE(
      "autopilot.failure_tolerance",
      "servers",
      "Voters that can fail without loss of quorum. Followers assume all are healthy."),
  AUTOPILOT_HEALTHY(
      "autopilot.healthy",
      "0 or 1",
      "On the leader, 1 if all servers are healthy. On a follower, 1 if there is a leader."),
  AUTOPILOT_REPLICAS_DIFFERING(
      "autopilot.replicas_differing",
      "servers",
      "Servers whose checksum of the data differs from this one's. Not in Consul."),
  CACHE_ENTRIES_COUNT("cache.entries_count", "responses", "Views in the agent's cache."),
  LAST_KNOWN_ENTRIES(
      "last_known.entries",
      "answers",
      "Views that this agent does not follow now, and keeps for later reads or an outage. Not in"
          + " Consul."),
  CALLERS_BUSY(
      "callers.busy",
      "requests",
      "Average number of requests in progress, for the ten callers with the most. Not in Consul.",
      "caller"),
  CALLERS_REQUESTS(
      "callers.requests",
      "requests/s",
      "Recent rate of requests, for the ten callers with the highest. Not in Consul.",
      "caller"),
  HEALTH_BELOW_THRESHOLD(
      "health.below_threshold",
      "services or prefixes",
      "Services and key prefixes whose lookups ignore failing checks. Not in Consul.",
      "kind"),
  HEALTH_FLAPPING(
      "health.flapping",
      "checks",
      "Flapping checks of one kind: `instance`, `node` or `key`. Not in Consul.",
      "kind"),
  HEALTH_INSTANCES(
      "health.instances",
      "instances",
      "Instances of all services with this status. Not in Consul.",
      "status"),
  HEALTH_KEYS(
      "health.keys", "keys", "Health-checked keys with this status. Not in Consul.", "status"),
  HEALTH_NODES(
      "health.nodes",
      "nodes",
      "Nodes whose own checks give them this status. Not in Consul.",
      "status"),
  HEALTH_OMITTED_SERVICES(
      "health.omitted_services",
      "services",
      "Services without series of their own that are `down`, `failing` or `ok`. Not in Consul.",
      "state"),
  HEALTH_OUTAGES(
      "health.outages",
      "services or keys",
      "Outages of one kind, `service` or `key`: removed while failing. Not in Consul.",
      "kind"),
  HEALTH_SERVICE_FLAPPING(
      "health.service.flapping",
      "checks",
      "Flapping checks of a service's instances. Not in Consul.",
      "service"),
  HEALTH_SERVICE_INSTANCES(
      "health.service.instances",
      "instances",
      "Instances of a service with this status. Not in Consul.",
      "service",
      "status"),
  HEALTH_SERVICE_OUTAGE(
      "health.service.outage",
      "1",
      "Present while a service is down after the removal of its last instance. Not in Consul.",
      "service"),
  HOST_CPU_IDLE("host.cpu.idle", "%", "Idle CPU time.", "cpu"),
  HOST_CPU_IOWAIT("host.cpu.iowait", "%", "CPU time spent waiting for I/O.", "cpu"),
  HOST_CPU_SYSTEM("host.cpu.system", "%", "System CPU time.", "cpu"),
  HOST_CPU_TOTAL("host.cpu.total", "%", "Busy CPU time.", "cpu"),
  HOST_CPU_USER("host.cpu.user", "%", "User CPU time.", "cpu"),
  HOST_DISK_AVAILABLE(
      "host.disk.available", "bytes", "Space that the agent can still use.", "path"),
  HOST_DISK_INODES_PERCENT("host.disk.inodes_percent", "%", "Inodes in use.", "path"),
  HOST_DISK_SIZE("host.disk.size", "bytes", "Size of the file system.", "path"),
  HOST_DISK_USED("host.disk.used", "bytes", "Space in use.", "path"),
  HOST_DISK_USED_PERCENT(
      "host.disk.used_percent",
      "%",
      "Space in use, excluding the blocks reserved for root.",
      "path"),
  HOST_MEMORY_AVAILABLE(
      "host.memory.available", "bytes", "Memory that programs can get without swapping."),
  HOST_MEMORY_FREE("host.memory.free", "bytes", "Free memory, excluding caches."),
  HOST_MEMORY_TOTAL("host.memory.total", "bytes", "Memory of the machine."),
  HOST_MEMORY_USED("host.memory.used", "bytes", "Memory that is not available."),
  HOST_MEMORY_USED_PERCENT(
      "host.memory.used_percent", "%", "Share of the memory that is not available."),
  HOST_UPTIME("host.uptime", "seconds", "Time since the machine started."),
  KV_CHECKS_RUNNING(
      "kv.checks.running", "checks", "Key health checks that this agent runs. Not in Consul."),
  LEADER_REPLICATION_ACL_POLICIES_INDEX(
      "leader.replication.acl-policies.index",
      "index",
      "Index of the primary datacenter up to which policies are replicated."),
  LEADER_REPLICATION_ACL_POLICIES_STATUS(
      "leader.replication.acl-policies.status",
      "0 or 1",
      "1 if this server replicates policies from the primary datacenter without error."),
  LEADER_REPLICATION_ACL_ROLES_INDEX(
      "leader.replication.acl-roles.index",
      "index",
      "Index of the primary datacenter up to which roles are replicated."),
  LEADER_REPLICATION_ACL_ROLES_STATUS(
      "leader.replication.acl-roles.status",
      "0 or 1",
      "1 if this server replicates roles from the primary datacenter without error."),
  LEADER_REPLICATION_ACL_TOKENS_INDEX(
      "leader.replication.acl-tokens.index",
      "index",
      "Index of the primary datacenter up to which tokens are replicated."),
  LEADER_REPLICATION_ACL_TOKENS_STATUS(
      "leader.replication.acl-tokens.status",
      "0 or 1",
      "1 if this server replicates tokens from the primary datacenter without error."),
  LEADER_REPLICATION_CONFIG_ENTRIES_INDEX(
      "leader.replication.config-entries.index",
      "index",
      "Index of the primary datacenter up to which configuration entries are replicated."),
  LEADER_REPLICATION_CONFIG_ENTRIES_STATUS(
      "leader.replication.config-entries.status",
      "0 or 1",
      "1 if this server replicates configuration entries from the primary datacenter without"
          + " error."),
  MEMBERLIST_HEALTH_SCORE(
      "memberlist.health.score",
      "score",
      "0 is healthy. It rises while this agent's own gossip appears to be slow.",
      "network"),
  MEMBERLIST_NODE_INSTANCES(
      "memberlist.node.instances",
      "members",
      "Members of the gossip pool in one state: alive, dead or left.",
      "network",
      "node_state"),
  MEMBERS_CLIENTS("members.clients", "agents", "Client agents of the datacenter that are alive."),
  MEMBERS_CONFLICTING_SERVERS(
      "members.conflicting_servers",
      "servers",
      "Consul servers that run in the pool although this server has replaced them. Not in Consul."),
  MEMBERS_SERVERS("members.servers", "servers", "Servers in the Raft group."),
  MEMBERS_UNSUPPORTED_AGENTS(
      "members.unsupported_agents",
      "agents",
      "Consul client agents whose release or proxies this server does not support. Not in Consul."),
  MESH_ACTIVE_ROOT_CA_EXPIRY(
      "mesh.active-root-ca.expiry",
      "seconds",
      "Time until the service CA's root certificate expires; absent without one."),
  MESH_ACTIVE_SIGNING_CA_EXPIRY(
      "mesh.active-signing-ca.expiry",
      "seconds",
      "Time until the service CA's signing certificate expires; absent without one."),
  RAFT_APPLIED_INDEX(
      "raft.applied_index", "index", "Index up to which this server has applied the log."),
  RAFT_AWAITED_VOTERS(
      "raft.awaited_voters",
      "servers",
      "Absent voters that servers with corrupt data wait for. Not in Consul."),
  RAFT_COMMIT_INDEX(
      "raft.commitIndex", "index", "Index up to which this server knows the log to be committed."),
  RAFT_COMMIT_NUM_LOGS(
      "raft.commitNumLogs", "commands", "Commands in the log entry that was applied last."),
  RAFT_DISK_AVAILABLE_BYTES(
      "raft.disk_available_bytes",
      "bytes",
      "Free space on the file system of the log, as of the previous reading. Not in Consul."),
  RAFT_DISK_BYTES(
      "raft.disk_bytes",
      "bytes",
      "Size of the log and its snapshots on disk, as of the previous reading. Not in Consul."),
  RAFT_FSM_LAST_RESTORE_DURATION(
      "raft.fsm.lastRestoreDuration", "ms", "Duration of the last Raft snapshot restore."),
  RAFT_LAST_INDEX("raft.last_index", "index", "Index of the last entry in this server's log."),
  RAFT_PEERS("raft.peers", "servers", "Servers in the Raft group, with or without a vote."),
  RAFT_SICK_SERVERS(
      "raft.sick_servers",
      "servers",
      "Degraded or corrupt servers with this cause, including this server. Not in Consul.",
      "cause"),
  RAFT_TERM("raft.term", "term", "Current term, which each election raises. Not in Consul."),
  REMOVAL_BRAKE_HOLDS(
      "removal_brake.holds",
      "groups",
      "Groups of `instances`, `keys` or `nodes` whose automatic removal is suspended. Not in"
          + " Consul.",
      "kind"),
  RPC_QUERIES_BLOCKING(
      "rpc.queries_blocking", "queries", "Blocking queries that wait on this server."),
  RUNTIME_ALLOC_BYTES("runtime.alloc_bytes", "bytes", "Java heap in use, including garbage."),
  RUNTIME_FREE_COUNT(
      "runtime.free_count", "objects", "Estimate: bytes collected since the start, divided by 32."),
  RUNTIME_HEAP_OBJECTS(
      "runtime.heap_objects", "objects", "Estimate: bytes of the heap in use, divided by 32."),
  RUNTIME_MALLOC_COUNT(
      "runtime.malloc_count",
      "objects",
      "Estimate: bytes allocated since the start, divided by 32."),
  RUNTIME_MAX_HEAP_BYTES(
      "runtime.max_heap_bytes", "bytes", "Size up to which the Java heap may grow. Not in Consul."),
  RUNTIME_NUM_GOROUTINES("runtime.num_goroutines", "threads", "Platform threads of the agent."),
  RUNTIME_SYS_BYTES("runtime.sys_bytes", "bytes", "Current size of the Java heap."),
  RUNTIME_TOTAL_GC_PAUSE_NS(
      "runtime.total_gc_pause_ns", "ns", "Total GC pause time since the start."),
  RUNTIME_TOTAL_GC_RUNS(
      "runtime.total_gc_runs", "collections", "Garbage collections since the start."),
  SERVER_IS_LEADER("server.isLeader", "0 or 1", "1 if this server is the leader."),
  SERVER_SICK(
      "server.sick", "0 or 1", "1 if this server is degraded or has corrupt data. Not in Consul."),
  SESSION_TTL_ACTIVE(
      "session_ttl.active", "sessions", "Sessions whose TTL the leader monitors; 0 on followers."),
  SNAPSHOT_AGENT_FAILING(
      "snapshot_agent.failing",
      "0 or 1",
      "1 if this server's last scheduled snapshot failed; absent without a schedule. Not in"
          + " Consul."),
  STATE_BILLABLE_SERVICE_INSTANCES(
      "state.billable_service_instances",
      "instances",
      "Service instances without proxies, gateways and the service consul.",
      "datacenter"),
  STATE_CONFIG_ENTRIES(
      "state.config_entries",
      "entries",
      "Configuration entries of one kind.",
      "datacenter",
      "kind"),
  STATE_CONNECT_INSTANCES(
      "state.connect_instances",
      "instances",
      "Proxies, gateways or mesh-native instances of one kind.",
      "datacenter",
      "kind"),
  STATE_KV_ENTRIES("state.kv_entries", "keys", "Keys in the key-value store.", "datacenter"),
  STATE_NODES(
      "state.nodes",
      "nodes",
      "Nodes in the catalog, without the virtual node of agentless instances.",
      "datacenter"),
  STATE_SERVICE_INSTANCES(
      "state.service_instances",
      "instances",
      "Instances of all services in the catalog.",
      "datacenter"),
  STATE_SERVICES(
      "state.services", "services", "Distinct service names in the catalog.", "datacenter"),
  STATE_STORE_BYTES(
      "state.store_bytes",
      "bytes",
      "Size of all replicated data in this server's memory. Not in Consul."),
  STATE_STORE_CAPACITY_BYTES(
      "state.store_capacity_bytes",
      "bytes",
      "Size up to which state.store_bytes may grow, as last measured. Not in Consul."),
  VERSION(
      "version",
      "always 1",
      "Reports the version of Consul that the agent is compatible with, in its labels.",
      "version",
      "pre_release"),
  VIEWS_BYTES("views.bytes", "bytes", "Memory of the views of a client agent. Not in Consul."),
  VIEWS_COUNT("views.count", "views", "Materialized views on this agent. Not in Consul."),
  WATCH_FAILING(
      "watch.failing",
      "0 or 1",
      "1 while a shared watch cannot deliver. The label has the last error. Not in Consul.",
      "name",
      "error"),
  WATCH_LAG(
      "watch.lag",
      "seconds",
      "Age of the first row that a shared watch has not delivered. Not in Consul.",
      "name"),
  WATCH_SENDER(
      "watch.sender",
      "0 or 1",
      "1 on the agent that sends the alerts of a shared watch. Not in Consul.",
      "name");

  private final Definition definition;

  GaugeMetric(String name, String unit, String meaning, String... labels) {
    definition = new Definition(name, unit, meaning, List.of(labels));
  }

  @Override
  public Definition definition() {
    return definition;
  }
}
