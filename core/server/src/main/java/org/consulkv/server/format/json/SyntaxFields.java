package org.consulkv.server.format.json;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.GoDuration;
import org.consulkv.hcl.SyntaxNode;
import org.jspecify.annotations.Nullable;

/// Fields of a JSON object or HCL block that was written by an agent or validated before. A value
/// of the wrong type counts as missing.
///
/// Threading: immutable, so thread-safe.
public final class SyntaxFields implements FieldSource {
  private final Map<String, SyntaxNode> fields = new HashMap<>();
  private final List<SyntaxNode.Field> entries;

  public SyntaxFields(SyntaxNode.Fields object) {
    entries = object.entries();
    for (SyntaxNode.Field field : entries) {
      fields.put(FieldSource.normalizedName(field.name()), field.value());
    }
  }

  private @Nullable SyntaxNode find(String name) {
    return fields.get(FieldSource.normalizedName(name));
  }

  @Override
  public List<String> names() {
    return entries.stream().map(SyntaxNode.Field::name).toList();
  }

  @Override
  public boolean has(String name) {
    SyntaxNode node = find(name);
    return node != null && !(node instanceof SyntaxNode.Null);
  }

  @Override
  public String text(String name) {
    return find(name) instanceof SyntaxNode.Text(var text, _) ? text : "";
  }

  @Override
  public boolean flag(String name) {
    return find(name) instanceof SyntaxNode.Flag(boolean flag, _) && flag;
  }

  @Override
  public long integer(String name) {
    return find(name) instanceof SyntaxNode.Numeric number ? number.whole() : 0;
  }

  @Override
  public List<Integer> int32s(String name) {
    List<Integer> numbers = new ArrayList<>();
    if (find(name) instanceof SyntaxNode.Items(var items, _)) {
      for (SyntaxNode item : items) {
        if (item instanceof SyntaxNode.Numeric number) {
          numbers.add((int) number.whole());
        }
      }
    }
    return numbers;
  }

  /// A duration in Go's format or in nanoseconds.
  @Override
  public Duration duration(String name) {
    return switch (find(name)) {
      case SyntaxNode.Text(var text, _) -> parsed(text);
      case SyntaxNode.Numeric number -> Duration.ofNanos(number.whole());
      case null, default -> Duration.ZERO;
    };
  }

  private static Duration parsed(String text) {
    try {
      return text.isEmpty() ? Duration.ZERO : GoDuration.parse(text);
    } catch (IllegalArgumentException _) {
      return Duration.ZERO;
    }
  }

  @Override
  public @Nullable List<String> texts(String name) {
    return find(name) instanceof SyntaxNode.Items(var items, _) ? texts(items) : null;
  }

  private static List<String> texts(List<SyntaxNode> items) {
    List<String> texts = new ArrayList<>();
    for (SyntaxNode item : items) {
      if (item instanceof SyntaxNode.Text(var text, _)) {
        texts.add(text);
      }
    }
    return texts;
  }

  @Override
  public @Nullable Map<String, String> textMap(String name) {
    SyntaxFields object = object(name);
    if (object == null) {
      return null;
    }
    Map<String, String> map = new LinkedHashMap<>();
    for (SyntaxNode.Field field : object.entries) {
      if (field.value() instanceof SyntaxNode.Text(var text, _)) {
        map.put(field.name(), text);
      }
    }
    return map;
  }

  @Override
  public Map<String, List<String>> textLists(String name) {
    Map<String, List<String>> lists = new LinkedHashMap<>();
    SyntaxFields object = object(name);
    if (object != null) {
      for (SyntaxNode.Field field : object.entries) {
        if (field.value() instanceof SyntaxNode.Items(var items, _)) {
          lists.put(field.name(), texts(items));
        }
      }
    }
    return lists;
  }

  @Override
  public String document(String name) {
    SyntaxNode node = find(name);
    return node == null ? "" : JsonDocument.of(node.plain());
  }

  @Override
  public @Nullable SyntaxFields object(String name) {
    return find(name) instanceof SyntaxNode.Fields object ? new SyntaxFields(object) : null;
  }

  @Override
  public List<FieldSource> blocks(String name) {
    SyntaxFields object = object(name);
    return object == null ? objects(name) : List.of(object);
  }

  @Override
  public List<FieldSource> objects(String name) {
    List<FieldSource> objects = new ArrayList<>();
    if (find(name) instanceof SyntaxNode.Items(var items, _)) {
      for (SyntaxNode item : items) {
        if (item instanceof SyntaxNode.Fields object) {
          objects.add(new SyntaxFields(object));
        }
      }
    }
    return objects;
  }

  @Override
  public Map<String, FieldSource> objectMap(String name) {
    Map<String, FieldSource> objects = new LinkedHashMap<>();
    SyntaxFields object = object(name);
    if (object != null) {
      for (SyntaxNode.Field field : object.entries) {
        if (field.value() instanceof SyntaxNode.Fields inner) {
          objects.put(field.name(), new SyntaxFields(inner));
        }
      }
    }
    return objects;
  }
}
