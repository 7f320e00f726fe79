package org.consulkv.http.keyvalue.kv;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.ProbeTarget;
import org.consulkv.base.text.Splitter;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.definition.ProbeTargets;
import org.consulkv.checks.probe.network.RefusedAddresses;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.OwnChecks;
import org.consulkv.http.request.QueryString;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.CheckRef;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Reads the checks of a key from the parameters or the JSON of a request. Errors have status 400.
public final class BindingReader {
  private static final List<Parameter> TYPES =
      List.of(Parameter.HTTP, Parameter.TCP, Parameter.GRPC, Parameter.CHECK_TTL);
  private static final List<Parameter> PROBES =
      List.of(Parameter.HTTP, Parameter.TCP, Parameter.GRPC);
  private static final List<Parameter> HTTP = List.of(Parameter.HTTP);

  private enum Kind {
    TEXT,
    DURATION,
    FLAG,
    NUMBERS
  }

  /// A parameter that sets a field of the key's own check.
  ///
  /// @param types the parameters of which it needs one
  private record Option(Parameter name, String field, Kind kind, List<Parameter> types) {}

  private static final List<Option> OPTIONS =
      List.of(
          new Option(Parameter.HTTP, "HTTP", Kind.TEXT, TYPES),
          new Option(Parameter.TCP, "TCP", Kind.TEXT, TYPES),
          new Option(Parameter.GRPC, "GRPC", Kind.TEXT, TYPES),
          new Option(Parameter.CHECK_TTL, "TTL", Kind.DURATION, TYPES),
          new Option(Parameter.INTERVAL, "Interval", Kind.DURATION, PROBES),
          new Option(Parameter.TIMEOUT, "Timeout", Kind.DURATION, PROBES),
          new Option(Parameter.GRACE, "GracePeriod", Kind.DURATION, TYPES),
          new Option(
              Parameter.TLS_SKIP_VERIFY,
              "TLSSkipVerify",
              Kind.FLAG,
              List.of(Parameter.HTTP, Parameter.GRPC)),
          new Option(Parameter.GRPC_USE_TLS, "GRPCUseTLS", Kind.FLAG, List.of(Parameter.GRPC)),
          new Option(Parameter.EXPECT_STATUS, "ExpectStatus", Kind.NUMBERS, HTTP),
          new Option(Parameter.EXPECT_BODY, "ExpectBody", Kind.TEXT, HTTP),
          new Option(Parameter.REJECT_BODY, "RejectBody", Kind.TEXT, HTTP));

  private static final JsonMapping<CheckDefinition> INTERVAL =
      JsonMapping.of(CheckDefinition.class).field("Interval");

  private static final String DEFAULT_INTERVAL = "10s";

  private BindingReader() {}

  /// Returns null if the request has none of the [KvParameters#BINDING].
  static @Nullable Binding fromParameters(ApiRequest request) {
    QueryString query = request.query();
    if (query.isEmpty() || Stream.of(KvParameters.BINDING).noneMatch(query::has)) {
      return null;
    }
    if (query.has(Parameter.NO_CHECKS)) {
      KvParameters.refuseConflict(query, KvParameters.BINDING);
      return KvParameters.flag(query, Parameter.NO_CHECKS) ? Binding.NONE : null;
    }
    List<CheckRef> checks = new ArrayList<>();
    for (String text : query.all(Parameter.CHECK)) {
      int slash = text.indexOf('/');
      checks.add(named(request, text.substring(0, Math.max(slash, 0)), text.substring(slash + 1)));
    }
    Duration deleteAfter =
        query.has(Parameter.DELETE_AFTER) ? duration(query, Parameter.DELETE_AFTER) : Duration.ZERO;
    ObjectNode fields = ownFields(query);
    try {
      return binding(
          checks,
          own(
              request,
              fields.isEmpty() ? null : JsonObject.of(fields),
              query.has(Parameter.PROBE_FROM) ? text(query, Parameter.PROBE_FROM) : ""),
          deleteAfter);
    } catch (JsonDecodeException e) {
      throw ApiRequest.badRequest("Invalid check: " + e.getMessage());
    }
  }

  /// Reads an object with the fields `Checks`, `Check`, `ProbeFrom` and `DeleteAfter`.
  public static Binding fromJson(ApiRequest request, JsonObject fields) throws JsonDecodeException {
    fields.onlyKnows(List.of("Checks", "Check", "ProbeFrom", "DeleteAfter"));
    List<CheckRef> checks = new ArrayList<>();
    for (JsonObject check : fields.objects("Checks")) {
      check.onlyKnows(List.of("Node", "CheckID"));
      checks.add(named(request, check.text("Node"), check.text("CheckID")));
    }
    Duration deleteAfter = fields.duration("DeleteAfter");
    JsonObject own = fields.object("Check");
    return binding(
        checks,
        own(request, own, fields.text("ProbeFrom")),
        deleteAfter == null || deleteAfter.isZero()
            ? Duration.ZERO
            : KvParameters.ttl("DeleteAfter", GoDuration.format(deleteAfter)));
  }

  private static Binding binding(
      List<CheckRef> checks, @Nullable OwnCheck own, Duration deleteAfter) {
    if (checks.size() > Binding.MAX_CHECKS) {
      throw ApiRequest.badRequest("Invalid check: a key can name at most " + Binding.MAX_CHECKS);
    }
    var binding = new Binding(checks.stream().distinct().toList(), own, deleteAfter);
    if (binding.isEmpty() && !deleteAfter.isZero()) {
      throw ApiRequest.badRequest("Invalid binding: a key without checks is never critical");
    }
    return binding;
  }

