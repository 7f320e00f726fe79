package org.consulkv.testkit.records;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// Varies every component of a record, so that a test of a comparison or a format fails when a new
/// component is forgotten.
public final class RecordVariants {
  /// Texts with a syntax, by the name of their component.
  private static final Map<String, String> TEXT_FORMATS =
      Map.of(
          "config",
          "{\"a\":#}",
          "arguments",
          "{\"a\":#}",
          "expose",
          "{\"Paths\":[{\"ListenerPort\":#}]}",
          "ttl",
          "#0s");

  private RecordVariants() {}

  /// Returns a record in which every component is set. Each collection has one element, and a
  /// sealed interface is represented by its first record that has components.
  public static <R> R sample(Class<R> type) {
    return type.cast(build(type, "", (path, leaf) -> value(path, leaf, 1)));
  }

  /// Returns copies of [#sample] that differ from it in one value, by the path of that value, such
  /// as `mesh.proxy.upstreams.datacenter`.
  public static <R> Map<String, R> variants(Class<R> type) {
    List<String> paths = new ArrayList<>();
    build(
        type,
        "",
        (path, leaf) -> {
          paths.add(path);
          return value(path, leaf, 1);
        });
    Map<String, R> variants = new LinkedHashMap<>();
    for (String varied : paths) {
      variants.put(
          varied.substring(1),
          type.cast(
              build(type, "", (path, leaf) -> value(path, leaf, path.equals(varied) ? 2 : 1))));
    }
    return variants;
  }

  /// Converts a record.
  public interface Conversion<R, V> {
    V apply(R record) throws Exception;
  }

  /// Returns the paths of the values that a round trip through a format loses or changes.
  public static <R> Set<String> lost(Class<R> type, Conversion<R, R> roundTrip) throws Exception {
    Set<String> lost = new LinkedHashSet<>();
    for (R variant : variants(type).values()) {
      Map<String, List<Object>> after = values(roundTrip.apply(variant));
      values(variant)
          .forEach((path, values) -> {
            if (!values.equals(after.get(path))) {
              lost.add(path.substring(1));
            }
          });
    }
    return lost;
  }

  /// Returns the paths of the values on which a result, such as a hash or a text, does not depend.
  public static <R> Set<String> unseen(Class<R> type, Conversion<R, ?> view) throws Exception {
    Object usual = view.apply(sample(type));
    Set<String> unseen = new LinkedHashSet<>();
    for (Map.Entry<String, R> variant : variants(type).entrySet()) {
      if (Objects.deepEquals(usual, view.apply(variant.getValue()))) {
        unseen.add(variant.getKey());
      }
    }
    return unseen;
  }

  private static Map<String, List<Object>> values(Object record)
      throws ReflectiveOperationException {
    Map<String, List<Object>> values = new LinkedHashMap<>();
    collect(record, "", values);
    return values;
  }

  private static void collect(@Nullable Object value, String path, Map<String, List<Object>> values)
      throws ReflectiveOperationException {
    switch (value) {
      case null -> {}
      case Optional<?> optional -> collect(optional.orElse(null), path, values);
      case byte[] array -> collect(Bytes.owning(array), path, values);
      case Collection<?> all -> {
        for (Object each : all) {
          collect(each, path, values);
        }
      }
      case Map<?, ?> map -> {
        collect(map.keySet(), path + ".key", values);
        collect(map.values(), path, values);
      }
      case Record record -> {
        for (RecordComponent each : record.getClass().getRecordComponents()) {
          var accessor = each.getAccessor();
          accessor.setAccessible(true);
          collect(accessor.invoke(record), path + "." + each.getName(), values);
        }
      }
      default -> values.computeIfAbsent(path, _ -> new ArrayList<>()).add(value);
    }
  }

  private interface Leaves {
    Object at(String path, Class<?> type);
  }

  private static Object build(Type type, String path, Leaves leaves) {
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      Object element = build(arguments[arguments.length - 1], path, leaves);
      if (generic.getRawType().equals(Map.class)) {
        return Map.of(build(arguments[0], path + ".key", leaves), element);
      }
      return generic.getRawType().equals(Optional.class) ? Optional.of(element) : List.of(element);
    }
    Class<?> plain = (Class<?>) type;
    if (plain.isSealed()) {
      return build(
          Stream.of(plain.getPermittedSubclasses())
              .filter(kind -> kind.getRecordComponents().length > 0)
              .findFirst()
              .orElseThrow(),
          path,
          leaves);
    }
    if (!plain.isRecord()) {
      return leaves.at(path, plain);
    }
    RecordComponent[] components = plain.getRecordComponents();
    Object[] values =
        Stream.of(components)
            .map(each -> build(each.getGenericType(), path + "." + each.getName(), leaves))
            .toArray();
    try {
      var constructor =
          plain.getDeclaredConstructor(
              Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalArgumentException("cannot create " + plain + " at " + path, e);
    }
  }

  /// @param number 1 or 2, which give different values
  private static Object value(String path, Class<?> type, int number) {
    String format = TEXT_FORMATS.get(path.substring(path.lastIndexOf('.') + 1));
    if (type == String.class && format != null) {
      return format.replace("#", String.valueOf(number));
    }
    if (type == byte[].class) {
      return ((Bytes) value(path, Bytes.class, number)).shared();
    }
    if (type.isEnum()) {
      return type.getEnumConstants()[number - 1];
    }
    @Nullable Object value =
        Stream.<Map.Entry<Class<?>, Object>>of(
                Map.entry(String.class, "text" + number),
                Map.entry(boolean.class, number == 1),
                Map.entry(int.class, number),
                Map.entry(Integer.class, number),
                Map.entry(long.class, (long) number),
                Map.entry(double.class, (double) number),
                Map.entry(Double.class, (double) number),
                Map.entry(Bytes.class, Bytes.utf8("bytes" + number)),
                Map.entry(UUID.class, new UUID(number, number)),
                Map.entry(Duration.class, Duration.ofSeconds(number)),
                Map.entry(Instant.class, Instant.ofEpochSecond(number)))
            .filter(entry -> entry.getKey().equals(type))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse(null);
    if (value == null) {
      throw new IllegalArgumentException("add values of " + type + " to RecordVariants");
    }
    return value;
  }
}
