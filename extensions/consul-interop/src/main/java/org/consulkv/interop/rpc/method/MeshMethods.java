package org.consulkv.interop.rpc.method;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.config.AgentConfig;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.mesh.chain.ChainCompiler;
import org.consulkv.mesh.chain.ChainCompiler.Compiled;
import org.consulkv.mesh.chain.ChainCompiler.Form;
import org.consulkv.mesh.chain.ChainOverrides;
import org.consulkv.mesh.chain.ChainRead;
import org.consulkv.mesh.identity.ServiceIdentities;
import org.consulkv.mesh.intention.ConnectionDecision;
import org.consulkv.mesh.intention.Intention;
import org.consulkv.mesh.intention.IntentionBody;
import org.consulkv.mesh.intention.IntentionJson;
import org.consulkv.mesh.intention.IntentionReads;
import org.consulkv.mesh.intention.IntentionWrites;
import org.consulkv.mesh.intention.Topology;
import org.consulkv.server.discovery.catalog.CatalogSelectors;
import org.consulkv.server.discovery.overview.DumpReads;
import org.consulkv.server.discovery.overview.NodeSummary;
import org.consulkv.server.discovery.overview.OverviewReads;
import org.consulkv.server.discovery.overview.StatusCounts;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.catalog.Service;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Intentions and discovery chains, and the lists from which an agent configures gateways and
/// answers its web interface.
final class MeshMethods {

  static final Writer<List<String>> NAMES = JsonTypes.TEXT.inside("Name").list()::write;

  private static final Writer<List<Intention>> INTENTIONS = IntentionJson.INTENTION.list()::write;
  private static final Writer<Optional<Intention>> ONE =
      Answer.orNil((json, one) -> INTENTIONS.write(json, List.of(one)));
  private static final Writer<Map<String, List<Intention>>> MATCHES =
      IntentionJson.INTENTION.list().map()::write;
  private static final Writer<Compiled> CHAIN =
      (json, compiled) -> ConfigJson.write(json, compiled.chain());
  private static final Writer<DumpReads.Dump> DUMP = DumpReads.Dump.JSON::write;

  private static final Writer<DumpReads.Dump> INSTANCES =
      DumpReads.Dump.JSON.without("Gateways")::write;

  private MeshMethods() {}

  static void addTo(Methods methods) {
    methods.write("Intention.Apply", mesh(MeshMethods::changeIntention)).withBodies();
    methods.query(
        "Intention.List",
        mesh(call ->
            call.read(new IntentionReads.All(call.filter(IntentionJson.SELECTORS)), INTENTIONS)
                .thenApply(answer -> answer.as("Intentions").put("DataOrigin", "config"))));
    methods.query("Intention.Get", mesh(MeshMethods::intention));
    methods.query("Intention.Match", mesh(MeshMethods::match));
    methods.query("Intention.Check", mesh(MeshMethods::check));
    methods.query("DiscoveryChain.Get", MeshMethods::chain);
    addDumps(methods);
    addFederationStates(methods);
  }

  private static Method.Translation mesh(Method.Translation translation) {
    return call -> {
      ServiceIdentities.requireEnabled(call.agent().config().connect());
      return translation.answer(call);
    };
  }

  private static CompletableFuture<JsonNode> changeIntention(Call call) {
    ObjectNode body = call.fields("Intention");
    JsonNode id = body.path("ID");
    if (call.text("Op").equals("create")) {
      return call.run(new IntentionWrites.Create(IntentionBody.toCreate(call.document(body))))
          .thenApply(StringNode::valueOf);
    }
    Action<Void> write =
        switch (call.text("Op")) {
          case "update" ->
              new IntentionWrites.Update(
                  id.asString(""), IntentionBody.toUpdate(call.document(body)));
          case "upsert" ->
              new IntentionWrites.Put(
                  end(body, "Source"),
                  end(body, "Destination"),
                  IntentionBody.exact(call.document(body)));
          case "delete" ->
              id.isMissingNode()
                  ? new IntentionWrites.Delete(end(body, "Source"), end(body, "Destination"))
                  : new IntentionWrites.DeleteById(id.asString(""));
          default -> throw call.unknown("Op");
        };
    return call.run(write).thenApply(_ -> id);
  }

