package org.consulkv.interop.snapshot;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.mesh.ca.PortableAuthority;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Index;
import org.consulkv.state.Snapshot;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Token;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Dismissal;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.autopilot.AutopilotTable;
import org.consulkv.state.ca.CaTable;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.history.Gap;
import org.consulkv.state.history.HistoryTables;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExpiryTables;
import org.consulkv.state.kv.FenceOffset;
import org.consulkv.state.kv.FenceTable;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.kv.ReapedFolders;
import org.consulkv.state.kv.RevokedLock;
import org.consulkv.state.kv.RolloutSecret;
import org.consulkv.state.kv.SyncTable;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.radix.TreeScan;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.UploadTable;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.Tables;

/// Writes a state as the `state.bin` of Consul 1.10, with the records in Consul's order.
///
/// Threading: confined to one thread.
public final class ConsulExport {
  private static final String UNSUPPORTED = "Consul 1.10 does not support them";

  /// Tables beside [IndexNames#TABLES] that are written, or that hold no data of users.
  private static final Set<Table<?>> OTHER_TABLES =
      Set.of(
          ActivityStatus.TABLE,
          AutopilotTable.TABLE,
          AclTables.BOOTSTRAP,
          CatalogTables.SERVICE_CHANGES,
          CheckHistory.TABLE,
          AgentlessNode.TABLE,
          CheckDependent.TABLE,
          Claim.TABLE,
          Dismissal.TABLE,
          FenceOffset.TABLE,
          RolloutSecret.TABLE,
          RevokedLock.TABLE,
          KvTable.REAPED,
          ReapedFolders.TABLE,
          SyncTable.TABLE,
          UploadTable.TABLE,
          CopyGuard.TABLE,
          ServiceCaTable.TABLE,
          BindingTables.STATUSES,
          BindingTables.OUTPUTS,
          ExpiryTables.CLOCK,
          Gap.TABLE,
          HistoryTables.STATUS);

  /// The minor releases of Consul that introduced kinds of configuration entries. An earlier server
  /// crashes when it restores such an entry, and does not start again.
  private static final Map<String, Integer> KIND_SINCE =
      Map.of(
          ConfigEntry.INGRESS_GATEWAY,
          8,
          ConfigEntry.TERMINATING_GATEWAY,
          8,
          ConfigEntry.SERVICE_INTENTIONS,
          9,
          "mesh",
          10);

  /// The servers that will restore the file.
  ///
  /// @param minor their release is 1.`minor`; all from 1.10 on get the same file
  /// @param detached whether they join the pool only after the restore. Their leader would remove
  ///   each node that has the check `serfHealth` and is not a member, so the file omits that check
  ///   where it passes. The leader adds it again after the join.
  public record Target(int minor, boolean detached) {
    public static final Target DEFAULT = new Target(10, false);
    private static final int OLDEST = 7;

    private boolean knows(String kind) {
      return minor >= KIND_SINCE.getOrDefault(kind, OLDEST);
    }

    /// @throws ApiException if these servers cannot hold the configuration entries, or would lose a
    ///   setting that may restrict access
    public void requireSupport(Snapshot state) {
      if (minor < OLDEST) {
        throw new ApiException(ErrorKind.CONFLICT, "releases of Consul before 1.7 are unsupported");
      }
      for (ConfigEntry entry : ConfigQueries.all(state, WatchSet.NONE).value()) {
        if (!knows(entry.kind()) && !ConfigRecords.hasOnlyPlainIntentions(entry)) {
          throw new ApiException(
              ErrorKind.CONFLICT,
              "Consul 1."
                  + minor
                  + " cannot hold the configuration entry "
                  + entry.kind()
                  + "/"
                  + entry.name()
                  + "; delete it first");
        }
      }
      var report = new ConversionReport();
      new ExportLosses(state, minor, report).addAll();
      if (!report.lostProtections().isEmpty()) {
        throw new ApiException(
            ErrorKind.CONFLICT,
            "the snapshot could widen access; remove these settings, or save for a later release,"
                + " as with the format consul-1.21: "
                + String.join("; ", report.lostProtections()));
      }
    }

