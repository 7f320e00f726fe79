package org.consulkv.client;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Converts the keys of folders to a record (docs/reference/jvm.md). An unsupported type fails in
/// the constructor, whichever keys exist. Errors name keys but no values, which may be secrets.
///
/// Threading: immutable, so thread-safe.
final class RecordBinder<T extends Record> {
  private final ConfigSource source;
  private final Class<T> type;
  private final Converter root;

  private interface Converter {
    Object convert(ConfigNode node);
  }

  RecordBinder(ConfigSource source, Class<T> type) {
    this.source = source;
    this.type = type;
    this.root = ofRecord(type, Set.of());
  }

  /// Throws an `IllegalArgumentException` if the entries do not form a valid record.
  ///
  /// @param entries those of each folder
  T bind(List<List<KvEntry>> entries) {
    return type.cast(root.convert(ConfigNode.root(source.folders(), entries)));
  }

  private Converter converter(Type type, Set<Type> enclosing) {
    if (type instanceof Class<?> plain && plain.isRecord() && source.format(plain).isEmpty()) {
      return ofRecord(plain, enclosing);
    }
    if (type instanceof ParameterizedType generic) {
      Type raw = generic.getRawType();
      Type[] arguments = generic.getActualTypeArguments();
      if (raw.equals(Map.class)) {
        return ofMap(format(arguments[0]), converter(arguments[1], enclosing));
      }
      if (raw.equals(Optional.class)) {
        Converter item = converter(arguments[0], enclosing);
        return node -> node.exists() ? Optional.of(item.convert(node)) : Optional.empty();
      }
      if (raw.equals(List.class) || raw.equals(Set.class)) {
        Converter item = converter(arguments[0], enclosing);
        return node -> {
          List<Object> items = node.items().map(item::convert).toList();
          return raw.equals(List.class)
              ? items
              : Collections.unmodifiableSet(new LinkedHashSet<>(items));
        };
      }
    }
    ValueFormat format = format(type);
    return node -> node.parse(format);
  }

  private ValueFormat format(Type type) {
    Type raw = type instanceof ParameterizedType generic ? generic.getRawType() : type;
    Optional<ValueFormat> format =
        raw instanceof Class<?> plain ? source.format(plain) : Optional.empty();
    return format.orElseThrow(() ->
        new IllegalArgumentException(
            "a configuration cannot have the type "
                + type.getTypeName()
                + ": add a converter with ConfigSource.withConverter"));
  }

  private static Converter ofMap(ValueFormat names, Converter item) {
    return node -> {
      Map<Object, Object> map = new LinkedHashMap<>();
      node.fields()
          .forEach((name, field) ->
              map.put(
                  names.parse(node.folder(), "each name in " + node.folder(), name),
                  item.convert(field)));
      return Collections.unmodifiableMap(map);
    };
  }

  private Converter ofRecord(Class<?> type, Set<Type> enclosing) {
    Set<Type> visited = new HashSet<>(enclosing);
    if (!visited.add(type)) {
      throw new IllegalArgumentException(
          "a configuration cannot have the recursive type " + type.getName());
    }
    List<Converter> components = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      Converter converter = converter(component.getGenericType(), visited);
      components.add(node -> converter.convert(node.field(component.getName())));
    }
    Constructor<?> constructor = canonicalConstructor(type);
    return node -> {
      try {
        return constructor.newInstance(
            components.stream().map(each -> each.convert(node)).toArray());
      } catch (InvocationTargetException e) {
        throw new InvalidSetting(
            node.folder(), type.getSimpleName() + " refuses the keys of " + node.folder(), e);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("cannot create " + type.getName(), e);
      }
    };
  }

  private static Constructor<?> canonicalConstructor(Class<?> type) {
    try {
      Constructor<?> constructor =
          type.getDeclaredConstructor(
              Stream.of(type.getRecordComponents())
                  .map(RecordComponent::getType)
                  .toArray(Class<?>[]::new));
      if (!constructor.trySetAccessible()) {
        throw new IllegalArgumentException(
            "cannot create "
                + type.getName()
                + ": add \"opens "
                + type.getPackageName()
                + " to org.consulkv.client;\" to module-info.java");
      }
      return constructor;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException(type.getName() + " has no canonical constructor", e);
    }
  }
}
