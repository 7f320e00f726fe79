package org.consulkv.server.format.json;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// The components and the canonical constructor of a record class.
///
/// The first calls of each use reflection, and later ones a method handle. The launcher makes
/// reflection slow, but Java generates code for handles, which would delay a start or a command.
///
/// Threading: thread-safe. A race can lose a counted call, or create a handle twice.
final class RecordAccess {
  static final int REFLECTIVE_CALLS = 100;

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
  private int created;

  /// One component of a record.
  static final class Component {
    private final int position;
    private final RecordComponent declared;
    private final Class<?> type;
    private final Method accessor;
    private volatile @Nullable MethodHandle getter;
    private int reads;

    private Component(int position, RecordComponent declared) {
      this.position = position;
      this.declared = declared;
      type = declared.getType();
      accessor = declared.getAccessor();
      accessor.setAccessible(true);
    }

    int position() {
      return position;
    }

    String name() {
      return declared.getName();
    }

    Class<?> type() {
      return type;
    }

    Type generic() {
      return declared.getGenericType();
    }

    @Nullable Object get(Object owner) {
      MethodHandle known = getter;
      try {
        return known == null ? getByReflection(owner) : (Object) known.invokeExact(owner);
      } catch (Throwable e) {
        throw unchecked(e, accessor);
      }
    }

    private @Nullable Object getByReflection(Object owner) throws ReflectiveOperationException {
      if (++reads > REFLECTIVE_CALLS) {
        getter = MethodHandles.lookup().unreflect(accessor).asType(MethodType.genericMethodType(1));
      }
      return accessor.invoke(owner);
    }
  }

  private RecordAccess(Class<?> type) {
    if (!type.isRecord()) {
      throw new IllegalArgumentException(type + " is not a record");
    }
    RecordComponent[] declared = type.getRecordComponents();
    Class<?>[] types = new Class<?>[declared.length];
    for (int i = 0; i < declared.length; i++) {
      types[i] = declared[i].getType();
      components.add(new Component(i, declared[i]));
    }
    try {
      constructor = type.getDeclaredConstructor(types);
      constructor.setAccessible(true);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot access " + type, e);
    }
  }

  private Object create(@Nullable Object[] values) {
    MethodHandle known = creator;
    try {
      return known == null ? createByReflection(values) : (Object) known.invokeExact(values);
    } catch (Throwable e) {
      throw unchecked(e, constructor);
    }
  }

  private Object createByReflection(@Nullable Object[] values) throws ReflectiveOperationException {
    if (++created > REFLECTIVE_CALLS) {
      creator =
          MethodHandles.lookup()
              .unreflectConstructor(constructor)
              .asType(MethodType.genericMethodType(components.size()))
              .asSpreader(Object[].class, components.size());
    }
    return constructor.newInstance(values);
  }

  /// Returns what the record has thrown, whichever way it was called. Throws it if it is an error.
  private static RuntimeException unchecked(Throwable failure, Executable called) {
    Throwable cause = failure instanceof InvocationTargetException ? failure.getCause() : failure;
    if (cause instanceof Error error) {
      throw error;
    }
    return cause instanceof RuntimeException exception
        ? exception
        : new IllegalStateException("failed to call " + called, cause);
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
      return access.create(values);
    }

    private static @Nullable Object zero(Class<?> type) {

      Object zero = ZEROS.get(type);
      return zero == null && type.isRecord() ? ALL.get(type).zero() : zero;
    }
  }
}
