package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.http.agent.ServiceJson;
import org.consulkv.server.cluster.autopilot.AutopilotJson;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.coordinate.CoordinateJson;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.kv.KvJson;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.RoleView;
import org.consulkv.server.security.acl.TokenView;
import org.consulkv.state.Table;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Dismissal;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.agentless.CheckDependent;
import org.consulkv.state.agentless.Claim;
import org.consulkv.state.autopilot.AutopilotConfig;
import org.consulkv.state.autopilot.AutopilotTable;
import org.consulkv.state.ca.CaTable;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.CoordinateTable;
import org.consulkv.state.coordinate.NodeCoordinate;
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
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.restore.CopyGuard;
import org.consulkv.state.restore.UploadTable;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.Tables;
import org.consulkv.testkit.records.RecordVariants;
import org.consulkv.testkit.records.RecordVariants.Conversion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Every component of every stored record appears in the API, and is read from it, except those
/// listed here.
class StoredJsonTest {
  /// Tables without a mapping of their rows.
  private static final List<Table<?>> NOT_SHOWN =
      List.of(
          // Bookkeeping of the state machine.
          AclTables.BOOTSTRAP,
          CatalogTables.SERVICE_CHANGES,
          CopyGuard.TABLE,
          ExpiryTables.CLOCK,
          FenceOffset.TABLE,
          RolloutSecret.TABLE,
          RevokedLock.TABLE,
          Gap.TABLE,
          HistoryTables.STATUS,
          KvTable.REAPED,
          KvTable.TOMBSTONES,
          ReapedFolders.TABLE,
          SyncTable.TABLE,
          UploadTable.TABLE,
          // They are shown as details and versions of keys.
          ExpiryTables.DEADLINES,
          FenceTable.TABLE,
          HistoryTables.CHANGES,
          BindingTables.BINDINGS,
          BindingTables.STATUSES,
          BindingTables.OUTPUTS,
          // They are shown as the instances, checks and sessions of the virtual node.
          AgentlessNode.TABLE,
          AgentlessCheck.TABLE,
          CheckDependent.TABLE,
          Claim.TABLE,
          // It is shown with the description of its token.
          AclTables.TOKEN_LIMITS,
          // It is shown as details of checks.
          CheckHistory.TABLE,
          Activity.TABLE,
          ActivityStatus.TABLE,
          Dismissal.TABLE,
          // Private keys; responses are computed from the certificates.
          CaTable.TABLE,
          ServiceCaTable.TABLE,
          // Documents without components.
          ConfigTable.TABLE);

  /// The owner of a session describes a token, which readers of the session may not see.
  private static final String[] OWNER = {
    "owner.accessor",
    "owner.rulesDigest",
    "owner.scopes.kind",
    "owner.scopes.name",
    "owner.scopes.prefix"
  };

  /// @param hidden the components that the JSON lacks
  record Shown<R>(Table<R> table, Class<R> type, Conversion<R, byte[]> json, List<String> hidden) {
    @Override
    public String toString() {
      return table.name();
    }
  }

  private static <R> Shown<R> shown(
      Table<R> table, Class<R> type, Conversion<R, byte[]> json, String... hidden) {
    return new Shown<>(table, type, json, List.of(hidden));
  }

  /// `Hash` is left out, because it would hide a forgotten field.
  static List<Shown<?>> tables() {
    return List.of(
        shown(CatalogTables.NODES, Node.class, CatalogJson.NODE::bytes),
        // The node is in the enclosing object.
        shown(CatalogTables.SERVICES, Service.class, CatalogJson.SERVICE::bytes, "node"),
        shown(CatalogTables.CHECKS, Check.class, CatalogJson.CHECK::bytes),
        // Consul has one index for all coordinates.
        shown(
            CoordinateTable.TABLE, NodeCoordinate.class, CoordinateJson.NODE::bytes, "modifyIndex"),
        shown(
            KvTable.TABLE, KvEntry.class, it -> Json.bytes(false, json -> KvJson.entry(json, it))),
        shown(SessionTable.TABLE, Session.class, SessionJson.SESSION::bytes, OWNER),
        shown(QueryTable.TABLE, PreparedQuery.class, QueryJson.QUERY::bytes),
        shown(AutopilotTable.TABLE, AutopilotConfig.class, AutopilotJson.CONFIG::bytes),
        shown(
            AclTables.TOKENS,
            Token.class,
            it -> AclJson.TOKEN.without("Hash").bytes(view(it)),
            "accessIndex"),
        shown(
            AclTables.POLICIES, Policy.class, AclJson.POLICY.without("Hash")::bytes, "accessIndex"),
        shown(
            AclTables.ROLES,
            Role.class,
            it -> AclJson.ROLE.without("Hash").bytes(new RoleView(it, policies(it.grants()))),
            "accessIndex"),
        shown(AclTables.AUTH_METHODS, AuthMethod.class, AclJson.AUTH_METHOD::bytes),
        shown(AclTables.BINDING_RULES, BindingRule.class, AclJson.BINDING_RULE::bytes));
  }