    /// Reports what the file omits, and what these servers ignore in it.
    public ConversionReport omissions(Snapshot state, KeyEncryption encryption) {
      ConversionReport report = ConsulExport.omissions(state, encryption);
      new AgentlessOmission(state, true).addTo(report);
      new ExportLosses(state, minor, report).addAll();
      return report;
    }
  }

  private final Snapshot state;
  private final KeyEncryption encryption;
  private final AgentlessOmission agentless;
  private final OutputStream out;

  private ConsulExport(
      Snapshot state, KeyEncryption encryption, AgentlessOmission agentless, OutputStream out) {
    this.agentless = agentless;
    this.state = state;
    this.encryption = encryption;
    this.out = out;
  }

  /// Writes the same bytes for the same state, and leaves the stream open.
  ///
  /// @param encryption decrypts the key of the certificate authority, which Consul needs in plain
  ///   text
  /// @param servers must [support][Target#requireSupport] the state
  public static void write(
      Snapshot state, KeyEncryption encryption, Target servers, OutputStream target)
      throws IOException {
    var out = new BufferedOutputStream(target, 1 << 16);
    new ConsulExport(state, encryption, new AgentlessOmission(state, true), out).writeAll(servers);
    out.flush();
  }

  /// Writes records that no server will restore, so they include the virtual node.
  static void writeForReading(Snapshot state, OutputStream target) throws IOException {
    var out = new BufferedOutputStream(target, 1 << 16);
    new ConsulExport(state, KeyEncryption.NONE, new AgentlessOmission(state, false), out)
        .writeAll(Target.DEFAULT);
    out.flush();
  }

  /// Reports what the format cannot express. That includes any table that this class does not know.
  public static ConversionReport omissions(Snapshot state, KeyEncryption encryption) {
    var report = new ConversionReport();
    if (authority(state).filter(ca -> PortableAuthority.of(ca, encryption).isEmpty()).isPresent()) {
      report.omit(
          AuthorityRecords.SUBJECT,
          "its key is encrypted with a key of connect.ca_encryption_keys that is missing here");
    }
    for (Table<?> table : Tables.SCHEMA.tables()) {
      long rows =
          IndexNames.TABLES.contains(table) || OTHER_TABLES.contains(table)
              ? 0
              : state.rows(table).count();
      if (rows > 0 && table == CaTable.TABLE) {
        report.omit(
            "roots of auto_encrypt for agents of consul-kv",
            "Consul signs agent certificates with the service CA",
            rows);
      } else if (rows > 0 && table == ExpiryTables.DEADLINES) {
        report.omit("TTLs of keys", "the keys are saved, but never expire in Consul", rows);
      } else if (rows > 0 && table == HistoryTables.CHANGES) {
        report.omit("earlier versions of keys", UNSUPPORTED, rows);
      } else if (rows > 0 && table == Activity.TABLE) {
        report.omit("entries of the activity log", UNSUPPORTED, rows);
      } else if (rows > 0 && table == BindingTables.BINDINGS) {
        report.omit("checks of keys", "the keys are saved, also those that are not passing", rows);
      } else if (rows > 0 && table == AgentlessCheck.TABLE) {
        report.omit("definitions of agentless checks", UNSUPPORTED, rows);
      } else if (rows > 0 && table == FenceTable.TABLE) {
        report.omit("fencing numbers", "the locks are saved without them", rows);
      } else if (rows > 0 && table == AclTables.TOKEN_LIMITS) {
        report.omit("rate limits of tokens", "the tokens are saved without them", rows);
      } else if (rows > 0) {
        report.omit("rows of " + table.name(), UNSUPPORTED, rows);
      }
    }
    count(
        report,
        "templated policies of tokens",
        state.rows(AclTables.TOKENS),
        token -> !token.grants().templates().isEmpty());
    count(
        report,
        "templated policies of roles",
        state.rows(AclTables.ROLES),
        role -> !role.grants().templates().isEmpty());
    count(
        report,
        "binding rules for policies",
        state.rows(AclTables.BINDING_RULES),
        rule -> !ExportLosses.BIND_TYPES.contains(rule.bindType()));
    count(
        report,
        "logins with auth methods of type oidc",
        state.rows(AclTables.AUTH_METHODS),
        method -> method.type().equals("oidc"));
    count(
        report,
        "failover targets of prepared queries",
        state.rows(QueryTable.TABLE),
        query ->
            !Objects.requireNonNullElse(query.service().failover().targets(), List.of()).isEmpty());
    return report;
  }

