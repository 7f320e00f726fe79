package org.consulkv.telemetry.metrics;

import java.util.List;

/// The metrics that summarize durations or sizes. See [Metric].
@SuppressWarnings("ImmutableEnumChecker") // a definition is immutable
public enum SampleMetric implements Metric {
  ACL_AUTHMETHOD_DELETE(
      "acl.authmethod.delete", "ms", "Duration of successful auth method deletes."),
  ACL_AUTHMETHOD_UPSERT(
      "acl.authmethod.upsert", "ms", "Duration of successful auth method writes."),
  ACL_BINDINGRULE_DELETE(
      "acl.bindingrule.delete", "ms", "Duration of successful binding rule deletes."),
  ACL_BINDINGRULE_UPSERT(
      "acl.bindingrule.upsert", "ms", "Duration of successful binding rule writes."),
  ACL_LOGIN("acl.login", "ms", "Duration of successful logins."),
  ACL_LOGOUT("acl.logout", "ms", "Duration of successful logouts."),
  ACL_POLICY_DELETE("acl.policy.delete", "ms", "Duration of successful policy deletes."),
  ACL_POLICY_UPSERT("acl.policy.upsert", "ms", "Duration of successful policy writes."),
  ACL_RESOLVE_TOKEN(
      "acl.ResolveToken", "ms", "Time to compute the permissions of a token that is not cached."),
  ACL_ROLE_DELETE("acl.role.delete", "ms", "Duration of successful role deletes."),
  ACL_ROLE_UPSERT("acl.role.upsert", "ms", "Duration of successful role writes."),
  ACL_TOKEN_DELETE("acl.token.delete", "ms", "Duration of successful token deletes."),
  ACL_TOKEN_UPSERT("acl.token.upsert", "ms", "Duration of successful token writes."),
  API_HTTP(
      "api.http",
      "ms",
      "Duration of HTTP requests, including the wait of blocking queries.",
      "method",
      "path"),
  CATALOG_DEREGISTER("catalog.deregister", "ms", "Latency of catalog deregistrations."),
  CATALOG_REGISTER("catalog.register", "ms", "Latency of catalog registrations."),
  DNS_DOMAIN_QUERY("dns.domain_query", "ms", "Time to answer a DNS query other than PTR.", "node"),
  DNS_PTR_QUERY("dns.ptr_query", "ms", "Time to answer a PTR query.", "node"),
  FSM_AUTOPILOT("fsm.autopilot", "ms", "Time to apply a change of autopilot's configuration."),
  FSM_COORDINATE_BATCH_UPDATE(
      "fsm.coordinate.batch-update", "ms", "Time to apply a batch of network coordinates."),
  FSM_DEREGISTER("fsm.deregister", "ms", "Time to apply a catalog deregistration."),
  FSM_KVS(
      "fsm.kvs",
      "ms",
      "Time to apply a set, cas, delete, delete-cas, delete-tree, lock or unlock of keys.",
      "op"),
  FSM_PERSIST("fsm.persist", "ms", "Alias of raft.snapshot.persist."),
  FSM_PREPARED_QUERY(
      "fsm.prepared-query", "ms", "Time to apply an update or delete of a prepared query.", "op"),
  FSM_REGISTER("fsm.register", "ms", "Time to apply a catalog registration."),
  FSM_SESSION("fsm.session", "ms", "Time to apply a create or destroy of a session.", "op"),
  FSM_TOMBSTONE("fsm.tombstone", "ms", "Time to apply a tombstone removal.", "op"),
  FSM_TXN("fsm.txn", "ms", "Time to apply a transaction."),
  KVS_APPLY("kvs.apply", "ms", "Latency of key writes."),
  LEADER_REAP_TOMBSTONES("leader.reapTombstones", "ms", "Latency of tombstone removal."),
  LEADER_RECONCILE("leader.reconcile", "ms", "Time to reconcile the catalog with all members."),
  LEADER_RECONCILE_MEMBER("leader.reconcileMember", "ms", "Time to reconcile one member."),
  MEMBERLIST_GOSSIP(
      "memberlist.gossip",
      "ms",
      "Duration of a gossip round. Rounds run only while updates are queued.",
      "network"),
  MEMBERLIST_PROBE_NODE(
      "memberlist.probeNode",
      "ms",
      "Time from probing a member until it responds or is suspected.",
      "network"),
  MEMBERLIST_PUSH_PULL_NODE(
      "memberlist.pushPullNode",
      "ms",
      "Duration of a push/pull sync that this agent started.",
      "network"),
  MEMBERLIST_QUEUE_BROADCASTS(
      "memberlist.queue.broadcasts",
      "messages",
      "Updates about members that wait to be gossiped.",
      "network"),
  MEMBERLIST_SIZE_LOCAL(
      "memberlist.size.local",
      "bytes",
      "Size of the member list that this agent sends by TCP.",
      "network"),
  MEMBERLIST_SIZE_REMOTE(
      "memberlist.size.remote",
      "bytes",
      "Size of each member list that this agent receives by TCP.",
      "network"),
  OVERFLOW(
      "overflow",
      "mixed",
      "Samples that were created after the limit of 20,000 series was reached."),
  PREPARED_QUERY_APPLY("prepared-query.apply", "ms", "Latency of prepared query writes."),
  PREPARED_QUERY_EXECUTE(
      "prepared-query.execute", "ms", "Duration of HTTP requests that execute a prepared query."),
  PREPARED_QUERY_EXPLAIN(
      "prepared-query.explain", "ms", "Duration of HTTP requests that explain a prepared query."),
  RAFT_COMMIT_TIME(
      "raft.commitTime", "ms", "Latency of any command, from its proposal to its result."),
  RAFT_FSM_APPLY("raft.fsm.apply", "ms", "Time to apply all commands of one log entry."),
  RAFT_FSM_RESTORE("raft.fsm.restore", "ms", "Time to load the state from a Raft snapshot."),
  RAFT_FSM_SNAPSHOT("raft.fsm.snapshot", "ms", "Time to capture the state for a Raft snapshot."),
  RAFT_LEADER_LAST_CONTACT(
      "raft.leader.lastContact",
      "ms",
      "Time since each follower's last contact, measured by the leader every 2 s."),
  RAFT_REPLICATION_APPEND_ENTRIES(
      "raft.replication.appendEntries",
      "ms",
      "Round-trip time of AppendEntries RPCs to all followers."),
  RAFT_REPLICATION_APPEND_ENTRIES_RPC(
      "raft.replication.appendEntries.rpc",
      "ms",
      "Round-trip time of AppendEntries RPCs to one follower.",
      "peer_id"),
  RAFT_REPLICATION_HEARTBEAT(
      "raft.replication.heartbeat",
      "ms",
      "Round-trip time of heartbeats to one follower.",
      "peer_id"),
  RAFT_RPC_APPEND_ENTRIES("raft.rpc.appendEntries", "ms", "Time to process an AppendEntries RPC."),
  RAFT_RPC_INSTALL_SNAPSHOT(
      "raft.rpc.installSnapshot", "ms", "Time to process an InstallSnapshot RPC."),
  RAFT_RPC_PROCESS_HEART_BEAT(
      "raft.rpc.processHeartBeat", "ms", "Time to process a heartbeat from the leader."),
  RAFT_RPC_REQUEST_VOTE("raft.rpc.requestVote", "ms", "Time to process a RequestVote RPC."),
  RAFT_SNAPSHOT_PERSIST(
      "raft.snapshot.persist", "ms", "Time to write the captured state to a Raft snapshot."),
  RAFT_SNAPSHOT_TAKE_SNAPSHOT(
      "raft.snapshot.takeSnapshot", "ms", "Total time to save a Raft snapshot."),
  RPC_CONSISTENT_READ(
      "rpc.consistentRead",
      "ms",
      "Time that a read waited for other servers to confirm that it sees the latest data."),
  RAFT_THREAD_FSM_SATURATION(
      "raft.thread.fsm.saturation",
      "0 to 1",
      "Share of the time in which commands were being applied, for periods of a second or more."),
  RUNTIME_GC_PAUSE_NS(
      "runtime.gc_pause_ns",
      "ns",
      "Pause of each garbage collection, as the mean over five seconds."),
  RUNTIME_PAUSE(
      "runtime.pause",
      "ms",
      "Pauses of the process of 20 ms or more, whatever their cause. Not in embedded agents."),
  SERF_COORDINATE_ADJUSTMENT_MS(
      "serf.coordinate.adjustment-ms",
      "ms",
      "Distance by which an update moved this agent's network coordinate.",
      "network"),
  SERF_MSGS_RECEIVED(
      "serf.msgs.received",
      "bytes",
      "Size of each received event, query, or join or leave intent.",
      "network"),
  SERF_MSGS_SENT(
      "serf.msgs.sent",
      "bytes",
      "Size of each sent event, query, or join or leave intent.",
      "network"),
  SERF_QUEUE_EVENT(
      "serf.queue.Event", "messages", "User events that wait to be gossiped.", "network"),
  SERF_QUEUE_INTENT(
      "serf.queue.Intent",
      "messages",
      "Join and leave intents that wait to be gossiped.",
      "network"),
  SERF_QUEUE_QUERY("serf.queue.Query", "messages", "Queries that wait to be gossiped.", "network"),
  SESSION_APPLY("session.apply", "ms", "Latency of creating or destroying a session."),
  SESSION_RENEW("session.renew", "ms", "Duration of HTTP requests that renew a session."),
  SESSION_TTL_INVALIDATE(
      "session_ttl.invalidate", "ms", "Time to invalidate a session whose TTL expired."),
  TXN_APPLY("txn.apply", "ms", "Latency of transactions."),
  TXN_READ("txn.read", "ms", "Time to execute a read-only transaction.");

  private final Definition definition;

  SampleMetric(String name, String unit, String meaning, String... labels) {
    definition = new Definition(name, unit, meaning, List.of(labels));
  }

  @Override
  public Definition definition() {
    return definition;
  }
}
