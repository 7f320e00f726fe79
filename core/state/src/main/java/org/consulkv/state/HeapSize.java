package org.consulkv.state;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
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

  private static final ClassValue<Shape> SHAPES =
      new ClassValue<>() {
        @Override
        protected Shape computeValue(Class<?> type) {
          return new Shape(type);
        }
      };

  private HeapSize() {}

  /// Measures the records of one class.
  private static final class Shape {
    /// The accessors of the components that refer to objects. They are method handles, because the
    /// launcher makes each call by reflection a slow native one.
    private final MethodHandle[] accessors;

    /// The constant `NONE` of the class, which most rows share; null if there is none.
    private final @Nullable Object none;

    private final long noneBytes;

    Shape(Class<?> type) {
      accessors =
          Stream.of(type.getRecordComponents())
              .filter(component -> !component.getType().isPrimitive())
              .map(component -> handle(component.getAccessor()))
              .toArray(MethodHandle[]::new);
      none = noneOf(type);
      noneBytes = none == null ? 0 : ofComponents(none);
    }

    @SuppressWarnings("ReferenceEquality") // an equal record has the same size, but takes longer
    long of(Object row) {
      return row == none ? noneBytes : ofComponents(row);
    }

    private long ofComponents(Object row) {
      long bytes = OBJECT_BYTES;
      for (MethodHandle accessor : accessors) {
        bytes += REFERENCE_BYTES + HeapSize.of(read(accessor, row));
      }
      return bytes;
    }
  }

  public static long of(@Nullable Object value) {
    if (value instanceof String text) {
      return text.isEmpty() ? 0 : 2L * OBJECT_BYTES + bytesOf(text);
    }
    // Tests for classes are much faster than those for interfaces. A switch over types is slower
    // still, and its first use would delay `consul validate`.
    if (value instanceof Record) {
      return SHAPES.get(value.getClass()).of(value);
    }
    if (value == null) {
      return 0;
    }
    if (value instanceof Bytes bytes) {
      return 2L * OBJECT_BYTES + bytes.length();
    }
    if (value instanceof byte[] array) {
      return (long) OBJECT_BYTES + array.length;
    }
    if (value instanceof Map<?, ?> map) {
      return ofEntries(map);
    }
    if (value instanceof Collection<?> items) {
      return ofAll(items);
    }
    return value instanceof Optional<?> optional ? of(optional.orElse(null)) : OBJECT_BYTES;
  }

  /// Estimates the memory of a query's result without the rows that it refers to. A text or an
  /// array counts up to a short length. Longer ones are those of rows, or their query has
  /// [reported][StateView#visitCopy] them.
  ///
  /// @param limitBytes the visit ends at this size, which is then the result
  public static long withoutRows(Object result, Schema schema, long limitBytes) {
    var visit = new ResultVisit(schema, limitBytes);
    visit.add(result);
    return Math.min(visit.bytes, limitBytes);
  }

  private static final class ResultVisit {
    private static final int MAX_OWN_TEXT_BYTES = 96;

    private final Schema schema;
    private final long limitBytes;
    private long bytes;

    ResultVisit(Schema schema, long limitBytes) {
      this.schema = schema;
      this.limitBytes = limitBytes;
    }

    void add(@Nullable Object value) {
      if (value == null || bytes >= limitBytes || schema.isRow(value)) {
        return;
      }
      switch (value) {
        case Record record -> {
          MethodHandle[] accessors = SHAPES.get(record.getClass()).accessors;
          bytes += OBJECT_BYTES + (long) REFERENCE_BYTES * accessors.length;
          for (MethodHandle accessor : accessors) {
            add(read(accessor, record));
          }
        }
        case Map<?, ?> map -> {
          bytes += OBJECT_BYTES + (long) (MAP_ENTRY_BYTES - 2 * REFERENCE_BYTES) * map.size();
          addAll(map.keySet());
          addAll(map.values());
        }
        case Collection<?> items -> addAll(items);
        case Optional<?> optional -> add(optional.orElse(null));
        default -> bytes += Math.min(of(value), MAX_OWN_TEXT_BYTES);
      }
    }

    /// Does not visit a list of rows, which is the most common long result.
    private void addAll(Collection<?> items) {
      bytes += OBJECT_BYTES + (long) REFERENCE_BYTES * items.size();
      for (Object item : items) {
        if (bytes >= limitBytes || (item != null && schema.isRow(item))) {
          return;
        }
        add(item);
      }
    }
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

  private static long ofAll(Collection<?> items) {
    long bytes = OBJECT_BYTES;
    for (Object item : items) {
      bytes += REFERENCE_BYTES + of(item);
    }
    return bytes;
  }

  private static long ofEntries(Map<?, ?> map) {
    long bytes = 2L * OBJECT_BYTES;
    for (Map.Entry<?, ?> entry : map.entrySet()) {
      bytes += MAP_ENTRY_BYTES + of(entry.getKey()) + of(entry.getValue());
    }
    return bytes;
  }

  private static @Nullable Object noneOf(Class<?> type) {
    for (Field field : type.getFields()) {
      if (field.getName().equals("NONE") && field.getType() == type && field.trySetAccessible()) {
        try {
          return field.get(null);
        } catch (IllegalAccessException e) {
          throw new Invariant.Broken("cannot access " + field + ": " + e);
        }
      }
    }
    return null;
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
