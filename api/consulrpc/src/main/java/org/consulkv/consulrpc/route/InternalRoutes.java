package org.consulkv.consulrpc.route;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.http.catalog.CatalogParameters.addresses;
import static org.consulkv.http.catalog.CatalogParameters.required;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.http.connect.AuthorizeRoutes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Guard;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.Routes;
import org.consulkv.node.Agent;
import org.consulkv.node.connect.ServiceIdentities;
import org.consulkv.node.event.UserEvent;
import org.consulkv.node.tls.ServerNames;
import org.consulkv.pki.SigningRequest;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.CatalogReads;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.catalog.HealthReads;
import org.consulkv.server.discovery.catalog.InstanceJson;
import org.consulkv.server.discovery.catalog.ListOptions;
import org.consulkv.server.discovery.overview.DumpReads;
import org.consulkv.server.discovery.overview.Topology;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.server.mesh.ca.CaOperations;
import org.consulkv.server.mesh.ca.IssuedLeaf;
import org.consulkv.server.mesh.ca.LeafRequest;
import org.consulkv.server.mesh.configentry.ProxyDefaultsRead;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.server.security.acl.LegacyTokens;
import org.consulkv.server.security.acl.OwnGrants;
import org.consulkv.server.security.acl.PrefixRules;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.CatalogQueries.NodeServices;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// The reads and writes that Consul's protocol has and the HTTP API does not. Like all routes, they
/// only name an operation and its JSON.
public final class InternalRoutes {
  private static final String ROOT = "/v1/internal/consul-agents/";

  /// The services and checks of a node as they were registered, with nil for nil.
  public static final String NODE_SERVICES = ROOT + "node-services/";

  public static final String NODE_CHECKS = ROOT + "node-checks/";
  public static final String SERVICE_NAMES = ROOT + "service-names";
  public static final String AT_ADDRESS = ROOT + "instances-at/";

  /// Takes `?kind`.
  public static final String SERVICE_DUMP = ROOT + "service-dump";

  public static final String GATEWAY_DUMP = ROOT + "gateway-dump/";
  public static final String TOPOLOGY = ROOT + "topology/";
  public static final String CALLABLE = ROOT + "callable-services/";

  /// Takes `?upstream`, `?mode` and `?gateway`.
  public static final String SERVICE_CONFIG = ROOT + "service-config/";

  /// These two take `?id`.
  public static final String OWN_POLICIES = ROOT + "own-policies";

  public static final String OWN_ROLES = ROOT + "own-roles";
  public static final String OWN_PREFIX_RULES = ROOT + "own-prefix-rules";

  /// Lists, writes and deletes tokens in the form of before Consul 1.4.
  public static final String LEGACY_TOKENS = ROOT + "legacy-tokens";

  /// Reads the one whose secret is the body.
  public static final String LEGACY_TOKEN = ROOT + "legacy-token";

  /// Like `/v1/event/fire/`, with `?id`.
  public static final String EVENT = ROOT + "event/";

  /// Signs the request in PEM that is the body; with `?agent` only that of an agent.
  public static final String CERTIFICATE = ROOT + "certificate";

  private static final Guard READ_SERVICE = Guard.LEFT_TO_OPERATION;

  private static final ResponseFormat<List<Check>> CHECKS =
      ResponseFormat.list(CatalogJson.STORED_CHECK::write);
  private static final ResponseFormat<List<String>> NAMES =
      ResponseFormat.list(JsonTypes.TEXT.inside("Name")::write);
  private static final ResponseFormat<Map<String, SortedSet<String>>> NAMES_OF_TAGGED =
      ResponseFormat.json((json, tags) ->
          JsonTypes.TEXT.inside("Name").list().write(json, List.copyOf(tags.keySet())));
  private static final ResponseFormat<List<Instance>> INSTANCES =
      ResponseFormat.list(InstanceJson.FLAT::write);
  private static final ResponseFormat<DumpReads.Dump> DUMP =
      ResponseFormat.json(
          DumpReads.Dump.JSON::write,
          dump -> ResponseFormat.ELEMENT_BYTES * dump.instances().size());
  private static final ResponseFormat<List<DumpReads.GatewayInstance>> GATEWAY_INSTANCES =
      ResponseFormat.list(DumpReads.GatewayInstance.JSON::write);
  private static final ResponseFormat<Topology> LINKS =
      ResponseFormat.json(
          JsonMapping.of(Topology.class)
                  .group("ServiceTopology", Topology.INSTANCES)
                  .field("FilteredByACLs", "filtered")
              ::write);