  private static CheckRef named(ApiRequest request, String node, String id) {
    if (id.isEmpty()) {
      throw ApiRequest.badRequest("Invalid check: the ID is missing");
    }
    return new CheckRef(node.isEmpty() ? agentNode(request) : node, id);
  }

  /// @param probeFrom empty for the default. An agent that takes agentless registrations may be any
  ///   one behind a load balancer, so it leaves probes to the servers.
  private static @Nullable OwnCheck own(
      ApiRequest request, @Nullable JsonObject fields, String probeFrom)
      throws JsonDecodeException {
    if (!List.of("", "agent", "servers").contains(probeFrom)) {
      throw KvParameters.invalid("probe-from", probeFrom, "agent or servers");
    }
    CheckDefinition definition = fields == null ? null : definition(fields);
    if (!probeFrom.isEmpty() && (definition == null || definition.type() == Probe.Type.TTL)) {
      throw ApiRequest.badRequest(
          "Invalid probe-from: needs a check of the type " + choices(PROBES));
    }
    if (definition == null) {
      return null;
    }
    String target = definition.probe().target();
    if (target.contains(ProbeTarget.VALUE) && !ProbeTarget.followsValue(target)) {
      throw ApiRequest.badRequest(
          "Invalid check: {value} stands for HOST:PORT and for no other part of the target,"
              + " as in tcp={value} or http=http://{value}/ready");
    }
    boolean fromServers =
        probeFrom.isEmpty()
            ? request.head().settings().agentless() && definition.type() != Probe.Type.TTL
            : probeFrom.equals("servers");
    if (!fromServers) {
      return OwnChecks.of(agentNode(request), definition);
    }
    if (RefusedAddresses.containsTarget(target)) {
      throw ApiRequest.badRequest("Invalid check: " + ProbeTarget.NOT_FROM_SERVERS);
    }
    return OwnChecks.of(OwnCheck.SERVERS, definition);
  }

  private static CheckDefinition definition(JsonObject fields) throws JsonDecodeException {
    if (CheckJson.hasInvalidStatus(fields)) {
      throw ApiRequest.badRequest("Bad check status");
    }
    CheckDefinition definition = CheckJson.REQUEST.read(fields);
    if (definition.type() != Probe.Type.TTL && definition.interval().isZero()) {
      ObjectNode interval = JsonNodeFactory.instance.objectNode().put("Interval", DEFAULT_INTERVAL);
      definition = INTERVAL.readOver(definition, JsonObject.of(interval));
    }
    Optional<String> fault = OwnChecks.fault(definition);
    if (fault.isEmpty()) {
      fault = ProbeTargets.fault(definition.probe());
    }
    if (fault.isPresent()) {
      throw ApiRequest.badRequest("Invalid check: " + fault.get());
    }
    return definition;
  }

  /// In another datacenter, the agent's name would mean another node, or none.
  private static String agentNode(ApiRequest request) {
    if (!request.head().agentDatacenter().equals(request.api().config().datacenter())) {
      throw ApiRequest.badRequest(
          "Invalid check: a key of another datacenter can only name checks with their node");
    }
    if (request.head().nodeName().isEmpty()) {
      throw new ApiException(
          ErrorKind.FORBIDDEN, Denial.PHRASE + ": the forwarding agent may not act for its node");
    }
    return request.head().nodeName();
  }

  private static ObjectNode ownFields(QueryString query) {
    KvParameters.refuseConflict(query, TYPES.toArray(Parameter[]::new));
    ObjectNode fields = JsonNodeFactory.instance.objectNode();
    for (Option option : OPTIONS) {
      Parameter name = option.name();
      if (!query.has(name)) {
        continue;
      }
      if (option.types().stream().noneMatch(query::has)) {
        throw ApiRequest.badRequest(
            "Invalid " + name + ": needs the parameter " + choices(option.types()));
      }
      switch (option.kind()) {
        case TEXT -> fields.put(option.field(), text(query, name));
        case DURATION -> fields.put(option.field(), GoDuration.format(duration(query, name)));
        case FLAG -> fields.put(option.field(), KvParameters.flag(query, name));
        case NUMBERS -> addStatusCodes(query, name, fields.putArray(option.field()));
      }
    }
    return fields;
  }

  private static String choices(List<Parameter> parameters) {
    return Choices.list(parameters.stream().map(Parameter::key).toList());
  }

  private static String text(QueryString query, Parameter name) {
    String text = KvParameters.single(query, name);
    if (text.isEmpty()) {
      throw ApiRequest.badRequest("Invalid " + name + ": the value is missing");
    }
    return text;
  }

  private static Duration duration(QueryString query, Parameter name) {
    return KvParameters.ttl(name.key(), KvParameters.single(query, name));
  }

  private static void addStatusCodes(QueryString query, Parameter name, ArrayNode codes) {
    String text = KvParameters.single(query, name);
    for (String code : Splitter.split(text, ',')) {
      if (!code.matches("[0-9]{3}")) {
        throw KvParameters.invalid(name.key(), text, "status codes such as 200,204");
      }
      codes.add(Integer.parseInt(code));
    }
  }
}
