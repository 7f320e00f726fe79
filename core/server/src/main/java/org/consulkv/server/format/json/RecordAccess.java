package org.consulkv.server.format.json;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Ascii;
import org.jspecify.annotations.Nullable;

/// The components and the canonical constructor of a record class.
///
/// Threading: thread-safe.
final class RecordAccess {
  private static final ClassValue<RecordAccess> ALL =
      new ClassValue<>() {
        @Override
        protected RecordAccess computeValue(Class<?> type) {
          return new RecordAccess(type);
        }
      };

  private static final Map<Class<?>, Object> ZEROS =
      Map.of(
          String.class,
          "",
          List.class,
          List.of(),
          Map.class,
          Map.of(),
          Optional.class,
          Optional.empty(),
          Duration.class,
          Duration.ZERO,
          Bytes.class,
          Bytes.EMPTY,
          boolean.class,
          false,
          int.class,
          0,
          long.class,
          0L,
          double.class,
          0.0);

  private final List<Component> components = new ArrayList<>();
  private final Constructor<?> constructor;
  private volatile @Nullable MethodHandle creator;
  private volatile @Nullable Object zero;

  /// One component of a record.
  record Component(int position, String name, Class<?> type, Type generic, MethodHandle getter) {
    @Nullable Object get(Object owner) {
      try {
        return (Object) getter.invokeExact(owner);
      } catch (RuntimeException | Error e) {
        throw e;
      } catch (Throwable e) {
        throw new IllegalStateException("failed to read the component " + name, e);
      }
    }
  }

  private RecordAccess(Class<?> type) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException(type + " is not a record");
    }
    RecordComponent[] declared = type.getRecordComponents();
    Class<?>[] types = new Class<?>[declared.length];
    try {
      for (int i = 0; i < declared.length; i++) {
        RecordComponent each = declared[i];
        Method accessor = each.getAccessor();
        accessor.setAccessible(true);
        MethodHandle getter =
            MethodHandles.lookup().unreflect(accessor).asType(MethodType.genericMethodType(1));
        types[i] = each.getType();
        components.add(new Component(i, each.getName(), types[i], each.getGenericType(), getter));
      }
      constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot access " + type, e);
    }
  }

  /// The constructor, with an array of arguments. The launcher makes reflection slow, and a handle
  /// would delay the start for the many records that are only written.
  private MethodHandle creator() throws IllegalAccessException {
    MethodHandle known = creator;
    if (known == null) {
      known =
          MethodHandles.lookup()
              .unreflectConstructor(constructor)
              .asType(MethodType.genericMethodType(components.size()))
              .asSpreader(Object[].class, components.size());
      creator = known;
    }
    return known;
  }

  /// The record whose components all have their zero value.
  private Object zero() {
    Object known = zero;
    if (known == null) {
      known = new Draft(constructor.getDeclaringClass(), null).build();
      zero = known;
    }
    return known;
  }

  /// Resolves names that are separated by dots, ignoring case.
  static List<Component> path(Class<?> root, String names) {
    List<Component> path = new ArrayList<>();
    for (String name : names.split("\\.", -1)) {
      path.add(component(path.isEmpty() ? root : path.getLast().type(), name));
    }
    return List.copyOf(path);
  }

  private static Component component(Class<?> owner, String name) {
    for (Component component : ALL.get(owner).components) {
      if (Ascii.same(component.name(), name)) {
        return component;
      }
    }
    throw new IllegalArgumentException(owner + " has no component " + name);
  }

  /// A record whose components are being read.
  ///
  /// Threading: confined to one thread.
  static final class Draft {
    private final RecordAccess access;
    private final @Nullable Object[] values;
    private final boolean hasDefaults;

    /// @param defaults supplies the components that are not set; null for zero values
    Draft(Class<?> type, @Nullable Object defaults) {
      access = ALL.get(type);
      hasDefaults = defaults != null;
      values = new Object[access.components.size()];
      for (Component each : access.components) {
        values[each.position()] = defaults == null ? Unset.VALUE : each.get(defaults);
      }
    }

    private enum Unset {
      VALUE
    }

    boolean hasDefaults() {
      return hasDefaults;
    }

    /// The draft of a nested record; this one for an empty path.
    Draft at(List<Component> path) {
      Draft draft = this;
      for (Component step : path) {
        Object present = draft.values[step.position()];
        Draft inner =
            present instanceof Draft started
                ? started
                : new Draft(step.type(), present instanceof Unset ? null : present);
        draft.values[step.position()] = inner;
        draft = inner;
      }
      return draft;
    }

    void set(List<Component> path, @Nullable Object value) {
      Component last = path.getLast();
      Draft owner = path.size() == 1 ? this : at(path.subList(0, path.size() - 1));
      owner.values[last.position()] =
          last.type() == Optional.class ? Optional.ofNullable(value) : value;
    }

    Object build() {
      for (Component each : access.components) {
        if (values[each.position()] instanceof Draft inner) {
          values[each.position()] = inner.build();
        } else if (values[each.position()] instanceof Unset) {
          values[each.position()] = zero(each.type());
        }
      }
      try {
        return (Object) access.creator().invokeExact(values);
      } catch (RuntimeException | Error e) {
        throw e;
      } catch (Throwable e) {
        throw new IllegalStateException("failed to call " + access.constructor, e);
      }
    }

    private static @Nullable Object zero(Class<?> type) {

      Object zero = ZEROS.get(type);
      return zero == null && type.isRecord() ? ALL.get(type).zero() : zero;
    }
  }
}
