package org.consulkv.app;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.consulkv.cli.services.HclReader;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.protocol.json.JsonNumber;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Reads HCL for commands, with the parser of the agent's configuration.
final class HclAsJson implements HclReader {
  @Override
  public JsonObject read(String text) throws IOException {
    try {
      return object((Map<?, ?>) Objects.requireNonNull(HclParser.parse(text).plain()));
    } catch (SyntaxException e) {
      throw new Malformed(e, e.hints());
    }
  }

  private static JsonObject object(Map<?, ?> fields) {
    JsonObject object = new JsonObject();
    fields.forEach((name, plain) -> object.put(name.toString(), value(plain)));
    return object;
  }

  private static @Nullable Object value(@Nullable Object plain) {
    return switch (plain) {
      case Number number -> new JsonNumber(number.toString());
      case List<?> items -> items.stream().map(HclAsJson::value).toList();
      case Map<?, ?> fields -> object(fields);
      case null, default -> plain;
    };
  }
}
