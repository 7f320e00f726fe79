package org.consulkv.state;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.jspecify.annotations.Nullable;

/// Estimates the memory of a row or command from its record components, so that none can be
/// forgotten. The result is the same on all servers. What several records share counts for each.
public final class HeapSize {
  private static final int OBJECT_BYTES = 16;
  private static final int REFERENCE_BYTES = 4;
  private static final int MAP_ENTRY_BYTES = 40;
  private static final int MAX_INSPECTED_CHARS = 256;

  /// The accessors of a record's components that refer to objects. They are method handles, because
  /// the launcher makes each call by reflection a slow native one.
  private static final ClassValue<List<MethodHandle>> ACCESSORS =
      new ClassValue<>() {
        @Override
        protected List<MethodHandle> computeValue(Class<?> type) {
          return Stream.of(type.getRecordComponents())
              .filter(component -> !component.getType().isPrimitive())
              .map(component -> handle(component.getAccessor()))
              .toList();
        }
      };

  private HeapSize() {}

  public static long of(@Nullable Object value) {
    return switch (value) {
      case null -> 0;
      case String text -> text.isEmpty() ? 0 : 2L * OBJECT_BYTES + bytesOf(text);
      case Bytes bytes -> 2L * OBJECT_BYTES + bytes.length();
      case byte[] array -> (long) OBJECT_BYTES + array.length;
      case Collection<?> items -> ofAll(items, REFERENCE_BYTES);
      case Map<?, ?> map -> ofAll(map.keySet(), MAP_ENTRY_BYTES) + ofAll(map.values(), 0);
      case Optional<?> optional -> of(optional.orElse(null));
      case Record row -> ofComponents(row);
      default -> OBJECT_BYTES;
    };
  }

  /// Long texts are not inspected, because a command can repeat one many times.
  private static long bytesOf(String text) {
    if (text.length() > MAX_INSPECTED_CHARS) {
      return 2L * text.length();
    }
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) > 0xff) {
        return 2L * text.length();
      }
    }
    return text.length();
  }

  private static long ofAll(Collection<?> items, int bytesPerItem) {
    long bytes = OBJECT_BYTES;
    for (Object item : items) {
      bytes += bytesPerItem + of(item);
    }
    return bytes;
  }

  private static long ofComponents(Record row) {
    long bytes = OBJECT_BYTES;
    for (MethodHandle accessor : ACCESSORS.get(row.getClass())) {
      bytes += REFERENCE_BYTES + of(read(accessor, row));
    }
    return bytes;
  }

  private static MethodHandle handle(Method accessor) {
    try {
      accessor.setAccessible(true);
      return MethodHandles.lookup().unreflect(accessor).asType(MethodType.genericMethodType(1));
    } catch (IllegalAccessException e) {
      throw new Invariant.Broken("cannot access " + accessor + ": " + e);
    }
  }

  private static @Nullable Object read(MethodHandle accessor, Object row) {
    try {
      return (Object) accessor.invokeExact(row);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new Invariant.Broken("cannot read a component of " + row.getClass() + ": " + e);
    }
  }
}