  /// @param side `Source` or `Destination`
  private static String end(JsonNode ends, String side) {
    return IntentionBody.service(
        side, side, qualified(ends.path(side + "NS"), ends.path(side + "Name")));
  }

  private static String qualified(JsonNode namespace, JsonNode name) {
    return (namespace.isMissingNode() ? "" : namespace.asString("") + "/") + name.asString("");
  }

  private static CompletableFuture<ObjectNode> intention(Call call) {
    JsonNode ends = call.field("Exact");
    return call.read(
            call.text("IntentionID").isEmpty()
                ? new IntentionReads.Exact(end(ends, "Source"), end(ends, "Destination"))
                : new IntentionReads.ById(call.text("IntentionID")),
            ONE)
        .thenApply(answer -> {
          if (answer.isMissing()) {
            throw new ApiException(ErrorKind.NOT_FOUND, IntentionWrites.NOT_FOUND);
          }
          return answer.as("Intentions");
        });
  }

  /// The read returns a map by name, and the agent expects a list in the order of its request.
  private static CompletableFuture<ObjectNode> match(Call call) {
    String by = call.field("Match").path("Type").asString("");
    JsonNode entries = call.field("Match").path("Entries");
    if (!by.equals("source") && !by.equals("destination")) {
      throw ApiException.refused("Type: must be source or destination");
    }
    if (entries.isEmpty() || entries.size() > IntentionReads.MAX_MATCH_NAMES) {
      throw ApiException.refused(
          "Entries: must have 1 to " + IntentionReads.MAX_MATCH_NAMES + " names");
    }
    List<String> names = new ArrayList<>();
    Map<String, String> services = new LinkedHashMap<>();
    for (JsonNode entry : entries) {
      names.add(qualified(entry.path("Namespace"), entry.path("Name")));
      services.put(names.getLast(), IntentionBody.service("name", "", names.getLast()));
    }
    return call.read(new IntentionReads.Matching(by.equals("source"), services), MATCHES)
        .thenApply(answer -> {
          Map<String, Bytes> byName =
              answer.body().parts(new Shape.ListOf(call.shape("Intention")));
          ObjectNode reply = answer.meta();
          names.forEach(name -> reply.withArrayProperty("Matches").addPOJO(byName.get(name)));
          return reply;
        });
  }

  private static CompletableFuture<JsonNode> check(Call call) {
    JsonNode ends = call.field("Check");
    IntentionBody.requireSourceType(ends.path("SourceType").asString("consul"));
    var check =
        new IntentionReads.Check(end(ends, "Source"), end(ends, "Destination"), byDefault(call));
    return call.readNow(check, JsonTypes.FLAG.inside("Allowed")::write).thenApply(Answer::value);
  }

  private static ConnectionDecision byDefault(Call call) {
    AgentConfig config = call.agent().config();
    return ConnectionDecision.byDefault(
        config.connect().defaultIntentionPolicy(),
        config.acl().enabled(),
        config.acl().defaultPolicy());
  }

  /// Agents that know partitions take the datacenter from the fourth part of a target's id.
  private static CompletableFuture<ObjectNode> chain(Call call) {
    var overrides =
        ChainOverrides.parse(
            call.document(
                call.only("OverrideProtocol", "OverrideConnectTimeout", "OverrideMeshGateway")));
    String own = call.datacenter();
    boolean partitioned = call.hasKey("EvaluateInPartition");
    var read =
        new ChainRead(
            new ChainCompiler.Request(
                call.required("Name"),
                call.field("EvaluateInDatacenter").asString(own),
                own,
                overrides,
                partitioned ? Form.PARTITIONED : Form.CLASSIC));
    return CertificateMethods.whenCreated(call)
        .thenCompose(_ -> call.read(read, CHAIN))
        .thenApply(answer ->
            partitioned
                ? answer
                    .meta()
                    .putPOJO(
                        "Chain",
                        answer
                            .body()
                            .encoded(call.shape("PartitionedChain", ConsulRelease.line(11))))
                : answer.as("Chain"));
  }

