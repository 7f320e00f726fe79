package org.consulkv.mesh.configentry;

import java.util.Map;
import java.util.stream.Collectors;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// The fields of configuration entries that `?filter=` can select: all those of their kind.
public final class ConfigSelectors {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final Map<String, Selectors<ConfigEntry>> BY_KIND =
      ConfigKinds.names().stream().collect(Collectors.toMap(kind -> kind, ConfigSelectors::build));
  private static final Selectors<ConfigEntry> NONE = Selectors.<ConfigEntry>builder().build();

  private ConfigSelectors() {}

  public static Selectors<ConfigEntry> of(String kind) {
    return BY_KIND.getOrDefault(kind, NONE);
  }

  private static Selectors<ConfigEntry> build(String kind) {
    Selectors.Builder<ConfigEntry> selectors = Selectors.builder();
    for (FieldType.Field field : ConfigKinds.fields(kind).orElseThrow().fields()) {
      String name = field.name();
      if (field.type() == FieldType.Scalar.TEXT || field.type() == FieldType.Scalar.WORD) {
        selectors.text(name, entry -> entry.data().text(name));
      } else {
        selectors.json(name, entry -> node(entry.data().get(name)));
      }
    }
    return selectors.build();
  }

  private static JsonNode node(@Nullable ConfigValue value) {
    return switch (value) {
      case null -> NODES.missingNode();
      case ConfigValue.Absent _ -> NODES.nullNode();
      case ConfigValue.Text(String text) -> NODES.stringNode(text);
      case ConfigValue.Flag(boolean flag) -> NODES.booleanNode(flag);
      case ConfigValue.Numeric(double number) ->
          Double.isFinite(number) ? NODES.numberNode(number) : NODES.nullNode();
      case ConfigValue.Items(var items) -> {
        ArrayNode array = NODES.arrayNode();
        items.forEach(item -> array.add(node(item)));
        yield array;
      }
      case ConfigValue.Fields(var fields) -> {
        ObjectNode object = NODES.objectNode();
        fields.forEach((name, inner) -> object.set(name, node(inner)));
        yield object;
      }
    };
  }
}
