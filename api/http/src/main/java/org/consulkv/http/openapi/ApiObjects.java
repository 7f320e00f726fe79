package org.consulkv.http.openapi;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.http.agent.AgentJson;
import org.consulkv.http.agent.ServiceJson;
import org.consulkv.http.connect.LeafRoutes;
import org.consulkv.http.coordinate.CoordinateRoutes;
import org.consulkv.http.event.EventRoutes;
import org.consulkv.http.keyring.KeyringRoutes;
import org.consulkv.http.query.QueryRoutes;
import org.consulkv.server.cluster.autopilot.AutopilotJson;
import org.consulkv.server.cluster.condition.ConditionReport;
import org.consulkv.server.cluster.operator.RaftConfiguration;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.GatewayJson;
import org.consulkv.server.discovery.catalog.HealthDetails;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.ProxyJson;
import org.consulkv.server.discovery.coordinate.CoordinateJson;
import org.consulkv.server.discovery.overview.Usage;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.kv.KeyHealthJson;
import org.consulkv.server.keyvalue.kv.KvMappings;
import org.consulkv.server.keyvalue.session.SessionJson;
import org.consulkv.server.mesh.ca.CaJson;
import org.consulkv.server.mesh.intention.Decision;
import org.consulkv.server.mesh.intention.IntentionJson;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.login.LoginOperations;
import org.consulkv.server.security.replication.ReplicationStatus;

/// Names the JSON mappings whose schemas the OpenAPI document contains. `types.txt` and the tables
/// of operations refer to them by these names. A nested mapping without a name is described in
/// place.
final class ApiObjects {
  private final Map<String, List<JsonMapping<?>>> mappings = new LinkedHashMap<>();

  private ApiObjects() {
    // Keys and sessions
    add("KvEntry", KvMappings.DETAILED);
    add("KvVersion", KvMappings.VERSION, KvMappings.KEY_VERSION);
    add("KeyHealth", KeyHealthJson.KEY_REPORT);
    add("KeyCheck", KeyHealthJson.CHECK);
    add("Session", SessionJson.SESSION, SessionJson.REQUEST);

    // Catalog
    add("Node", CatalogJson.NODE);
    add("FlatNode", CatalogJson.FLAT_NODE);
    add("Service", CatalogJson.SERVICE, ServiceJson.LOCAL_SERVICE);
    add("ServiceSettings", ServiceDefinitionReader.SERVICE);
    add("ServiceAddress", CatalogJson.ADDRESS);
    add("Weights", CatalogJson.WEIGHTS);
    add("NamedPort", CatalogJson.NAMED_PORT);
    add("Locality", CatalogJson.LOCALITY);
    add("Proxy", ProxyJson.PROXY);
    add("Upstream", ProxyJson.UPSTREAM);
    add("Check", CatalogJson.CHECK, HealthDetails.DetailedCheck.JSON);
    add("CheckDefinition", CheckJson.DEFINITION);
    add("Instance", InstanceJson.HEALTH);
    add("CatalogInstance", InstanceJson.FLAT);
    add("NodeWithServices", InstanceJson.NODE_SERVICES);

    // Agent
    add("AgentSelf", AgentJson.SELF);
    add("Member", AgentJson.MEMBER);
    add("Usage", Usage.JSON);
    add("Metrics", AgentJson.METRICS);

    // Gateways and coordinates
    add("GatewayService", GatewayJson.SERVICE);
    add("Coordinate", CoordinateJson.COORDINATE);
    add("NodeCoordinate", CoordinateJson.NODE);
    add("DatacenterCoordinates", CoordinateRoutes.DATACENTER);

    // Prepared queries
    add("PreparedQuery", QueryJson.QUERY);
    add("QueryTemplate", QueryJson.TEMPLATE);
    add("ServiceQuery", QueryJson.SERVICE);
    add("QueryFailover", QueryJson.FAILOVER);
    add("QueryResult", QueryRoutes.EXECUTION);
    add("QueryExplanation", QueryRoutes.EXPLANATION);

    // Access control
    add("Link", AclJson.LINK);
    add("ServiceIdentity", AclJson.SERVICE_IDENTITY);
    add("NodeIdentity", AclJson.NODE_IDENTITY);
    add("TemplatedPolicy", AclJson.TEMPLATED_POLICY);
    add("Named", AclJson.VARIABLES);
    add("Token", AclJson.BOOTSTRAP_TOKEN, AclJson.EXPANDED_TOKEN, AclJson.NEW_TOKEN);
    add("Policy", AclJson.POLICY);
    add("Role", AclJson.ROLE);
    add("AuthMethod", AclJson.AUTH_METHOD);
    add("BindingRule", AclJson.BINDING_RULE);
    add("PolicyTemplate", AclJson.POLICY_TEMPLATE);
    add("Bootstrap", AclJson.BOOTSTRAP);
    add("Login", LoginOperations.Credentials.JSON);
    add("OidcRequest", LoginOperations.OidcStart.JSON);
    add("OidcCallback", LoginOperations.OidcCallback.JSON);
    add("PermissionCheck", AclJson.PERMISSION_CHECK);
    add("Replication", ReplicationStatus.JSON);

    // Operator
    add("RaftConfiguration", RaftConfiguration.JSON);
    add("RaftServer", RaftConfiguration.Server.JSON);
    add("AutopilotConfiguration", AutopilotJson.CONFIG);
    add("ServerCondition", ConditionReport.JSON);
    add("ClusterHealth", AutopilotJson.HEALTH);
    add("ServerHealth", AutopilotJson.SERVER_HEALTH);
    add("AutopilotState", AutopilotJson.STATE);
    add("Keyring", KeyringRoutes.REPORT);
    add("GossipKey", KeyringRoutes.KEY);

    // Service mesh and events
    add("Intention", IntentionJson.INTENTION);
    add("ConnectionDecision", Decision.JSON);
    add("Roots", CaJson.ROOTS);
    add("Root", CaJson.ROOT);
    add("Leaf", LeafRoutes.LEAF);
    add("CaConfiguration", CaJson.CONFIGURATION);
    add("UserEvent", EventRoutes.EVENT);
  }

  static Map<String, List<JsonMapping<?>>> byName() {
    return new ApiObjects().mappings;
  }

  /// @param variants the schema has the fields of all, such as those of a response and a request
  private void add(String name, JsonMapping<?>... variants) {
    mappings.put(name, List.of(variants));
  }
}
