package org.consulkv.http.openapi;

import static org.consulkv.http.schema.ApiType.BASE64;
import static org.consulkv.http.schema.ApiType.BOOL;
import static org.consulkv.http.schema.ApiType.INT;
import static org.consulkv.http.schema.ApiType.OBJECT;
import static org.consulkv.http.schema.ApiType.STRING;
import static org.consulkv.http.schema.ApiType.UINT64;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.http.agent.AgentJson;
import org.consulkv.http.agent.ServiceJson;
import org.consulkv.http.cluster.event.EventRoutes;
import org.consulkv.http.cluster.operator.LoadRoutes;
import org.consulkv.http.discovery.query.QueryRoutes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Schema;
import org.consulkv.http.security.keyring.KeyringRoutes;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.membership.pool.KeyringOperations.KeyringReport;
import org.consulkv.server.cluster.activity.ActivityJson;
import org.consulkv.server.cluster.activity.OutageOperations;
import org.consulkv.server.cluster.autopilot.AutopilotJson;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.cluster.condition.ThresholdReport;
import org.consulkv.server.cluster.operator.LoadOperations;
import org.consulkv.server.cluster.operator.RaftConfiguration;
import org.consulkv.server.cluster.upgrade.UpgradeOperations;
import org.consulkv.server.cluster.upgrade.UpgradeStatus;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.GatewayJson;
import org.consulkv.server.discovery.catalog.HealthDetails;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.ProxyJson;
import org.consulkv.server.discovery.coordinate.CoordinateJson;
import org.consulkv.server.discovery.overview.Usage;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.discovery.removal.RemovalOperations;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.kv.KeyHealthJson;
import org.consulkv.server.keyvalue.kv.KvMappings;
import org.consulkv.server.keyvalue.kv.LockList;
import org.consulkv.server.keyvalue.kv.PrefixUsage;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.replication.ReplicationStatus;
import org.jspecify.annotations.Nullable;

/// Defines the JSON objects that [ApiType] names: by their mappings or, if they have none, by their
/// fields. A nested mapping without a name is described in place.
final class ApiObjects {
  private ApiObjects() {}

  /// An object has the fields of all three components, and every field may be absent.
  ///
  /// @param mappings variants of the object, such as a response and a request
  record Definition(
      List<JsonMapping<?>> mappings, List<ApiType> included, Map<String, Schema> fields) {
    private Definition with(Schema type, String... names) {
      for (String name : names) {
        fields.put(name, type);
      }
      return this;
    }

    private Definition include(ApiType other) {
      included.add(other);
      return this;
    }
  }

