package org.consulkv.state.store;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.kv.SyncTable;
import org.consulkv.testkit.seed.Gen;
import org.jspecify.annotations.Nullable;

/// Builds commands of any type from their record components, with values that aim at the hub of a
/// [Crowd]: its name, no name at all, and the least and greatest numbers.
record AimedCommands(Gen gen, Snapshot state) {
  static final String HUB = "hub";

  /// The most rows that the leader lets one command expire or prune.
  private static final int BATCH = 2000;

  /// Ends the recursion of types that contain themselves.
  private static final int MAX_DEPTH = 6;

  /// Empty if a constructor has refused its values.
  Optional<Command> next(Class<? extends Command> type) throws ReflectiveOperationException {
    try {
      return Optional.of(type.cast(record(type, 0)));
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof IllegalArgumentException) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private Object record(Class<?> type, int depth) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    @Nullable Object[] values = new Object[components.length];
    for (int i = 0; i < values.length; i++) {
      RecordComponent component = components[i];
      boolean isNull =
          component.getAnnotatedType().isAnnotationPresent(Nullable.class) && gen.onceIn(2);
      values[i] = isNull ? null : value(component.getGenericType(), component.getName(), depth + 1);
    }
    var constructor =
        type.getDeclaredConstructor(
            Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
    constructor.setAccessible(true);
    return constructor.newInstance(values);
  }

  private Object value(Type type, String name, int depth) throws ReflectiveOperationException {
    if (type instanceof ParameterizedType generic) {
      if (generic.getRawType().equals(Map.class)) {
        return Map.of();
      }
      Optional<Object> element =
          depth > MAX_DEPTH || gen.onceIn(4)
              ? Optional.empty()
              : Optional.of(value(generic.getActualTypeArguments()[0], name, depth));
      return generic.getRawType().equals(Optional.class) ? element : element.stream().toList();
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isEnum()) {
      return gen.oneOf(List.of(plain.getEnumConstants()));
    }
    if (plain.isSealed()) {
      return value(gen.oneOf(List.of(plain.getPermittedSubclasses())), name, depth);
    }
    return plain.isRecord() ? record(plain, depth) : gen.oneOf(leaves(plain, name));
  }

  private List<?> leaves(Class<?> type, String name) {
    List<?> values =
        Map.<Class<?>, List<?>>of(
                String.class, texts(name),
                boolean.class, List.of(true, false),
                int.class, name.equals("version") ? List.of(state.version()) : List.of(0, 1, BATCH),
                Integer.class, List.of(0),
                long.class, numbers(name),
                double.class, List.of(0.0),
                Double.class, List.of(0.0),
                Bytes.class, List.of(Bytes.utf8(HUB), Bytes.EMPTY),
                UUID.class, List.of(Crowd.HUB_ID))
            .get(type);
    if (type == Duration.class) {
      return List.of(Duration.ZERO, Duration.ofDays(1));
    }
    if (type == Instant.class) {
      return List.of(Instant.ofEpochMilli(Crowd.NOW_MILLIS));
    }
    if (values == null) {
      throw new AssertionError("add values of " + type + " to AimedCommands");
    }
    return values;
  }

  private List<Long> numbers(String name) {
    return name.equals("parts")
        ? List.of(state.rows(SyncTable.TABLE).count())
        : List.of(0L, 1L, 10L, Crowd.LOG_BYTES, Long.MAX_VALUE / 2);
  }

  private List<String> texts(String name) {
    return switch (name) {
      case "node" -> List.of(HUB, HUB, AgentlessNode.NAME);
      case "status", "initialStatus" -> List.of(Check.CRITICAL, Check.PASSING);
      case "checkId" -> List.of(HUB, "", Check.NODE_MAINTENANCE);
      case "session" -> List.of(Crowd.HUB_ID.toString());
      case "kind" -> List.of(ConfigEntry.SERVICE_RESOLVER, ConfigEntry.PROXY_DEFAULTS);
      case "ownId" ->
          List.of(
              state.rows(AgentlessCheck.TABLE).stream()
                  .map(AgentlessCheck::registration)
                  .findFirst()
                  .orElse(HUB));
      case "config", "arguments", "expose" -> List.of("");
      default -> List.of(HUB, HUB, "");
    };
  }
}
