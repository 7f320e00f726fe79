package org.consulkv.telemetry.metrics;

import java.util.List;

/// The metrics that count events. See [Metric].
@SuppressWarnings("ImmutableEnumChecker") // a definition is immutable
public enum CounterMetric implements Metric {
  ACL_BLOCKED_CHECK_DEREGISTRATION(
      "acl.blocked.check.deregistration",
      "changes",
      "Check deregistrations by this agent that ACLs blocked."),
  ACL_BLOCKED_CHECK_REGISTRATION(
      "acl.blocked.check.registration",
      "changes",
      "Check registrations by this agent that ACLs blocked."),
  ACL_BLOCKED_NODE_REGISTRATION(
      "acl.blocked.node.registration",
      "changes",
      "Node registrations by this agent that ACLs blocked."),
  ACL_BLOCKED_SERVICE_DEREGISTRATION(
      "acl.blocked.service.deregistration",
      "changes",
      "Service deregistrations by this agent that ACLs blocked."),
  ACL_BLOCKED_SERVICE_REGISTRATION(
      "acl.blocked.service.registration",
      "changes",
      "Service registrations by this agent that ACLs blocked."),
  ACL_TOKEN_CACHE_MISS(
      "acl.token.cache_miss",
      "tokens",
      "Tokens whose permissions this server computed because they were not cached."),
  ADMISSION_DROPPED(
      "admission.dropped",
      "requests",
      "Requests that did not start because their caller had gone.",
      "queue"),
  ADMISSION_REFUSED(
      "admission.refused",
      "requests",
      "Requests that were refused because the queue was overloaded, full or stalled.",
      "queue"),
  AGENT_TASK_FAILED(
      "agent.task.failed",
      "failures",
      "Failed runs of background tasks, such as watches and the leader's duties.",
      "task"),
  API_SLOW_REQUESTS(
      "api.slow_requests",
      "requests",
      "Requests that reached log_slow_request_threshold, whether they were logged or not."),
  AUDIT_DROPPED(
      "audit.dropped",
      "events",
      "Audit events that were lost because the queue was full or the file failed.",
      "sink"),
  CACHE_EVICT_EXPIRED(
      "cache.evict_expired", "responses", "Unused responses evicted from the agent cache."),
  CACHE_FETCH_ERROR(
      "cache.fetch_error", "fetches", "Failed attempts to fetch a response for the agent's cache."),
  CACHE_FETCH_SUCCESS("cache.fetch_success", "fetches", "Responses fetched for the agent's cache."),
  CATALOG_SERVICE_NOT_FOUND(
      "catalog.service.not-found",
      "requests",
      "Catalog requests for a service that had no instance.",
      "service"),
  CATALOG_SERVICE_QUERY(
      "catalog.service.query",
      "requests",
      "Catalog requests for the instances of a service.",
      "service"),
  CATALOG_SERVICE_QUERY_TAG(
      "catalog.service.query-tag",
      "requests",
      "Catalog requests for a service with one tag.",
      "service",
      "tag"),
  CATALOG_SERVICE_QUERY_TAGS(
      "catalog.service.query-tags",
      "requests",
      "Catalog requests for a service with several tags.",
      "service",
      "tags"),
  CLIENT_API_CATALOG_DATACENTERS(Answers.ALL, "datacenters", "datacenters"),
  CLIENT_API_CATALOG_DEREGISTER(Answers.ALL, "deregister", "deregister"),
  CLIENT_API_CATALOG_GATEWAY_SERVICES(Answers.ALL, "gateway_services", "gateway-services/"),
  CLIENT_API_CATALOG_NODE_SERVICE_LIST(Answers.ALL, "node_service_list", "node-services/"),
  CLIENT_API_CATALOG_NODE_SERVICES(Answers.ALL, "node_services", "node/"),
  CLIENT_API_CATALOG_NODES(Answers.ALL, "nodes", "nodes"),
  CLIENT_API_CATALOG_REGISTER(Answers.ALL, "register", "register"),
  CLIENT_API_CATALOG_SERVICE_NODES(Answers.ALL, "service_nodes", "service/"),
  CLIENT_API_CATALOG_SERVICES(Answers.ALL, "services", "services"),
  CLIENT_API_ERROR_CATALOG_SERVICE_NODES(
      "client.api.error.catalog_service_nodes",
      "requests",
      "Alias of client.rpc.error.catalog_service_nodes.",
      "node"),
  CLIENT_API_SUCCESS_CATALOG_DATACENTERS(Answers.OK, "datacenters", "datacenters"),
  CLIENT_API_SUCCESS_CATALOG_DEREGISTER(Answers.OK, "deregister", "deregister"),
  CLIENT_API_SUCCESS_CATALOG_GATEWAY_SERVICES(Answers.OK, "gateway_services", "gateway-services/"),
  CLIENT_API_SUCCESS_CATALOG_NODE_SERVICE_LIST(Answers.OK, "node_service_list", "node-services/"),
  CLIENT_API_SUCCESS_CATALOG_NODE_SERVICES(Answers.OK, "node_services", "node/"),
  CLIENT_API_SUCCESS_CATALOG_NODES(Answers.OK, "nodes", "nodes"),
  CLIENT_API_SUCCESS_CATALOG_REGISTER(Answers.OK, "register", "register"),
  CLIENT_API_SUCCESS_CATALOG_SERVICE_NODES(Answers.OK, "service_nodes", "service/"),
  CLIENT_API_SUCCESS_CATALOG_SERVICES(Answers.OK, "services", "services"),
  CLIENT_RPC(
      "client.rpc", "calls", "RPCs from this client agent to servers, including rejected ones."),
  CLIENT_RPC_ERROR_CATALOG_DATACENTERS(Answers.FAILED, "datacenters", "datacenters"),
  CLIENT_RPC_ERROR_CATALOG_DEREGISTER(Answers.FAILED, "deregister", "deregister"),
  CLIENT_RPC_ERROR_CATALOG_GATEWAY_SERVICES(
      Answers.FAILED, "gateway_services", "gateway-services/"),
  CLIENT_RPC_ERROR_CATALOG_NODE_SERVICE_LIST(Answers.FAILED, "node_service_list", "node-services/"),
  CLIENT_RPC_ERROR_CATALOG_NODE_SERVICES(Answers.FAILED, "node_services", "node/"),
  CLIENT_RPC_ERROR_CATALOG_NODES(Answers.FAILED, "nodes", "nodes"),
  CLIENT_RPC_ERROR_CATALOG_REGISTER(Answers.FAILED, "register", "register"),
  CLIENT_RPC_ERROR_CATALOG_SERVICE_NODES(Answers.FAILED, "service_nodes", "service/"),
  CLIENT_RPC_ERROR_CATALOG_SERVICES(Answers.FAILED, "services", "services"),
  CLIENT_RPC_EXCEEDED(
      "client.rpc.exceeded",
      "calls",
      "RPCs that this client agent rejected because of limits.rpc_rate."),
  CLIENT_RPC_FAILED("client.rpc.failed", "calls", "Failed RPCs from this client agent to servers."),
  DNS_STALE_QUERIES(
      "dns.stale_queries",
      "questions",
      "DNS answers of this server more than 5 s after its last contact with the leader."),
  LAST_KNOWN_ANSWERS(
      "last_known.answers",
      "answers",
      "Stale answers that this client agent served because no server was reachable. Not in"
          + " Consul."),
  KV_CHECKS_EXPIRED("kv.checks.expired", "checks", "Key TTL checks that expired. Not in Consul."),
  KV_CRITICAL_DELETED(
      "kv.critical_deleted",
      "keys",
      "Keys that the leader deleted after their DeleteAfter. Not in Consul."),
  LEAF_RENEWAL_FAILED(
      "leaf-certs.renewal.failed", "certificates", "Failed renewals of service certificates."),
  LEAF_RENEWAL_RATE_LIMITED(
      "leaf-certs.renewal.failed_rate_limited",
      "requests",
      "Certificate renewals that hit the servers' rate limit."),
  LEAF_RENEWAL_SUCCESS(
      "leaf-certs.renewal.success",
      "certificates",
      "Service certificates that this agent renewed."),
  MEMBERLIST_DEGRADED_PROBE(
      "memberlist.degraded.probe",
      "probes",
      "Probes with extended timeouts because memberlist.health.score was above 0.",
      "network"),
  MEMBERLIST_DEGRADED_TIMEOUT(
      "memberlist.degraded.timeout",
      "members",
      "Suspected members that were declared failed with few confirmations.",
      "network"),
  MEMBERLIST_MSG_ALIVE(
      "memberlist.msg.alive",
      "messages",
      "Gossip messages that report a member as alive.",
      "network"),
  MEMBERLIST_MSG_DEAD("memberlist.msg.dead", "members", "Members that failed or left.", "network"),
  MEMBERLIST_MSG_SUSPECT(
      "memberlist.msg.suspect",
      "members",
      "Members that became suspected of having failed.",
      "network"),
  MEMBERLIST_TCP_ACCEPT(
      "memberlist.tcp.accept", "messages", "Gossip messages received over TCP.", "network"),
  MEMBERLIST_TCP_CONNECT(
      "memberlist.tcp.connect", "exchanges", "Push/pull syncs that this agent started.", "network"),
  MEMBERLIST_TCP_SENT("memberlist.tcp.sent", "bytes", "Gossip sent over TCP.", "network"),
  MEMBERLIST_UDP_RECEIVED(
      "memberlist.udp.received", "bytes", "Gossip received over UDP.", "network"),
  MEMBERLIST_UDP_SENT("memberlist.udp.sent", "bytes", "Gossip sent over UDP.", "network"),
  OVERFLOW(
      "overflow",
      "mixed",
      "Counters that were created after the limit of 20,000 series was reached."),
  RAFT_APPLY("raft.apply", "commands", "Commands that this server proposed to the Raft log."),
  RAFT_REPLICATION_APPEND_ENTRIES_LOGS(
      "raft.replication.appendEntries.logs",
      "entries",
      "Log entries that the leader replicated to one follower.",
      "peer_id"),
  RAFT_RESTORE("raft.restore", "snapshots", "User snapshots that this server restored."),
  RAFT_STATE_CANDIDATE(
      "raft.state.candidate", "elections", "Elections in which this server requested votes."),
  RAFT_STATE_FOLLOWER(
      "raft.state.follower", "changes", "Times that this server started up or lost leadership."),
  RAFT_STATE_LEADER("raft.state.leader", "changes", "Times that this server became the leader."),
  RAFT_VERIFY_LEADER(
      "raft.verify_leader",
      "reads",
      "Reads that waited for other servers to confirm that they see the latest data."),
  RPC_ACCEPT_CONN("rpc.accept_conn", "connections", "Connections accepted on the server port."),
  RPC_CROSS_DC("rpc.cross-dc", "calls", "RPCs to other datacenters."),
  RPC_QUERY(
      "rpc.query", "reads", "Reads of the HTTP API that this server executed, blocking or not."),
  RPC_RATE_LIMIT_EXCEEDED(
      "rpc.rate_limit.exceeded",
      "requests",
      "Requests above the rates of limits.request_limits.",
      "limit_type",
      "op",
      "mode"),
  RPC_RATE_LIMIT_LOG_DROPPED(
      "rpc.rate_limit.log_dropped",
      "requests",
      "Requests above those rates that were not logged, to limit the log."),
  RPC_REQUEST("rpc.request", "calls", "RPCs received, excluding Raft messages."),
  RPC_REQUEST_ERROR("rpc.request_error", "calls", "Received RPCs that failed."),
  SERF_COORDINATE_REJECTED(
      "serf.coordinate.rejected",
      "coordinates",
      "Network coordinates of other members that were invalid.",
      "network"),
  SERF_EVENTS("serf.events", "events", "User events that this agent processed.", "network"),
  SERF_MEMBER_FAILED(
      "serf.member.failed", "members", "Members that were declared failed.", "network"),
  SERF_MEMBER_FLAP(
      "serf.member.flap",
      "members",
      "Members that were alive again within a minute of failing.",
      "network"),
  SERF_MEMBER_JOIN("serf.member.join", "members", "Members that joined.", "network"),
  SERF_MEMBER_LEFT("serf.member.left", "members", "Members that left gracefully.", "network"),
  SERF_MEMBER_UPDATE("serf.member.update", "members", "Members whose tags changed.", "network"),
  SERF_QUERIES(
      "serf.queries",
      "queries",
      "Gossip queries, such as keyring operations, that this agent processed.",
      "network"),
  VIEWS_RECEIVED(
      "views.received",
      "bytes",
      "Updates that a client agent has received for its views. Not in Consul."),
  VIEWS_RESETS(
      "views.resets",
      "views",
      "Views that were replaced after a restore, or by those of another cluster. Not in Consul.");

  private final Definition definition;

  CounterMetric(String name, String unit, String meaning, String... labels) {
    definition = new Definition(name, unit, meaning, List.of(labels));
  }

  /// Declares a counter of the answers of one endpoint of the catalog.
  ///
  /// @param endpoint the end of the metric's name
  /// @param path the end of the endpoint's path
  CounterMetric(Answers answers, String endpoint, String path) {
    this(answers.prefix + endpoint, "requests", answers.meaning.replace("*", path), "node");
  }

  /// The three counters that Consul has for each endpoint of the catalog.
  private enum Answers {
    ALL("client.api.catalog_", "Completed requests to /v1/catalog/*."),
    OK("client.api.success.catalog_", "Responses of /v1/catalog/* with status 200."),
    FAILED("client.rpc.error.catalog_", "Responses of /v1/catalog/* with status 500 or above.");

    final String prefix;
    final String meaning;

    Answers(String prefix, String meaning) {
      this.prefix = prefix;
      this.meaning = meaning;
    }
  }

  @Override
  public Definition definition() {
    return definition;
  }
}
