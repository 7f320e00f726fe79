package org.consulkv.app;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.json.JsonNumber;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.services.HclReader;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;
import org.jspecify.annotations.Nullable;

/// Reads HCL for commands, with the parser of the agent's configuration.
final class HclAsJson implements HclReader {
  @Override
  public JsonObject read(String text) throws IOException {
    try {
      return object(HclParser.parse(text));
    } catch (SyntaxException e) {
      throw new Malformed(e, e.hints());
    }
  }

  private static JsonObject object(SyntaxNode.Fields fields) {
    Map<String, List<SyntaxNode>> byName = new LinkedHashMap<>();
    for (SyntaxNode.Field field : fields.entries()) {
      byName.computeIfAbsent(field.name(), _ -> new ArrayList<>()).add(field.value());
    }
    JsonObject object = new JsonObject();
    byName.forEach((name, values) ->
        object.put(name, values.size() == 1 ? value(values.getFirst()) : list(values)));
    return object;
  }

  private static @Nullable Object value(SyntaxNode node) {
    return switch (node) {
      case SyntaxNode.Text(var text, _) -> text;
      case SyntaxNode.Flag(var flag, _) -> flag;
      case SyntaxNode.Numeric number ->
          new JsonNumber(
              number.isWhole() ? Long.toString(number.whole()) : Double.toString(number.value()));
      case SyntaxNode.Null _ -> null;
      case SyntaxNode.Items(var items, _) -> list(items);
      case SyntaxNode.Fields fields -> object(fields);
    };
  }

  private static List<@Nullable Object> list(List<SyntaxNode> nodes) {
    List<@Nullable Object> values = new ArrayList<>();
    nodes.forEach(node -> values.add(value(node)));
    return values;
  }
}
