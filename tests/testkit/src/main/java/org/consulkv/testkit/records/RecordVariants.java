package org.consulkv.testkit.records;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.consulkv.ports.Bytes;
import org.jspecify.annotations.Nullable;

/// Varies every component of a record, so that a test of a comparison or a format fails when a new
/// component is forgotten.
public final class RecordVariants {
  private RecordVariants() {}

  /// Returns a record in which every component is set. Each collection has one element, and a
  /// sealed interface is represented by its first record that has components.
  public static <R> R sample(Class<R> type) {
    return type.cast(value(type, 1));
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
          return value(leaf, 1);
        });
    Map<String, R> variants = new LinkedHashMap<>();
    for (String varied : paths) {
      variants.put(
          varied.substring(1),
          type.cast(build(type, "", (path, leaf) -> value(leaf, path.equals(varied) ? 2 : 1))));
    }
    return variants;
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
  private static Object value(Class<?> type, int number) {
    if (type.isRecord()) {
      return build(type, "", (_, leaf) -> value(leaf, number));
    }
    if (type.isEnum()) {
      return type.getEnumConstants()[number - 1];
    }
    @Nullable Object value =
        Stream.<Map.Entry<Class<?>, Object>>of(
                Map.entry(String.class, "text" + number),
                Map.entry(boolean.class, number == 1),
                Map.entry(int.class, number),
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
