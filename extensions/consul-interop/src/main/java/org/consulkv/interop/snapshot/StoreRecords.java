package org.consulkv.interop.snapshot;

import static org.consulkv.server.format.json.JsonTypes.DURATION;

import org.consulkv.base.text.GoDuration;
import org.consulkv.server.cluster.autopilot.AutopilotJson;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;

/// Converts keys, sessions, prepared queries and the configuration of autopilot.
final class StoreRecords {
  /// Consul 1.10 has no failover targets.
  private static final JsonMapping<PreparedQuery> EXPORTED_QUERY =
      QueryJson.QUERY.change(
          "Service", QueryJson.SERVICE.change("Failover", QueryJson.FAILOVER.without("Targets")));

  /// Consul accepts negative durations.
  private static final JsonMapping<AutopilotConfig> AUTOPILOT =
      AutopilotJson.CONFIG
          .change("LastContactThreshold", DURATION)
          .change("ServerStabilizationTime", DURATION);

  private StoreRecords() {}

  static KvEntry key(RecordFields in) {
    return new KvEntry(
        new Key(in.bytes("Key")),
        in.bytes("Value"),
        in.number("Flags"),
        in.number("LockIndex"),
        in.bytes("Session").isEmpty() ? null : new SessionId(in.uuid("Session")),
        in.createIndex(),
        in.modifyIndex());
  }

  static RecordBuilder write(KvEntry entry) {
    return RecordBuilder.indexed(entry.createIndex(), entry.modifyIndex())
        .with("Key", entry.key().encoded())
        .with("Value", entry.value().isEmpty() ? null : entry.value())
        .with("Flags", new RecordBuilder.Unsigned(entry.flags()))
        .with("LockIndex", entry.lockIndex())
        .with("Session", entry.session().map(SessionId::text).orElse(""));
  }

  static Session session(RecordFields in) {
    String ttl = in.text("TTL");
    if (!ttl.isEmpty()) {
      var _ = GoDuration.parse(ttl);
    }
    var _ = in.uuid("ID");
    return MappedRecords.read(SessionJson.OF_CONSUL, in, "Node");
  }

  static RecordBuilder write(Session session) {
    return MappedRecords.write(SessionJson.OF_CONSUL, session);
  }

  static PreparedQuery query(RecordFields in) {
    var _ = in.uuid("ID");
    return MappedRecords.read(QueryJson.QUERY, in);
  }

  static RecordBuilder write(PreparedQuery query) {
    return MappedRecords.write(EXPORTED_QUERY, query);
  }

  static AutopilotConfig autopilot(RecordFields in) {
    return MappedRecords.read(AUTOPILOT, in);
  }

  static RecordBuilder write(AutopilotConfig config) {
    return MappedRecords.write(AUTOPILOT, config);
  }
}
