package org.consulkv.server.migration;

import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.FailoverTarget;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionId;

/// Converts keys, sessions, prepared queries and the configuration of autopilot.
final class StoreRecords {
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
    Session.Behavior behavior =
        switch (in.text("Behavior")) {
          case "delete" -> Session.Behavior.DELETE;
          case "release", "" -> Session.Behavior.RELEASE;
          default -> throw in.invalid("Behavior", "is neither release nor delete");
        };
    return new Session(
        new SessionId(in.uuid("ID")),
        in.text("Name"),
        in.requiredText("Node"),
        in.duration("LockDelay"),
        behavior,
        ttl,
        in.texts("Checks"),
        in.textsOrNull("NodeChecks"),
        in.has("ServiceChecks") ? in.objects("ServiceChecks", check -> check.text("ID")) : null,
        in.createIndex(),
        in.modifyIndex());
  }

  static RecordBuilder write(Session session) {
    List<String> serviceChecks = session.serviceChecks();
    return RecordBuilder.indexed(session.createIndex(), session.modifyIndex())
        .with("ID", session.id().text())
        .with("Name", session.name())
        .with("Node", session.node())
        .with("LockDelay", session.lockDelay())
        .with("Behavior", session.behavior().word())
        .with("TTL", session.ttl())
        .withTexts("Checks", session.checks())
        .with("NodeChecks", session.nodeChecks())
        .with(
            "ServiceChecks",
            serviceChecks == null
                ? null
                : serviceChecks.stream()
                    .map(id -> RecordBuilder.of("ID", id).with("Namespace", ""))
                    .toList());
  }

  static PreparedQuery query(RecordFields in) {
    RecordFields template = in.object("Template");
    return new PreparedQuery(
        new QueryId(in.uuid("ID")),
        in.text("Name"),
        in.text("Session"),
        in.text("Token"),
        search(in.object("Service")),
        in.object("DNS").text("TTL"),
        new PreparedQuery.Template(
            template.text("Type"), template.text("Regexp"), template.flag("RemoveEmptyTags")),
        in.createIndex(),
        in.modifyIndex());
  }

  private static ServiceQuery search(RecordFields in) {
    RecordFields failover = in.object("Failover");
    List<FailoverTarget> targets =
        failover.objects(
            "Targets",
            target -> new FailoverTarget(target.text("Peer"), target.text("Datacenter")));
    return new ServiceQuery(
        in.text("Service"),
        new PreparedQuery.Failover(
            failover.int32("NearestN"),
            failover.textsOrNull("Datacenters"),
            failover.has("Targets") ? targets : null),
        in.flag("OnlyPassing"),
        in.textsOrNull("IgnoreCheckIDs"),
        in.text("Near"),
        in.textsOrNull("Tags"),
        in.mapOrNull("NodeMeta", RecordFields::text),
        in.mapOrNull("ServiceMeta", RecordFields::text),
        in.flag("Connect"));
  }

  static RecordBuilder write(PreparedQuery query) {
    PreparedQuery.Template template = query.template();
    return RecordBuilder.indexed(query.createIndex(), query.modifyIndex())
        .with("ID", query.id().text())
        .with("Name", query.name())
        .with("Session", query.session())
        .with("Token", query.token())
        .with("Service", write(query.service()))
        .with("DNS", RecordBuilder.of("TTL", query.dnsTtl()))
        .with(
            "Template",
            RecordBuilder.of("Type", template.type())
                .with("Regexp", template.regexp())
                .with("RemoveEmptyTags", template.removeEmptyTags()));
  }

  private static RecordBuilder write(ServiceQuery search) {
    return RecordBuilder.of("Service", search.service())
        .with(
            "Failover",
            RecordBuilder.of("NearestN", search.failover().nearestN())
                .with("Datacenters", search.failover().datacenters()))
        .with("OnlyPassing", search.onlyPassing())
        .with("IgnoreCheckIDs", search.ignoreCheckIds())
        .with("Near", search.near())
        .with("Tags", search.tags())
        .with("NodeMeta", search.nodeMeta())
        .with("ServiceMeta", search.serviceMeta())
        .with("Connect", search.connect());
  }

  static AutopilotConfig autopilot(RecordFields in) {
    return new AutopilotConfig(
        in.flag("CleanupDeadServers"),
        in.duration("LastContactThreshold"),
        in.number("MaxTrailingLogs"),
        in.number("MinQuorum"),
        in.duration("ServerStabilizationTime"),
        in.text("RedundancyZoneTag"),
        in.flag("DisableUpgradeMigration"),
        in.text("UpgradeVersionTag"),
        in.createIndex(),
        in.modifyIndex());
  }

  static RecordBuilder write(AutopilotConfig config) {
    return RecordBuilder.indexed(config.createIndex(), config.modifyIndex())
        .with("CleanupDeadServers", config.cleanupDeadServers())
        .with("LastContactThreshold", config.lastContactThreshold())
        .with("MaxTrailingLogs", new RecordBuilder.Unsigned(config.maxTrailingLogs()))
        .with("MinQuorum", new RecordBuilder.Unsigned(config.minQuorum()))
        .with("ServerStabilizationTime", config.serverStabilizationTime())
        .with("RedundancyZoneTag", config.redundancyZoneTag())
        .with("DisableUpgradeMigration", config.disableUpgradeMigration())
        .with("UpgradeVersionTag", config.upgradeVersionTag());
  }
}
