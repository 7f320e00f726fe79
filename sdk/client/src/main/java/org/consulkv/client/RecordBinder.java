package org.consulkv.client;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Converts the keys of a folder to a record (docs/reference/jvm.md). An unsupported type fails in
/// the constructor, whichever keys exist. Errors name keys but no values, which may be secrets.
///
/// Threading: immutable, so thread-safe.
final class RecordBinder<T extends Record> {
  private final String folder;
  private final Class<T> type;
  private final Converter root;

  private interface Converter {
    Object convert(Node node);
  }

  RecordBinder(String folder, Class<T> type) {
    this.folder = folder;
    this.type = type;
    this.root = converter(type, Set.of());
  }

  /// Throws an `IllegalArgumentException` if the entries are no valid record.
  T bind(List<KvEntry> entries) {
    List<KvEntry> values = entries.stream().filter(entry -> !entry.key().endsWith("/")).toList();
    return type.cast(root.convert(new Node(folder, folder, values)));
  }

  private static Converter converter(Type type, Set<Type> enclosing) {
    if (type instanceof Class<?> plain) {
      if (plain.isRecord()) {
        return ofRecord(plain, enclosing);
      }
      ValueFormat format = ValueFormat.of(plain).orElseThrow(() -> unsupported(type));
      return node -> format.parse(node.key(), node.text());
    }
    if (type instanceof ParameterizedType generic) {
      Type[] arguments = generic.getActualTypeArguments();
      if (generic.getRawType().equals(Optional.class)) {
        Converter item = converter(arguments[0], enclosing);
        return node ->
            node.entries().isEmpty() ? Optional.empty() : Optional.of(item.convert(node));
      }
      if (generic.getRawType().equals(List.class)) {
        Converter item = converter(arguments[0], enclosing);
        return node -> node.items().stream().map(item::convert).toList();
      }
      if (generic.getRawType().equals(Map.class) && arguments[0].equals(String.class)) {
        Converter item = converter(arguments[1], enclosing);
        return node -> {
          Map<String, Object> map = new TreeMap<>();
          node.children().forEach((name, child) -> map.put(name, item.convert(child)));
          return Collections.unmodifiableMap(map);
        };
      }
    }
    throw unsupported(type);
  }

  private static Converter ofRecord(Class<?> type, Set<Type> enclosing) {
    Set<Type> visited = new HashSet<>(enclosing);
    if (!visited.add(type)) {
      throw new IllegalArgumentException("a view cannot have the recursive type " + type.getName());
    }
    List<Converter> components = new ArrayList<>();
    for (RecordComponent component : type.getRecordComponents()) {
      Converter converter = converter(component.getGenericType(), visited);
      components.add(node -> converter.convert(node.child(component.getName())));
    }
    Constructor<?> constructor = canonicalConstructor(type);
    return node -> {
      try {
        return constructor.newInstance(
            components.stream().map(each -> each.convert(node)).toArray());
      } catch (InvocationTargetException e) {
        throw new IllegalArgumentException(
            type.getSimpleName() + " refuses the keys of " + node.folder() + ": " + e.getCause(),
            e);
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

  private static IllegalArgumentException unsupported(Type type) {
    return new IllegalArgumentException(
        "a view cannot have the type "
            + type.getTypeName()
            + ": use String, int, long, double, boolean, Duration, URI, an enum or a record,"
            + " or an Optional, List or Map<String, ...> of these");
  }

  /// A key and the folder of the same name, with the entries of both.
  private record Node(String key, String folder, List<KvEntry> entries) {
    static Node empty(String key) {
      return new Node(key, key + "/", new ArrayList<>());
    }

    String text() {
      return entries.stream()
          .filter(entry -> entry.key().equals(key))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("the key " + key + " is missing"))
          .text();
    }

    Map<String, Node> children() {
      Map<String, Node> children = new TreeMap<>();
      for (KvEntry entry : entries) {
        if (entry.key().startsWith(folder)) {
          String name = entry.key().substring(folder.length()).split("/", 2)[0];
          children.computeIfAbsent(name, absent -> empty(folder + absent)).entries().add(entry);
        } else if (!entry.text().isBlank()) {
          throw new IllegalArgumentException(key + " must be a folder, but has a value");
        }
      }
      return children;
    }

    Node child(String component) {
      String wanted = ValueFormat.normalize(component);
      List<Node> found =
          children().entrySet().stream()
              .filter(child -> ValueFormat.normalize(child.getKey()).equals(wanted))
              .map(Map.Entry::getValue)
              .toList();
      if (found.size() > 1) {
        throw new IllegalArgumentException(
            found.get(0).key()
                + " and "
                + found.get(1).key()
                + " are the same setting: delete one");
      }
      return found.isEmpty() ? empty(folder + component) : found.get(0);
    }

    /// Returns the children by name; in numerical order if all names are numbers.
    List<Node> items() {
      Map<String, Node> children = children();
      List<Node> items = new ArrayList<>(children.values());
      if (children.keySet().stream().allMatch(name -> name.matches("0|[1-9][0-9]*"))) {
        items.sort(Comparator.comparingInt(item -> item.key().length()));
      }
      return items;
    }
  }
}