  private static Optional<ServiceCa> authority(Snapshot state) {
    return ServiceCaTable.get(state, WatchSet.NONE).value();
  }

  private static <T> void count(
      ConversionReport report, String what, TreeScan<T> rows, Predicate<T> unsupported) {
    long count = 0;
    for (T row = rows.next(); row != null; row = rows.next()) {
      count += unsupported.test(row) ? 1 : 0;
    }
    if (count > 0) {
      report.omit(what, UNSUPPORTED, count);
    }
  }

  private void writeAll(Target servers) throws IOException {
    Map<String, Long> indexes = indexes();
    Optional<ServiceCa> ca = authority(state);
    Optional<PortableAuthority> portable = ca.flatMap(it -> PortableAuthority.of(it, encryption));
    portable.ifPresent(_ -> indexes.putAll(AuthorityRecords.indexes(ca.orElseThrow())));
    long lastIndex = indexes.values().stream().reduce(1L, Math::max);
    RecordBuilder.encode(RecordBuilder.of("LastIndex", lastIndex)).writeTo(out);
    for (Node node : state.rows(CatalogTables.NODES).toList()) {
      if (agentless.omitsNode(node.name())) {
        continue;
      }
      Bytes name = Index.nameKey(node.name());
      record(RecordType.REGISTER, CatalogRecords.write(node));
      each(
          RecordType.REGISTER,
          state.prefix(CatalogTables.SERVICE_ID, name, WatchSet.NONE),
          service -> CatalogRecords.write(node).with("Service", CatalogRecords.write(service)));
      for (Check check : state.prefix(CatalogTables.CHECK_ID, name, WatchSet.NONE).toList()) {
        boolean alive =
            check.id().equals(Check.SERF_HEALTH) && check.status().equals(Check.PASSING);
        if (!servers.detached() || !alive) {
          record(
              RecordType.REGISTER,
              CatalogRecords.write(node)
                  .with("Check", CatalogRecords.write(check).with("Node", node.name())));
        }
      }
    }
    each(
        RecordType.COORDINATES,
        state.rows(CoordinateTable.TABLE),
        row -> List.of(CatalogRecords.write(row)));
    eachPresent(
        RecordType.SESSION,
        state.rows(SessionTable.TABLE),
        session ->
            agentless.omitsNode(session.node())
                ? Optional.empty()
                : Optional.of(StoreRecords.write(session)));
    writeAccessControl();
    eachPresent(
        RecordType.KEY,
        state.rows(KvTable.TABLE),
        key -> agentless.remainderOf(key).map(StoreRecords::write));
    List<KvTable.Tombstone> tombstones = new ArrayList<>(state.rows(KvTable.TOMBSTONES).toList());
    tombstones.addAll(agentless.tombstones());
    for (KvTable.Tombstone deleted : tombstones) {
      // The index of the table covers the deletion of all keys.
      if (!deleted.start().encoded().isEmpty()) {
        record(
            RecordType.TOMBSTONE,
            StoreRecords.write(
                new KvEntry(deleted.start(), Bytes.EMPTY, 0, 0, null, 0, deleted.index())));
      }
    }
    eachPresent(
        RecordType.QUERY,
        state.rows(QueryTable.TABLE),
        query ->
            agentless.omits(query) ? Optional.empty() : Optional.of(StoreRecords.write(query)));
    each(RecordType.AUTOPILOT, state.rows(AutopilotTable.TABLE), StoreRecords::write);
    if (portable.isPresent()) {
      for (var entry : AuthorityRecords.write(ca.orElseThrow(), portable.get())) {
        record(entry.getKey(), entry.getValue());
      }
      // Each serial number took an entry of the log, so this is above those of an earlier Consul.
      indexes.put(AuthorityRecords.SERIAL_INDEX, state.index());
    }
    boolean intentionEntries = false;
    for (ConfigEntry entry : ConfigQueries.all(state, WatchSet.NONE).value()) {
      if (servers.knows(entry.kind())) {
        record(RecordType.CONFIG_ENTRY, ConfigRecords.write(entry));
        intentionEntries |= entry.kind().equals(ConfigEntry.SERVICE_INTENTIONS);
      } else {
        for (Object intention : ConfigRecords.writeIntentions(entry)) {
          record(RecordType.INTENTION, intention);
        }
      }
    }
    // Marks intentions as configuration entries. Releases before 1.9 refuse the record.
    if (intentionEntries) {
      record(
          RecordType.METADATA,
          RecordBuilder.indexed(lastIndex, lastIndex)
              .with("Key", "intention-format")
              .with("Value", "config-entry"));
    }
    for (Map.Entry<String, Long> index : indexes.entrySet()) {
      record(
          RecordType.INDEX,
          RecordBuilder.of("Key", index.getKey()).with("Value", index.getValue()));
    }
  }

