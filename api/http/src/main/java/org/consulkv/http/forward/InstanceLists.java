package org.consulkv.http.forward;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;

/// Removes instances from the JSON of a server: a list with their health, or the result of a
/// prepared query. All other bytes stay as they are.
final class InstanceLists {
  private static final JsonFactory JSON = new JsonFactory();

  private InstanceLists() {}

  record Instance(String datacenter, String node, String id) {}

  static Bytes without(Bytes body, Predicate<Instance> removed) {
    try (JsonParser json = JSON.createParser(body.shared())) {
      return findList(json) ? without(body, json, removed) : body;
    } catch (IOException e) {
      throw new UncheckedIOException("malformed JSON in the response of a server", e);
    }
  }

  private static boolean findList(JsonParser json) throws IOException {
    if (json.nextToken() == JsonToken.START_OBJECT) {
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        json.nextToken();
        if (name.equals("Nodes")) {
          break;
        }
        json.skipChildren();
      }
    }
    return json.currentToken() == JsonToken.START_ARRAY;
  }

  private static Bytes without(Bytes body, JsonParser json, Predicate<Instance> removed)
      throws IOException {
    var out = new ByteArrayOutputStream(body.length());
    int previousEnd = tokenOffset(json) + 1;
    out.write(body.shared(), 0, previousEnd);
    boolean first = true;
    while (json.nextToken() == JsonToken.START_OBJECT) {
      int start = tokenOffset(json);
      Instance instance = read(json);
      int end = tokenOffset(json) + 1;
      if (!removed.test(instance)) {
        int from = first ? start : previousEnd; // with the comma
        out.write(body.shared(), from, end - from);
        first = false;
      }
      previousEnd = end;
    }
    out.write(body.shared(), previousEnd, body.length() - previousEnd);
    return Bytes.owning(out.toByteArray());
  }

  private static int tokenOffset(JsonParser json) {
    return (int) json.currentTokenLocation().getByteOffset();
  }

  private static Instance read(JsonParser json) throws IOException {
    Map<String, String> texts = new HashMap<>();
    for (String part = json.nextFieldName(); part != null; part = json.nextFieldName()) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        json.skipChildren();
        continue;
      }
      for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
        if (json.nextToken() == JsonToken.VALUE_STRING) {
          texts.put(part + "." + name, json.getText());
        }
        json.skipChildren();
      }
    }
    return new Instance(
        texts.getOrDefault("Node.Datacenter", ""),
        texts.getOrDefault("Node.Node", ""),
        texts.getOrDefault("Service.ID", ""));
  }
}
