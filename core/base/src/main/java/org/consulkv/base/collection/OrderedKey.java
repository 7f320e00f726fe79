package org.consulkv.base.collection;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Makes any value a key that a hash table finds fast among many with the same hash code.
///
/// Texts with equal hash codes are easy to make. `HashMap` keeps such keys in a tree, which it can
/// search only if their class implements `Comparable` of itself. So a record that is a key
/// implements that with [#compare], and other keys are wrapped in this class. The class has no type
/// parameter, because `HashMap` does not recognize a generic `Comparable`.
///
/// The order has no meaning, except that equal values compare as 0. Other values may do so too,
/// which costs only time: those that are neither comparable, collections, nor our records with the
/// generated `equals`. The order uses reflection, but a table asks for it only after collisions.
public record OrderedKey(Object value) implements Comparable<OrderedKey> {
  private static final ClassValue<List<Method>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<Method> computeValue(Class<?> type) {
          List<Method> accessors =
              Stream.of(type.getRecordComponents()).map(RecordComponent::getAccessor).toList();
          accessors.forEach(accessor -> accessor.setAccessible(true));
          return accessors;
        }
      };

  /// Whether a record is ours and has the generated `equals`, which the compiler declares as final.
  private static final ClassValue<Boolean> IS_PLAIN_RECORD =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          return type.getName().startsWith("org.consulkv.")
              && Stream.of(type.getDeclaredMethods())
                  .anyMatch(
                      it -> it.getName().equals("equals") && Modifier.isFinal(it.getModifiers()));
        }
      };

  /// Returns a key that consists of several parts.
  public static OrderedKey of(Object... parts) {
    return new OrderedKey(List.of(parts));
  }

  /// Compares two records of one class by all their components.
  public static <R extends Record> int compare(R one, R other) {
    for (Method accessor : ACCESSORS.get(one.getClass())) {
      try {
        int order = order(accessor.invoke(one), accessor.invoke(other));
        if (order != 0) {
          return order;
        }
      } catch (ReflectiveOperationException e) {
        throw new LinkageError("cannot call " + accessor, e);
      }
    }
    return 0;
  }

  @Override
  public int compareTo(OrderedKey other) {
    return order(value, other.value);
  }

  // Caches need these two in every request. The generated ones are slow until they are compiled.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof OrderedKey that && value.equals(that.value);
  }

  @Override
  public int hashCode() {
    return value.hashCode();
  }

  @SuppressWarnings("unchecked") // both values have the same class
  private static int order(@Nullable Object one, @Nullable Object other) {
    if (one == null || other == null) {
      return Boolean.compare(one != null, other != null);
    }
    if (kind(one) != kind(other)) {
      return kind(one).getName().compareTo(kind(other).getName());
    }
    return switch (one) {
      case List<?> list -> inSequence(list, (List<?>) other);
      case Set<?> set -> inSequence(sorted(set), sorted((Set<?>) other));
      case Map<?, ?> map -> order(map.entrySet(), ((Map<?, ?>) other).entrySet());
      case Map.Entry<?, ?> entry -> {
        var that = (Map.Entry<?, ?>) other;
        int order = order(entry.getKey(), that.getKey());
        yield order != 0 ? order : order(entry.getValue(), that.getValue());
      }
      case Optional<?> optional -> order(optional.orElse(null), ((Optional<?>) other).orElse(null));
      case Comparable<?> comparable -> ((Comparable<Object>) comparable).compareTo(other);
      case Record fields when IS_PLAIN_RECORD.get(one.getClass()) ->
          compare(fields, (Record) other);
      default -> 0;
    };
  }

  /// Returns the type within which a value can equal another.
  private static Class<?> kind(Object value) {
    return switch (value) {
      case List<?> _ -> List.class;
      case Set<?> _ -> Set.class;
      case Map<?, ?> _ -> Map.class;
      case Map.Entry<?, ?> _ -> Map.Entry.class;
      case Comparable<?> _, Record _, Optional<?> _ -> value.getClass();
      default -> Object.class;
    };
  }

  private static List<?> sorted(Collection<?> elements) {
    return elements.stream().sorted(OrderedKey::order).toList();
  }

  private static int inSequence(List<?> one, List<?> other) {
    int order = Integer.compare(one.size(), other.size());
    Iterator<?> others = other.iterator();
    for (Iterator<?> ones = one.iterator(); order == 0 && ones.hasNext(); ) {
      order = order(ones.next(), others.next());
    }
    return order;
  }
}