  private void writeAccessControl() throws IOException {
    for (Token token :
        state.rows(AclTables.TOKENS).toList().stream()
            .sorted(Comparator.comparing(Token::secret))
            .toList()) {
      record(RecordType.TOKEN, AclRecords.write(token, state));
    }
    each(RecordType.POLICY, state.rows(AclTables.POLICIES), AclRecords::write);
    each(RecordType.ROLE, state.rows(AclTables.ROLES), role -> AclRecords.write(role, state));
    for (BindingRule rule : state.rows(AclTables.BINDING_RULES).toList()) {
      if (ExportLosses.BIND_TYPES.contains(rule.bindType())) {
        record(RecordType.BINDING_RULE, AclRecords.write(rule));
      }
    }
    each(RecordType.AUTH_METHOD, state.rows(AclTables.AUTH_METHODS), AclRecords::write);
  }

  private Map<String, Long> indexes() {
    Map<String, Long> indexes = new TreeMap<>();
    IndexNames.TABLES.forEach(table -> indexes.put(table.name(), state.lastIndex(table)));
    state
        .rows(CatalogTables.SERVICE_CHANGES)
        .forEach(change -> indexes.put(IndexNames.service(change.service()), change.index()));
    state
        .rows(CatalogTables.SERVICES)
        .forEach(service ->
            indexes.put(
                "service_kind." + (service.kind().isEmpty() ? "typical" : service.kind()),
                state.lastIndex(CatalogTables.SERVICES)));
    AclQueries.resetIndex(state).ifPresent(index -> indexes.put(IndexNames.BOOTSTRAP, index));
    agentless.advance(indexes);
    indexes.values().removeIf(index -> index == 0);
    return indexes;
  }

  private <T> void each(RecordType type, TreeScan<T> rows, Function<T, Object> convert)
      throws IOException {
    eachPresent(type, rows, row -> Optional.of(convert.apply(row)));
  }

  private <T> void eachPresent(
      RecordType type, TreeScan<T> rows, Function<T, Optional<Object>> convert) throws IOException {
    for (T row = rows.next(); row != null; row = rows.next()) {
      Optional<Object> converted = convert.apply(row);
      if (converted.isPresent()) {
        record(type, converted.get());
      }
    }
  }

  private void record(RecordType type, Object value) throws IOException {
    out.write(type.number);
    RecordBuilder.encode(value).writeTo(out);
  }
}