  private final ReadHandler reading;
  private final Agent agent;

  private InternalRoutes(ReadHandler reading, Agent agent) {
    this.reading = reading;
    this.agent = agent;
  }

  public static Routes of(ReadHandler reading, Agent agent, RegisteredProxies proxies) {
    var routes = new Routes();
    var endpoints = new InternalRoutes(reading, agent);
    endpoints.addCatalog(routes, proxies);
    endpoints.addMesh(routes);
    if (agent.config().acl().enabled()) {
      endpoints.addOwnGrants(routes);
      endpoints.addLegacyTokens(routes);
    }
    routes
        .at(EVENT)
        .on("PUT", Guard.on(Resource.EVENT, Access.WRITE), endpoints::fire)
        .answeredBy(Placement.HEALTHY_SERVER);
    routes
        .at(CERTIFICATE)
        .on("POST", Guard.LEFT_TO_OPERATION, endpoints::sign, SigningRequest.MAX_CHARACTERS);
    return routes;
  }

  private void sign(ApiRequest call) {
    if (!agent.config().connect().enabled()) {
      throw new ApiException(ErrorKind.REFUSED, ServiceIdentities.DISABLED);
    }
    LeafRequest request = LeafRequest.parse(new String(call.rawBody(), UTF_8));
    if (call.query().has("agent") && !request.forAgent()) {
      throw ApiRequest.badRequest("auto_encrypt certifies only agents");
    }
    String domain = ServerNames.of(agent.config().node()).domain();
    call.follow(
        request.forAgent()
            ? requireCertifiable(call, request.name())
            : CompletableFuture.<Void>completedFuture(null),
        _ ->
            call.respond(
                new CaOperations.SignRequest(agent.identities().authority(), request, domain),
                IssuedLeaf.JSON));
  }

  private CompletableFuture<Void> requireCertifiable(ApiRequest call, String node) {
    boolean local = call.agentDatacenter().equals(agent.config().node().datacenter());
    boolean renewal = FoldedName.same(call.nodeName(), node);
    String ip = call.clientIp();
    return agent
        .claims()
        .orElseThrow()
        .requireCertifiable(
            call.caller(), node, member -> local && member.mayHaveCalledFrom(ip, renewal));
  }

  private <T> void read(
      Route route, Guard guard, Function<ApiRequest, Read<T>> read, ResponseFormat<T> format) {
    route.onBlockingGet(guard, call -> reading.answer(call, read.apply(call), format));
  }

  private void addCatalog(Routes routes, RegisteredProxies proxies) {
    read(
        routes.at(NODE_SERVICES),
        Guard.FILTERED,
        call ->
            new CatalogReads.OneNode(
                required(call, "node name"),
                filter(call, CatalogSelectors.SERVICE),
                addresses(call)),
        asRegistered(proxies));
    read(
        routes.at(NODE_CHECKS),
        Guard.FILTERED,
        call ->
            new HealthReads.Checks(
                new HealthReads.CheckSelection.OnNode(required(call, "node name")),
                new ListOptions<>(Map.of(), filter(call, CatalogSelectors.CHECK), "")),
        CHECKS);
    read(
        routes.at(SERVICE_NAMES),
        Guard.FILTERED,
        _ -> new CatalogReads.Services(),
        NAMES_OF_TAGGED);
    read(
        routes.at(AT_ADDRESS),
        Guard.FILTERED,
        call -> new DumpReads.AtAddress(call.restText()),
        INSTANCES);
    read(
        routes.at(SERVICE_DUMP),
        Guard.FILTERED,
        call ->
            new DumpReads.Services(
                call.query().value("kind"), filter(call, CatalogSelectors.HEALTH)),
        DUMP);
  }

