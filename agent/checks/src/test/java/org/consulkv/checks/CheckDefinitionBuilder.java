package org.consulkv.checks;

import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consulkv.checks.definition.CheckDefinition;
import org.jspecify.annotations.Nullable;

/// Builds a [CheckDefinition] for a test. All fields are optional; by default, H2PING uses TLS. A
/// new component needs no change here: use [#set].
///
/// Threading: confined to one thread.
public final class CheckDefinitionBuilder {
  private static final Map<Class<?>, Object> ZEROS =
      Map.of(
          String.class,
          "",
          boolean.class,
          false,
          int.class,
          0,
          Duration.class,
          Duration.ZERO,
          List.class,
          List.of(),
          Map.class,
          Map.of());

  private final @Nullable CheckDefinition base;
  private final Map<String, Object> values = new HashMap<>();

  public CheckDefinitionBuilder() {
    base = null;
    values.put("probe.h2pingUseTls", true);
  }

  public CheckDefinitionBuilder(CheckDefinition from) {
    base = from;
  }

  /// Sets the component at a path, such as `probe.tls.skipVerify`.
  public CheckDefinitionBuilder set(String path, Object value) {
    values.put(path, value);
    return this;
  }

  public CheckDefinitionBuilder thresholds(int passing, int warning, int critical) {
    return set("successBeforePassing", passing)
        .set("failuresBeforeWarning", warning)
        .set("failuresBeforeCritical", critical);
  }

  public CheckDefinitionBuilder id(String value) {
    return set("id", value);
  }

  public CheckDefinitionBuilder name(String value) {
    return set("name", value);
  }

  public CheckDefinitionBuilder serviceId(String value) {
    return set("serviceId", value);
  }

  public CheckDefinitionBuilder token(String value) {
    return set("token", value);
  }

  public CheckDefinitionBuilder ttl(Duration value) {
    return set("ttl", value);
  }

  public CheckDefinitionBuilder interval(Duration value) {
    return set("interval", value);
  }

  public CheckDefinitionBuilder timeout(Duration value) {
    return set("timeout", value);
  }

  public CheckDefinitionBuilder gracePeriod(Duration value) {
    return set("gracePeriod", value);
  }

  public CheckDefinitionBuilder outputMaxSize(int value) {
    return set("outputMaxSize", value);
  }

  public CheckDefinitionBuilder http(String value) {
    return set("probe.http", value);
  }

  public CheckDefinitionBuilder method(String value) {
    return set("probe.method", value);
  }

  public CheckDefinitionBuilder body(String value) {
    return set("probe.body", value);
  }

  public CheckDefinitionBuilder tcp(String value) {
    return set("probe.tcp", value);
  }

  public CheckDefinitionBuilder udp(String value) {
    return set("probe.udp", value);
  }

  public CheckDefinitionBuilder grpc(String value) {
    return set("probe.grpc", value);
  }

  public CheckDefinitionBuilder h2ping(String value) {
    return set("probe.h2ping", value);
  }

  public CheckDefinitionBuilder shell(String value) {
    return set("probe.shell", value);
  }

  public CheckDefinitionBuilder dockerContainerId(String value) {
    return set("probe.dockerContainerId", value);
  }

  public CheckDefinitionBuilder osService(String value) {
    return set("probe.osService", value);
  }

  public CheckDefinitionBuilder disableRedirects(boolean value) {
    return set("probe.disableRedirects", value);
  }

  public CheckDefinitionBuilder tcpUseTls(boolean value) {
    return set("probe.tcpUseTls", value);
  }

  public CheckDefinitionBuilder grpcUseTls(boolean value) {
    return set("probe.grpcUseTls", value);
  }

  public CheckDefinitionBuilder h2pingUseTls(boolean value) {
    return set("probe.h2pingUseTls", value);
  }

  public CheckDefinitionBuilder header(Map<String, List<String>> value) {
    return set("probe.header", value);
  }

  public CheckDefinitionBuilder args(List<String> value) {
    return set("probe.args", value);
  }

  public CheckDefinitionBuilder expectStatus(List<Integer> value) {
    return set("probe.expectations.statuses", value);
  }

  public CheckDefinitionBuilder expectBody(String value) {
    return set("probe.expectations.expectBody", value);
  }

  public CheckDefinitionBuilder rejectBody(String value) {
    return set("probe.expectations.rejectBody", value);
  }

  public CheckDefinitionBuilder certificateWarningDays(int value) {
    return set("probe.expectations.certificateWarningDays", value);
  }

  public CheckDefinitionBuilder aliasNode(String value) {
    return set("probe.alias.node", value);
  }

  public CheckDefinitionBuilder aliasService(String value) {
    return set("probe.alias.serviceId", value);
  }

  public CheckDefinitionBuilder tlsSkipVerify(boolean value) {
    return set("probe.tls.skipVerify", value);
  }

  public CheckDefinition build() {
    Map<String, Object> unused = new HashMap<>(values);
    try {
      CheckDefinition built = create(CheckDefinition.class, "", base, unused);
      if (!unused.isEmpty()) {
        throw new IllegalArgumentException("unknown components: " + unused.keySet());
      }
      return built;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static <R> R create(
      Class<R> type, String prefix, @Nullable Object from, Map<String, Object> unused)
      throws ReflectiveOperationException {
    RecordComponent[] components = Objects.requireNonNull(type.getRecordComponents());
    Class<?>[] types = new Class<?>[components.length];
    @Nullable Object[] arguments = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      String path = prefix + components[i].getName();
      types[i] = components[i].getType();
      Object old = from == null ? ZEROS.get(types[i]) : components[i].getAccessor().invoke(from);
      if (unused.containsKey(path)) {
        arguments[i] = unused.remove(path);
      } else {
        arguments[i] = types[i].isRecord() ? create(types[i], path + ".", old, unused) : old;
      }
    }
    return type.getConstructor(types).newInstance(arguments);
  }
}
