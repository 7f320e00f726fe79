package org.consulkv.testkit.records;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// Gives every component of a record, one at a time, each value that a binary format might lose:
/// defaults, limits of numbers, null, empty and longer collections, every constant of an enum, and
/// every record of a sealed interface. Unlike [RecordVariants], it ignores what makes sense.
public final class RecordExtremes {
  private static final Bytes LIKE_A_HASH = Bytes.utf8("b".repeat(32));
  private static final List<Object> INTS = List.of(1, 0, -1, Integer.MIN_VALUE, Integer.MAX_VALUE);
  private static final List<Object> DOUBLES = List.of(1.5, 0.0, -0.0, Double.NaN, Double.MIN_VALUE);

  /// The first value of each type is an ordinary one.
  private static final Map<Class<?>, List<Object>> VALUES =
      Map.ofEntries(
          Map.entry(String.class, List.of("text", "", "\0Größe 😀")),
          Map.entry(boolean.class, List.of(true, false)),
          Map.entry(int.class, INTS),
          Map.entry(Integer.class, INTS),
          Map.entry(long.class, List.of(1L, 0L, -1L, Long.MIN_VALUE, Long.MAX_VALUE)),
          Map.entry(double.class, DOUBLES),
          Map.entry(Double.class, DOUBLES),
          Map.entry(
              Bytes.class, List.of(LIKE_A_HASH, Bytes.EMPTY, Bytes.owning(new byte[] {0, -1}))),
          Map.entry(UUID.class, List.of(new UUID(1, 2), new UUID(0, 0), new UUID(-1, -1))),
          Map.entry(
              Duration.class,
              List.of(
                  Duration.ofSeconds(1),
                  Duration.ZERO,
                  Duration.ofNanos(-1),
                  Duration.ofNanos(Long.MAX_VALUE))),
          Map.entry(
              Instant.class,
              List.of(Instant.ofEpochSecond(1), Instant.EPOCH, Instant.MIN, Instant.MAX)));

  /// @param path the component that differs from the ordinary value, and how
  private record Variant(String path, @Nullable Object value) {}

  /// The records that are being built, to end the recursion of types that contain themselves.
  private final List<Class<?>> enclosing = new ArrayList<>();

  private RecordExtremes() {}

  /// Returns instances of a record or sealed interface by a description, such as
  /// `Service.tags=null`. It omits those that a constructor rejects.
  public static <R> Map<String, R> of(Class<R> type) {
    Map<String, R> instances = new LinkedHashMap<>();
    for (Variant variant : new RecordExtremes().variants(type)) {
      instances.put(type.getSimpleName() + variant.path(), type.cast(variant.value()));
    }
    if (instances.isEmpty()) {
      throw new IllegalArgumentException("cannot create " + type);
    }
    return instances;
  }

  private List<Variant> variants(AnnotatedType type) {
    List<Variant> variants =
        new ArrayList<>(
            type.getType() instanceof ParameterizedType generic
                ? containers(
                    (Class<?>) generic.getRawType(),
                    ((AnnotatedParameterizedType) type).getAnnotatedActualTypeArguments())
                : variants((Class<?>) type.getType()));
    if (type.isAnnotationPresent(Nullable.class)) {
      variants.add(new Variant("=null", null));
    }
    return variants;
  }

  private List<Variant> variants(Class<?> type) {
    if (type.isRecord()) {
      return Collections.frequency(enclosing, type) > 1 ? List.of() : records(type);
    }
    if (type.isSealed() && !type.isEnum()) {
      return Stream.of(type.getPermittedSubclasses())
          .flatMap(kind -> under(":" + kind.getSimpleName(), variants(kind)))
          .toList();
    }
    if (type.isInterface() && !VALUES.containsKey(type)) {
      // An open interface is represented by the records that are declared with it.
      List<Variant> declared =
          Stream.of(type.getNestHost().getNestMembers())
              .filter(kind -> kind.isRecord() && type.isAssignableFrom(kind))
              .flatMap(kind -> under(":" + kind.getSimpleName(), variants(kind)))
              .toList();
      if (!declared.isEmpty()) {
        return declared;
      }
    }
    if (type == byte[].class) {
      return variants(Bytes.class).stream()
          .map(each -> new Variant(each.path(), ((Bytes) requireNonNull(each.value())).shared()))
          .toList();
    }
    List<?> values = type.isEnum() ? List.of(type.getEnumConstants()) : VALUES.get(type);
    if (values == null) {
      throw new IllegalArgumentException("add values of " + type + " to RecordExtremes");
    }
    return values.stream().map(value -> new Variant("=" + value, value)).toList();
  }

  private static Stream<Variant> under(String path, List<Variant> variants) {
    return variants.stream().map(variant -> new Variant(path + variant.path(), variant.value()));
  }

  private List<Variant> containers(Class<?> type, AnnotatedType[] arguments) {
    List<Variant> variants = new ArrayList<>();
    List<Object> all = new ArrayList<>();
    for (Variant element : variants(arguments[arguments.length - 1])) {
      List<Object> one = List.of(requireNonNull(element.value()));
      variants.add(new Variant("[0]" + element.path(), container(type, one)));
      all.addAll(one);
    }
    variants.add(new Variant("=all", container(type, all)));
    variants.add(new Variant("=empty", container(type, List.of())));
    return variants;
  }

  private static Object container(Class<?> type, List<Object> elements) {
    if (type == Map.class) {
      Map<String, Object> map = new TreeMap<>();
      elements.forEach(element -> map.put(map.isEmpty() ? "" : "key" + map.size(), element));
      return map;
    }
    return type == Optional.class ? elements.stream().findFirst() : List.copyOf(elements);
  }

  private List<Variant> records(Class<?> type) {
    RecordComponent[] components = type.getRecordComponents();
    enclosing.add(type);
    List<List<Variant>> choices =
        Stream.of(components).map(component -> variants(component.getAnnotatedType())).toList();
    enclosing.removeLast();

    @Nullable Object[] ordinary = choices.stream().map(each -> each.getFirst().value()).toArray();
    for (int i = 0; i < components.length && create(type, ordinary) == null; i++) {
      if (components[i].getAnnotatedType().isAnnotationPresent(Nullable.class)) {
        ordinary[i] = null; // it depends on other components
      }
    }
    List<Variant> variants = new ArrayList<>();
    variants.add(new Variant("", create(type, ordinary)));
    for (int i = 0; i < components.length; i++) {
      for (Variant choice : choices.get(i)) {
        @Nullable Object[] values = ordinary.clone();
        values[i] = choice.value();
        variants.add(
            new Variant("." + components[i].getName() + choice.path(), create(type, values)));
      }
    }
    variants.removeIf(variant -> variant.value() == null);
    return variants;
  }

  /// Returns null if the constructor rejects the values.
  private static @Nullable Object create(Class<?> type, @Nullable Object[] values) {
    try {
      var constructor =
          type.getDeclaredConstructor(
              Stream.of(type.getRecordComponents())
                  .map(RecordComponent::getType)
                  .toArray(Class<?>[]::new));
      constructor.setAccessible(true);
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException e) {
      if (e instanceof InvocationTargetException
          && e.getCause() instanceof IllegalArgumentException) {
        return null;
      }
      throw new IllegalStateException("cannot create " + type, e);
    }
  }
}
