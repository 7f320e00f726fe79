package org.consulkv.hcl;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A value in a configuration file, with the line it starts on, counted from 1.
public sealed interface SyntaxNode {
  int line();

  /// The kind of value as a phrase for messages, such as `a list`.
  String kind();

  /// The value alone: a text, a number, a boolean, null, a list or a map. A name that occurs more
  /// than once has a list of all its values.
  default @Nullable Object plain() {
    return switch (this) {
      case Text(var value, _) -> value;
      case Flag(var value, _) -> value;
      case Numeric number -> number.isWhole() ? (Object) number.whole() : number.value();
      case Null _ -> null;
      case Items(var items, _) -> plain(items);
      case Fields fields -> fields.map();
    };
  }

  private static List<@Nullable Object> plain(List<SyntaxNode> nodes) {
    List<@Nullable Object> values = new ArrayList<>();
    nodes.forEach(node -> values.add(node.plain()));
    return values;
  }

  /// A text.
  record Text(String value, int line) implements SyntaxNode {
    @Override
    public String kind() {
      return "a string";
    }
  }

  /// A number, whole or not.
  record Numeric(double value, long whole, int line) implements SyntaxNode {
    static Numeric of(long value, int line) {
      return new Numeric(value, value, line);
    }

    static Numeric of(double value, int line) {
      return new Numeric(value, (long) value, line);
    }

    public boolean isWhole() {
      return value == whole;
    }

    @Override
    public String kind() {
      return isWhole() ? "a whole number" : "a number with a fraction";
    }
  }

  /// True or false.
  record Flag(boolean value, int line) implements SyntaxNode {
    @Override
    public String kind() {
      return "a boolean";
    }
  }

  /// A value left out on purpose.
  record Null(int line) implements SyntaxNode {
    @Override
    public String kind() {
      return "null";
    }
  }

  /// A list.
  record Items(List<SyntaxNode> values, int line) implements SyntaxNode {
    public Items {
      values = List.copyOf(values);
    }

    @Override
    public String kind() {
      return "a list";
    }
  }

  /// An object or block. A name may occur more than once, as HCL's repeated blocks do.
  record Fields(List<Field> entries, int line) implements SyntaxNode {
    public Fields {
      entries = List.copyOf(entries);
    }

    private Map<String, @Nullable Object> map() {
      Map<String, List<SyntaxNode>> byName = new LinkedHashMap<>();
      for (Field field : entries) {
        byName.computeIfAbsent(field.name(), _ -> new ArrayList<>()).add(field.value());
      }
      Map<String, @Nullable Object> map = new LinkedHashMap<>();
      byName.forEach((name, nodes) ->
          map.put(name, nodes.size() == 1 ? nodes.getFirst().plain() : SyntaxNode.plain(nodes)));
      return map;
    }

    @Override
    public String kind() {
      return "a block";
    }
  }

  /// One entry of an object.
  record Field(String name, SyntaxNode value, int line) {}
}