  /// Returns null for a type that is not a named object, or that an extension defines.
  static @Nullable Definition define(ApiType type) {
    return switch (type) {
      case ANY, OBJECT, STRING, BOOL, FLAG, INT, UINT64, NUMBER, BASE64, TEXT, BYTES -> null;

      // Keys and sessions
      case KV_ENTRY -> mapped(KvMappings.DETAILED);
      case KV_LOCKS -> mapped(LockList.Report.JSON);
      case KV_VERSION -> mapped(KvMappings.VERSION, KvMappings.KEY_VERSION);
      case KEY_HEALTH -> mapped(KeyHealthJson.KEY_REPORT);
      case THRESHOLD_REPORT -> mapped(ThresholdReport.JSON);
      case KEY_CHECK -> mapped(KeyHealthJson.CHECK);
      case SESSION -> mapped(SessionJson.SESSION, SessionJson.REQUEST);

      // Catalog
      case NODE -> mapped(CatalogJson.NODE);
      case FLAT_NODE -> mapped(CatalogJson.FLAT_NODE);
      case SERVICE -> mapped(CatalogJson.SERVICE, ServiceJson.LOCAL_SERVICE);
      case SERVICE_SETTINGS -> mapped(ServiceDefinitionReader.SERVICE);
      case SERVICE_ADDRESS -> mapped(CatalogJson.ADDRESS);
      case WEIGHTS -> mapped(CatalogJson.WEIGHTS);
      case NAMED_PORT -> mapped(CatalogJson.NAMED_PORT);
      case LOCALITY -> mapped(CatalogJson.LOCALITY);
      case PROXY -> mapped(ProxyJson.PROXY);
      case UPSTREAM -> mapped(ProxyJson.UPSTREAM);
      case CHECK -> mapped(CatalogJson.CHECK, HealthDetails.DetailedCheck.JSON);
      case CHECK_DEFINITION -> mapped(CheckJson.DEFINITION);
      case INSTANCE -> mapped(InstanceJson.HEALTH);
      case CATALOG_INSTANCE -> mapped(InstanceJson.FLAT);
      case NODE_WITH_SERVICES -> mapped(InstanceJson.NODE_SERVICES);

      case ACTIVITY -> mapped(ActivityJson.ROW);
      case ACTIVITY_PAGE -> mapped(ActivityJson.PAGE);
      // Agent
      case AGENT_SELF -> mapped(AgentJson.SELF);
      case MEMBER -> mapped(AgentJson.MEMBER);
      case USAGE -> mapped(Usage.JSON);
      case METRICS -> mapped(AgentJson.METRICS);

      // Gateways and coordinates
      case GATEWAY_SERVICE -> mapped(GatewayJson.SERVICE);
      case COORDINATE -> mapped(CoordinateJson.COORDINATE);
      case NODE_COORDINATE -> mapped(CoordinateJson.NODE);
      case DATACENTER_COORDINATES -> mapped(DatacenterCoordinates.JSON);

      // Prepared queries
      case PREPARED_QUERY -> mapped(QueryJson.QUERY);
      case QUERY_TEMPLATE -> mapped(QueryJson.TEMPLATE);
      case SERVICE_QUERY -> mapped(QueryJson.SERVICE);
      case QUERY_FAILOVER -> mapped(QueryJson.FAILOVER);
      case QUERY_RESULT -> mapped(QueryRoutes.EXECUTION);
      case QUERY_EXPLANATION -> mapped(QueryRoutes.EXPLANATION);

      // Access control
      case LINK -> mapped(AclJson.LINK);
      case SERVICE_IDENTITY -> mapped(AclJson.SERVICE_IDENTITY);
      case NODE_IDENTITY -> mapped(AclJson.NODE_IDENTITY);
      case TEMPLATED_POLICY -> mapped(AclJson.TEMPLATED_POLICY);
      case NAMED -> mapped(AclJson.VARIABLES);
      case TOKEN -> mapped(AclJson.BOOTSTRAP_TOKEN, AclJson.EXPANDED_TOKEN, AclJson.NEW_TOKEN);
      case POLICY -> mapped(AclJson.POLICY);
      case ROLE -> mapped(AclJson.ROLE);
      case AUTH_METHOD -> mapped(AclJson.AUTH_METHOD);
      case BINDING_RULE -> mapped(AclJson.BINDING_RULE);
      case POLICY_TEMPLATE -> mapped(AclJson.POLICY_TEMPLATE);
      case BOOTSTRAP -> mapped(AclJson.BOOTSTRAP);
      case LOGIN, OIDC_REQUEST, OIDC_CALLBACK -> null; // defined by an extension
      case PERMISSION_CHECK -> mapped(AclJson.PERMISSION_CHECK);
      case REPLICATION -> mapped(ReplicationStatus.JSON);

      // Operator
      case RAFT_CONFIGURATION -> mapped(RaftConfiguration.JSON);
      case RAFT_SERVER -> mapped(RaftConfiguration.Server.JSON);
      case AUTOPILOT_CONFIGURATION -> mapped(AutopilotJson.CONFIG);
      case SERVER_CONDITION -> mapped(ConditionReport.JSON);
      case CLUSTER_HEALTH -> mapped(AutopilotJson.HEALTH);
      case SERVER_HEALTH -> mapped(AutopilotJson.SERVER_HEALTH);
      case AUTOPILOT_STATE -> mapped(AutopilotJson.STATE);
      case CLUSTER_LOAD -> mapped(LoadRoutes.REPORT);
      case PREFIX_USAGE -> mapped(PrefixUsage.Report.JSON);
      case OUTAGE_REPORT -> mapped(OutageOperations.Report.JSON);
      case REMOVAL_BRAKE -> mapped(RemovalOperations.Report.JSON);
      case TOKEN_LIMIT -> mapped(LoadOperations.Limit.JSON);
      case TOKEN_RATE -> mapped(LoadRoutes.NewLimit.JSON);
      case UPGRADE_STATUS -> mapped(UpgradeStatus.JSON);
      case FINALIZED_UPGRADE -> mapped(UpgradeOperations.Finalized.JSON);
      case KEYRING -> mapped(KeyringReport.JSON);
      case GOSSIP_KEY -> mapped(KeyringRoutes.KEY);

      // Service mesh and events
      case INTENTION, CONNECTION_DECISION, ROOTS, ROOT, LEAF, CA_CONFIGURATION -> null;
      case USER_EVENT -> mapped(EventRoutes.EVENT);

      // Objects without a mapping
      case INDEXES -> fields(INT, "CreateIndex", "ModifyIndex");
      case CREATED -> fields(STRING, "ID");
      case QUERY_META ->
          fields(INT, "Index", "LastContact", "Backend")
              .with(BOOL, "KnownLeader", "NotModified")
              .with(STRING, "ConsistencyLevel");
      case DATACENTER_USAGE -> fields(ApiType.USAGE.map(), "Usage");
      case KV_COUNT -> fields(INT, "Count");
      case KV_PURGE -> fields(ApiType.KV_BACKUPS.list(), "Backups").with(BOOL, "UnknownKey");
      case KV_BACKUPS -> fields(STRING, "Server").with(BOOL, "Known").with(STRING.list(), "Files");
      case KV_ROLLBACK -> fields(INT, "Written", "Deleted", "Skipped");
      case KV_ROLLBACK_PREVIEW ->
          fields(INT, "At", "Index", "Written", "Deleted", "Skipped", "Locked")
              .with(ApiType.KV_ROLLBACK_CHANGE.list(), "Changes");
      case KV_ROLLBACK_CHANGE ->
          fields(STRING, "Key", "Change", "OldTTL", "TTL")
              .with(BASE64, "OldValue", "Value")
              .with(UINT64, "OldFlags", "Flags")
              .with(BOOL, "Locked", "RestoresChecks", "ValuesOmitted");
      case KV_SYNC -> fields(ApiType.KV_SYNC_ENTRY.list(), "Set").with(STRING.list(), "Delete");
      case KV_SYNC_ENTRY ->
          fields(STRING, "Key", "TTL").with(BASE64, "Value").with(UINT64, "Flags");
      case KV_SYNCED -> fields(INT, "Index", "Written", "Deleted");
      case STREAM_EVENT ->
          fields(STRING, "Type", "ID", "Kind", "Message", "Node", "ServiceID", "CompleteSince")
              .with(ApiType.ACTIVITY, "Row")
              .with(UINT64, "Index")
              .with(INT, "Status", "Position", "PrevIndex")
              .with(BOOL, "Filtered", "Last")
              .with(ApiType.ANY, "Result")
              .with(ApiType.INSTANCE, "Instance")
              .include(ApiType.KV_ENTRY);
      case TXN_OPERATION ->
          fields(ApiType.KV_OPERATION.nullable(), "KV")
              .with(ApiType.NODE_OPERATION.nullable(), "Node")
              .with(ApiType.SERVICE_OPERATION.nullable(), "Service")
              .with(ApiType.CHECK_OPERATION.nullable(), "Check");
      case KV_OPERATION ->
          fields(STRING, "Verb", "Key", "Session", "TTL")
              .with(BASE64, "Value")
              .with(UINT64, "Flags")
              .with(INT, "Index")
              .with(ApiType.KV_BINDING.nullable(), "Binding");
      case KV_BINDING ->
          fields(ApiType.KV_NAMED_CHECK.list(), "Checks")
              .with(ApiType.CHECK_DEFINITION.nullable(), "Check")
              .with(STRING, "ProbeFrom", "DeleteAfter");
      case KV_NAMED_CHECK -> fields(STRING, "Node", "CheckID");
      case NODE_OPERATION -> fields(STRING, "Verb").with(ApiType.NODE, "Node");
      case SERVICE_OPERATION -> fields(STRING, "Verb", "Node").with(ApiType.SERVICE, "Service");
      case CHECK_OPERATION -> fields(STRING, "Verb").with(ApiType.CHECK, "Check");
      case CONDITIONAL_TXN -> fields(ApiType.TXN_OPERATION.list(), "If", "Then", "Else");
      case TXN_RESPONSE ->
          fields(ApiType.TXN_RESULT.list(), "Results")
              .with(ApiType.TXN_ERROR.list(), "Errors")
              .with(BOOL, "Succeeded")
              .include(ApiType.QUERY_META);
      case TXN_RESULT ->
          fields(ApiType.KV_ENTRY, "KV")
              .with(ApiType.NODE, "Node")
              .with(ApiType.SERVICE, "Service")
              .with(ApiType.CHECK, "Check");
      case TXN_ERROR -> fields(INT, "OpIndex").with(STRING, "What");
      case SERVICE_DEFINITION ->
          fields(STRING, "Token")
              .with(ApiType.CHECK_DEFINITION.nullable(), "Check")
              .with(ApiType.CHECK_DEFINITION.list(), "Checks")
              .with(ApiType.CONNECT.nullable(), "Connect")
              .include(ApiType.SERVICE_SETTINGS);
      case CONNECT ->
          fields(BOOL, "Native").with(ApiType.SERVICE_DEFINITION.nullable(), "SidecarService");
      case MESH_GATEWAY -> fields(STRING, "Mode");
      case CHECK_UPDATE -> fields(STRING, "Status", "Output");
      case NODE_SERVICE_LIST ->
          fields(ApiType.NODE.nullable(), "Node").with(ApiType.SERVICE.list(), "Services");
      case REGISTRATION ->
          fields(ApiType.SERVICE.nullable(), "Service")
              .with(ApiType.CHECK.nullable(), "Check")
              .with(ApiType.CHECK.list(), "Checks")
              .with(BOOL, "SkipNodeUpdate")
              .include(ApiType.FLAT_NODE);
      case DEREGISTRATION -> fields(STRING, "Node", "Datacenter", "ServiceID", "CheckID");
      case LOCAL_HEALTH ->
          fields(STRING, "AggregatedStatus")
              .with(ApiType.SERVICE.nullable(), "Service")
              .with(ApiType.CHECK.list(), "Checks");
      case AGENT_TOKEN -> fields(STRING, "Token");
      case OIDC_URL -> fields(STRING, "AuthURL");
      case LEADER_TRANSFER -> fields(BOOL, "Success");
      // Which fields apply depends on Kind.
      case CONFIG_ENTRY ->
          fields(
                  STRING,
                  "Kind",
                  "Name",
                  "Protocol",
                  "Mode",
                  "ExternalSNI",
                  "DefaultSubset",
                  "ConnectTimeout")
              .with(STRING.map(), "Meta")
              .with(ApiType.ANY.map(), "Config")
              .with(ApiType.MESH_GATEWAY, "MeshGateway")
              .with(
                  OBJECT,
                  "Expose",
                  "TransparentProxy",
                  "UpstreamConfig",
                  "TLS",
                  "Redirect",
                  "LoadBalancer")
              .with(OBJECT.list(), "Listeners", "Services", "Sources", "Routes", "Splits")
              .with(OBJECT.map(), "Subsets", "Failover")
              .include(ApiType.INDEXES);
      case INTENTION_DECISION -> fields(BOOL, "Allowed");
      case CONNECTION_REQUEST -> fields(STRING, "Target", "ClientCertURI", "ClientCertSerial");
      case CHAIN_OVERRIDES ->
          fields(STRING.or(INT), "OverrideConnectTimeout")
              .with(STRING, "OverrideProtocol")
              .with(ApiType.MESH_GATEWAY, "OverrideMeshGateway");
      case DISCOVERY_CHAIN -> fields(ApiType.COMPILED_CHAIN, "Chain");
      case COMPILED_CHAIN ->
          fields(
                  STRING,
                  "ServiceName",
                  "Namespace",
                  "Datacenter",
                  "CustomizationHash",
                  "Protocol",
                  "StartNode")
              .with(BOOL, "Default")
              .with(OBJECT.map(), "Nodes", "Targets");
    };
  }

  static Definition mapped(JsonMapping<?>... variants) {
    return new Definition(List.of(variants), new ArrayList<>(), new LinkedHashMap<>());
  }

  private static Definition fields(Schema type, String... names) {
    return mapped().with(type, names);
  }
}
