package org.consulkv.interop.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateVersion;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.autopilot.AutopilotTable;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every component of every stored record survives Consul's snapshots, except those listed here.
class ConsulRecordsTest {
  /// @param omitted prefixes of the paths of the components that do not survive
  record Format<R>(
      Table<R> table,
      Class<R> type,
      Function<R, RecordBuilder> write,
      Function<RecordFields, R> read,
      List<String> omitted) {
    Format(
        Table<R> table,
        Class<R> type,
        Function<R, RecordBuilder> write,
        Function<RecordFields, R> read,
        String... omitted) {
      this(table, type, write, read, List.of(omitted));
    }

    @Override
    public String toString() {
      return table.name();
    }
  }

  /// The omissions are fields that Consul 1.10 lacks, unless a comment gives another reason.
  static List<Format<?>> formats() throws IOException {
    Snapshot links = linkedEntries();
    return List.of(
        new Format<>(CatalogTables.NODES, Node.class, CatalogRecords::write, CatalogRecords::node),
        // The node is in the enclosing record.
        new Format<>(
            CatalogTables.SERVICES,
            Service.class,
            CatalogRecords::write,
            in -> CatalogRecords.service("", in),
            "node"),
        new Format<>(
            CatalogTables.CHECKS, Check.class, CatalogRecords::write, CatalogRecords::check),
        // Consul has one index for all coordinates.
        new Format<>(
            CoordinateTable.TABLE,
            NodeCoordinate.class,
            CatalogRecords::write,
            in -> CatalogRecords.coordinate(in, 0),
            "modifyIndex"),
        new Format<>(KvTable.TABLE, KvEntry.class, StoreRecords::write, StoreRecords::key),
        new Format<>(
            SessionTable.TABLE,
            Session.class,
            StoreRecords::write,
            StoreRecords::session,
            "owner",
            "stopTime"),
        new Format<>(
            QueryTable.TABLE,
            PreparedQuery.class,
            StoreRecords::write,
            StoreRecords::query,
            "service.failover.targets"),
        new Format<>(
            AutopilotTable.TABLE,
            AutopilotConfig.class,
            StoreRecords::write,
            StoreRecords::autopilot),
        new Format<>(
            AclTables.TOKENS,
            Token.class,
            token -> AclRecords.write(token, links),
            AclRecords::token,
            "grants.templates",
            "accessIndex"),
        new Format<>(
            AclTables.POLICIES, Policy.class, AclRecords::write, AclRecords::policy, "accessIndex"),
        new Format<>(
            AclTables.ROLES,
            Role.class,
            role -> AclRecords.write(role, links),
            AclRecords::role,
            "grants.templates",
            "accessIndex"),
        new Format<>(
            AclTables.AUTH_METHODS, AuthMethod.class, AclRecords::write, AclRecords::authMethod),
        new Format<>(
            AclTables.BINDING_RULES,
            BindingRule.class,
            AclRecords::write,
            AclRecords::bindingRule,
            "bindVariable"));
  }

  @ParameterizedTest
  @MethodSource("formats")
  <R> void keepsEveryComponent(Format<R> format) throws Exception {
    List<String> unread = new ArrayList<>();
    Set<String> lost =
        RecordVariants.lost(
            format.type(),
            row -> {
              Bytes encoded = RecordBuilder.encode(format.write().apply(row));
              var in = RecordFields.of(new MsgReader(encoded, RecordReader.MAX_DEPTH).value());
              R read = format.read().apply(in);
              in.forEachUnread(unread::add);
              return read;
            });

    assertThat(
            lost.stream()
                .map(path ->
                    format.omitted().stream().filter(path::startsWith).findFirst().orElse(path))
                .distinct())
        .containsExactlyInAnyOrderElementsOf(format.omitted());
    assertThat(unread).isEmpty();
  }

  /// [ConsulExport#omissions] reports the rows of all other tables, or they hold no data of users.
  @Test
  void coversEveryExportedTable() throws IOException {
    List<Table<?>> tables = new ArrayList<>(IndexNames.TABLES);
    formats().forEach(format -> tables.remove(format.table()));

    // Tombstones are written as keys, and configuration entries are documents without components.
    assertThat(tables).containsExactlyInAnyOrder(KvTable.TOMBSTONES, ConfigTable.TABLE);
  }

  /// The policies and roles to which the variants link.
  private static Snapshot linkedEntries() throws IOException {
    var image = new ByteArrayOutputStream();
    var writer = new StateImage.Writer(image, StateVersion.FIRST, 1, 1);
    for (int i = 1; i <= 2; i++) {
      var id = new AclId(new UUID(i, i));
      writer.row(AclTables.POLICIES, new Policy(id, "p" + i, "", "", List.of(), 1, 1));
      writer.row(AclTables.ROLES, new Role(id, "r" + i, "", Grants.NONE, 1, 1));
    }
    writer.finish();
    var store = new Store();
    store.restore(new ByteArrayInputStream(image.toByteArray()));
    return store.snapshot();
  }
}
