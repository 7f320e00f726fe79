package org.consulkv.config.definition;

import static org.consulkv.server.discovery.agentless.AgentlessRegistration.MAX_DEFINITION_BYTES;
import static org.consulkv.server.discovery.agentless.AgentlessRegistration.MAX_DURATION;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.server.discovery.checks.ResultValidator;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.kv.Binding.OwnCheck;

/// Converts between the definition of a check and the form in which the servers store the own check
/// of a key, or a check of an agentless instance.
public final class OwnChecks {
  /// The types that execute nothing on the agent's machine and read nothing of its state.
  private static final Set<Probe.Type> TYPES =
      Set.of(Probe.Type.HTTP, Probe.Type.TCP, Probe.Type.GRPC, Probe.Type.TTL);

  /// The leader also runs these for agentless instances.
  private static final Set<Probe.Type> FURTHER_TYPES = Set.of(Probe.Type.UDP, Probe.Type.H2PING);

  private static final Pattern USER_INFO = Pattern.compile("(?<=://)[^/?#]*@");

  /// A request may contain the stored JSON as it is.
  private static final JsonMapping<CheckDefinition> STORED =
      CheckJson.REQUEST.without("ID", "Token", "ServiceID", "H2PingUseTLS");

  /// Sorts the headers, so that equal definitions have equal bytes.
  private static final JsonMapping<CheckDefinition> CANONICAL =
      STORED.change(
          "Header",
          JsonTypes.TEXTS.map().<Map<String, List<String>>>as(TreeMap::new, header -> header));

  /// Only this type needs the field, whose default is not that of an empty definition.
  private static final JsonMapping<CheckDefinition> H2PING =
      CheckJson.REQUEST.without("ID", "Token", "ServiceID");

  private OwnChecks() {}

  /// Returns why a key cannot have this check; empty if it can.
  public static Optional<String> fault(CheckDefinition definition) {
    if (!TYPES.contains(definition.type()) || !hasStorableType(definition)) {
      return Optional.of(
          "a key's own check must have exactly one of HTTP, TCP, GRPC and TTL; register a check of"
              + " another type with the agent, and name it");
    }
    if (!definition.serviceId().isEmpty()
        || !definition.token().isEmpty()
        || !definition.deregisterAfter().isZero()) {
      return Optional.of(
          "a key's own check has no ServiceID, Token or DeregisterCriticalServiceAfter");
    }
    return limitFault(definition);
  }

  /// Whether the check has exactly one type, which executes nothing and reads no local state.
  static boolean hasStorableType(CheckDefinition definition) {
    return (TYPES.contains(definition.type()) || FURTHER_TYPES.contains(definition.type()))
        && !definition.probe().hasSeveralTypes()
        && definition.probe().dockerContainerId().isEmpty();
  }

  /// Returns why the servers do not store a check of a storable type; empty if they do.
  static Optional<String> limitFault(CheckDefinition definition) {
    if (definition.outputMaxSize() > ResultValidator.MAX_OUTPUT_LENGTH) {
      return Optional.of("OutputMaxSize must be at most " + ResultValidator.MAX_OUTPUT_LENGTH);
    }
    if (definition.ttl().compareTo(MAX_DURATION) > 0
        || definition.interval().compareTo(MAX_DURATION) > 0
        || definition.gracePeriod().compareTo(MAX_DURATION) > 0) {
      return Optional.of("TTL, Interval and GracePeriod must be at most 87600h");
    }
    if (STORED.bytes(definition).length > MAX_DEFINITION_BYTES) {
      return Optional.of("the definition is longer than " + MAX_DEFINITION_BYTES + " bytes");
    }
    return definition.fault().or(() -> FoldedName.problem("target", target(definition)));
  }

  /// @param node the node whose agent runs the check
  /// @param definition one without a [#fault]; its id is dropped
  public static OwnCheck of(String node, CheckDefinition definition) {
    return new OwnCheck(
        node,
        definition.type().text(),
        target(definition),
        Bytes.owning(
            (definition.type() == Probe.Type.H2PING ? H2PING : CANONICAL).bytes(definition)),
        definition.type() == Probe.Type.TTL ? definition.ttl() : Duration.ZERO,
        definition.initialStatus().text(),
        definition.gracePeriod());
  }

  /// Returns the definition, without an id.
  ///
  /// @throws IllegalArgumentException if it is malformed, or one that the servers do not store
  public static CheckDefinition definition(OwnCheck own) {
    CheckDefinition definition;
    try {
      JsonObject fields = JsonObject.of(JsonReader.read(own.definition().shared()));
      definition =
          (own.type().equals(Probe.Type.H2PING.text()) ? H2PING : STORED)
              .readOver(CheckDefinition.EMPTY, fields);
    } catch (JsonDecodeException e) {
      throw new IllegalArgumentException("malformed definition: " + e.getMessage(), e);
    }
    Optional<String> fault =
        hasStorableType(definition) ? limitFault(definition) : fault(definition);
    if (fault.isPresent()) {
      throw new IllegalArgumentException(fault.get());
    }
    return definition;
  }

  /// The target is shown to more callers than the definition, so it has no password.
  public static String target(CheckDefinition definition) {
    String target = definition.probe().target();
    return definition.type() == Probe.Type.HTTP
        ? USER_INFO.matcher(target).replaceFirst("")
        : target;
  }
}
