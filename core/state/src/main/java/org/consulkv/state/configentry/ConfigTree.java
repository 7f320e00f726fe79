package org.consulkv.state.configentry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Flag;
import org.consulkv.state.configentry.ConfigValue.Items;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.jspecify.annotations.Nullable;

/// Converts between [ConfigValue], which configuration entries consist of, and the trees of maps,
/// lists, strings, numbers and booleans that a syntax tree's `plain` returns.
public final class ConfigTree {
  private ConfigTree() {}

  public static ConfigValue of(@Nullable Object tree) {
    return switch (tree) {
      case null -> new Absent();
      case String text -> new Text(text);
      case Boolean flag -> new Flag(flag);
      case Number number -> new Numeric(number.doubleValue());
      case List<?> list -> {
        List<ConfigValue> items = new ArrayList<>();
        list.forEach(item -> items.add(of(item)));
        yield new Items(items);
      }
      case Map<?, ?> map -> {
        Map<String, ConfigValue> fields = new LinkedHashMap<>();
        map.forEach((name, value) -> fields.put(String.valueOf(name), of(value)));
        yield new Fields(fields);
      }
      default -> throw new IllegalArgumentException("no configuration has a " + tree.getClass());
    };
  }

  public static @Nullable Object plain(ConfigValue value) {
    return switch (value) {
      case Absent _ -> null;
      case Text text -> text.text();
      case Flag flag -> flag.flag();
      case Numeric(double number) when number == (long) number -> (Object) (long) number;
      case Numeric(double number) -> number;
      case Items list -> {
        List<@Nullable Object> items = new ArrayList<>();
        list.items().forEach(item -> items.add(plain(item)));
        yield items;
      }
      case Fields fields -> plain(fields);
    };
  }

  public static Map<String, @Nullable Object> plain(Fields fields) {
    Map<String, @Nullable Object> map = new LinkedHashMap<>();
    fields.fields().forEach((name, value) -> map.put(name, plain(value)));
    return map;
  }
}