  private static TokenView view(Token token) {
    List<Role> roles =
        token.roles().stream().map(id -> new Role(id, "", "", Grants.NONE, 0, 0)).toList();
    return new TokenView(token, policies(token.grants()), roles, true);
  }

  private static List<Policy> policies(Grants grants) {
    return grants.policies().stream()
        .map(id -> new Policy(id, "", "", "", List.of(), 0, 0))
        .toList();
  }

  @Test
  void everyTableIsListed() {
    assertThat(Stream.concat(tables().stream().map(Shown::table), NOT_SHOWN.stream()))
        .containsExactlyInAnyOrderElementsOf(Tables.SCHEMA.tables());
  }

  @ParameterizedTest
  @MethodSource("tables")
  <R> void responsesShowEveryComponent(Shown<R> shown) throws Exception {
    assertThat(RecordVariants.unseen(shown.type(), shown.json()))
        .containsExactlyInAnyOrderElementsOf(shown.hidden());
  }

  /// The server sets the indexes; transactions compare `ModifyIndex`.
  @Test
  void requestsSetEveryComponent() throws Exception {
    assertRead(Node.class, CatalogJson.NODE, "createIndex");
    assertRead(Service.class, CatalogJson.SERVICE, "node", "createIndex");
    assertRead(
        Service.class, ServiceDefinitionReader.SERVICE, "node", "createIndex", "modifyIndex");
    assertRead(Check.class, CatalogJson.CHECK, "createIndex");
    assertRead(CheckDefinition.class, CheckJson.DEFINITION);
    assertRead(Coordinate.class, CoordinateJson.COORDINATE);
    assertRead(
        Session.class,
        SessionJson.SESSION,
        Stream.concat(Stream.of(OWNER), Stream.of("createIndex", "modifyIndex"))
            .toArray(String[]::new));
    assertRead(PreparedQuery.class, QueryJson.QUERY, "createIndex", "modifyIndex");
    assertRead(AutopilotConfig.class, AutopilotJson.CONFIG, "createIndex", "modifyIndex");
    assertRead(Policy.class, AclJson.POLICY, "createIndex", "modifyIndex", "accessIndex");
    assertRead(AuthMethod.class, AclJson.AUTH_METHOD, "createIndex", "modifyIndex");
    assertRead(BindingRule.class, AclJson.BINDING_RULE, "createIndex", "modifyIndex");
  }

  private static <R> void assertRead(Class<R> type, JsonMapping<R> mapping, String... ignored)
      throws Exception {
    assertThat(RecordVariants.lost(type, it -> mapping.read(mapping.bytes(it))))
        .as(type.getSimpleName())
        .containsExactlyInAnyOrder(ignored);
  }

  @Test
  void theOtherFormsOfAServiceShowEveryComponent() throws Exception {
    assertThat(RecordVariants.unseen(Instance.class, InstanceJson.FLAT::bytes))
        .containsExactlyInAnyOrder("node.createIndex", "node.modifyIndex", "service.node");

    // An agent shows the settings of a proxy only for proxies, and has no indexes.
    Conversion<Service, byte[]> local =
        it ->
            ServiceJson.LOCAL_SERVICE.bytes(
                new ServiceJson.Shown(it.toBuilder().kind(Service.PROXY).build(), "", ""));
    assertThat(RecordVariants.unseen(Service.class, local))
        .containsExactlyInAnyOrder("node", "kind", "createIndex", "modifyIndex");
  }
}