  private static void addDumps(Methods methods) {
    Writer<List<NodeSummary>> nodes = NodeSummary.JSON.list()::write;
    methods.read(
        "Internal.NodeDump",
        "Dump",
        nodes,
        call -> new OverviewReads.Nodes(call.filter(NodeSummary.SELECTORS)));
    methods.read(
        "Internal.NodeInfo",
        "Dump",
        Answer.nilIfEmpty(nodes),
        call -> new OverviewReads.OneNode(call.required("Node")));
    methods.query(
        "Internal.ServiceDump",
        call ->
            call.read(
                    new DumpReads.Services(
                        call.flag("UseServiceKind")
                            ? Optional.of(call.text("ServiceKind"))
                            : Optional.empty(),
                        call.filter(CatalogSelectors.HEALTH)),
                    call.flag("NodesOnly") ? INSTANCES : DUMP)
                .thenApply(Answer::inline));
    methods.read(
        "Internal.CatalogOverview",
        WireEncoder.INLINE,
        StatusCounts.JSON::write,
        _ -> new OverviewReads.Counts());
    methods.read(
        "Internal.GatewayServiceDump",
        "Dump",
        DumpReads.GatewayInstance.JSON.list()::write,
        call -> new DumpReads.Gateway(call.required("ServiceName")));
    methods.read(
        "Internal.GatewayIntentions",
        "Intentions",
        INTENTIONS,
        call ->
            new Topology.GatewayIntentions(
                Call.required(call.field("Match").at("/Entries/0/Name"), "Name")));
    methods.read(
        "Internal.ServiceTopology",
        WireEncoder.INLINE,
        JsonMapping.of(Topology.class)
                .group("ServiceTopology", Topology.INSTANCES)
                .field("FilteredByACLs", "filtered")
            ::write,
        call ->
            new Topology.Of(
                call.required("ServiceName"), call.datacenter(), byDefault(call).allowed()));
    methods.read(
        "Internal.IntentionUpstreams",
        "Services",
        NAMES,
        call ->
            new IntentionReads.Callable(call.required("ServiceName"), byDefault(call).allowed()));
  }

  /// There is no federation through mesh gateways, so a datacenter knows only its own state.
  private static void addFederationStates(Methods methods) {
    methods.query(
        "FederationState.Get",
        call ->
            gateways(call)
                .thenApply(answer ->
                    call.text("TargetDatacenter").equals(call.datacenter())
                        ? answer.meta().set("State", state(call, answer))
                        : answer.meta()));
    methods.query(
        "FederationState.List",
        call ->
            gateways(call)
                .thenApply(answer -> {
                  ObjectNode reply = answer.meta();
                  reply.putArray("States").add(state(call, answer));
                  return reply;
                }));
    methods.query(
        "FederationState.ListMeshGateways",
        call ->
            gateways(call)
                .thenApply(answer -> {
                  ObjectNode reply = answer.meta();
                  ObjectNode byDatacenter = reply.putObject("DatacenterNodes");
                  JsonNode gateways = answer.tree().path("Nodes");
                  if (!gateways.isEmpty()) {
                    byDatacenter.set(call.datacenter(), gateways);
                  }
                  return reply;
                }));
  }

  private static CompletableFuture<Answer> gateways(Call call) {
    return call.read(
        new DumpReads.Services(
            Optional.of(Service.MESH_GATEWAY), call.filter(CatalogSelectors.HEALTH)),
        DUMP);
  }

  private static JsonNode state(Call call, Answer gateways) {
    return Call.object()
        .put("Datacenter", call.datacenter())
        .put("CreateIndex", 1)
        .put("ModifyIndex", gateways.index())
        .put("PrimaryModifyIndex", gateways.index())
        .set("MeshGateways", gateways.tree().path("Nodes"));
  }
}