  private static ResponseFormat<Optional<NodeServices>> asRegistered(RegisteredProxies proxies) {
    JsonMapping<Service> service =
        CatalogJson.STORED_SERVICE
            .always("TaggedAddresses")
            .without("Proxy")
            .computed("Proxy", JsonTypes.DOCUMENT, proxies::json);
    JsonMapping<NodeServices> node =
        JsonMapping.of(NodeServices.class)
            .field("Node", CatalogJson.NODE)
            .field("Services", service.list());
    return ResponseFormat.json((json, found) -> {
      if (found.isPresent()) {
        node.write(json, found.get());
      } else {
        json.writeNull();
      }
    });
  }

  private void addMesh(Routes routes) {
    String datacenter = agent.config().node().datacenter();
    read(
        routes.at(GATEWAY_DUMP),
        READ_SERVICE,
        call -> new DumpReads.Gateway(service(call)),
        GATEWAY_INSTANCES);
    read(
        routes.at(TOPOLOGY),
        READ_SERVICE,
        call -> new Topology.Of(service(call), datacenter, AuthorizeRoutes.allowsByDefault(call)),
        LINKS);
    read(
        routes.at(CALLABLE),
        Guard.FILTERED,
        call -> new DumpReads.Callable(service(call), AuthorizeRoutes.allowsByDefault(call)),
        NAMES);
    routes
        .at(SERVICE_CONFIG)
        .onBlockingGet(
            READ_SERVICE,
            call -> {
              QueryString query = call.query();
              var format =
                  new ServiceConfigFormat(
                      service(call),
                      query.all("upstream"),
                      query.first("mode"),
                      query.first("gateway"));
              reading.answer(
                  call,
                  new ProxyDefaultsRead.OfService(format.service(), format.upstreams()),
                  format);
            });
  }

  /// These answer from the state of any server, so that agents keep deciding without a leader.
  private void addOwnGrants(Routes routes) {
    routes
        .at(OWN_POLICIES)
        .on(
            "GET",
            Guard.DECIDED_BY_ENDPOINT,
            call ->
                call.respond(
                    new OwnGrants.Policies(call.query().all("id")), OwnGrants.POLICY.list()));
    routes
        .at(OWN_ROLES)
        .on(
            "GET",
            Guard.DECIDED_BY_ENDPOINT,
            call -> call.respond(new OwnGrants.Roles(call.query().all("id")), AclJson.ROLE.list()));
    routes
        .at(OWN_PREFIX_RULES)
        .on(
            "GET",
            Guard.DECIDED_BY_ENDPOINT,
            call ->
                call.run(
                    new PrefixRules.Get(agent.config().acl().tokenTtl()),
                    rules -> call.json(json -> Json.value(json, rules))));
  }

  private void addLegacyTokens(Routes routes) {
    ResponseFormat<List<Token>> tokens = ResponseFormat.list(LegacyTokens.JSON::write);
    routes
        .at(LEGACY_TOKENS)
        .onBlockingGet(
            Guard.ACL_WRITE, (call -> reading.answer(call, new LegacyTokens.All(), tokens)))
        .on(
            "PUT",
            Guard.ACL_WRITE,
            (call -> call.respond(call.decode(LegacyTokens.PUT::read), LegacyTokens.JSON)))
        .on(
            "DELETE",
            Guard.ACL_WRITE,
            (call ->
                call.run(
                    new LegacyTokens.Delete(call.decode(LegacyTokens.PUT::read).secret()),
                    _ -> call.ok())));
    routes
        .at(LEGACY_TOKEN)
        .on(
            "POST",
            Guard.FILTERED,
            (call ->
                reading.answer(
                    call, new LegacyTokens.Get(new String(call.rawBody(), UTF_8)), tokens)))
        .answeredBy(Placement.HEALTHY_SERVER);
  }

  private void fire(ApiRequest call) {
    QueryString query = call.query();
    UUID id;
    try {
      id = UUID.fromString(query.first("id"));
    } catch (IllegalArgumentException _) {
      throw ApiRequest.badRequest("the ID of the event is not a UUID");
    }
    var event =
        new UserEvent(
            id,
            required(call, "name"),
            Bytes.owning(call.rawBody()),
            query.first("node"),
            query.first("service"),
            query.first("tag"),
            0);
    call.follow(agent.events().fire(event), _ -> call.ok());
  }

  private static String service(ApiRequest call) {
    return required(call, "service name");
  }

  private static <T> Filter<T> filter(ApiRequest call, Selectors<T> selectors) {
    return Filter.parse(call.query().first("filter"), selectors);
  }
}
