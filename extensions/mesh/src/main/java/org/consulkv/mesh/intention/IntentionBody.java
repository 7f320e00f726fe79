package org.consulkv.mesh.intention;

import static org.consulkv.server.engine.error.ApiException.refuseUnless;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.Quoting;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;

/// An intention in a request body.
///
/// @param source as an element of the `Sources` of a configuration entry
public record IntentionBody(String id, String destination, Fields source) {
  private static final int MAX_TEXT_BYTES = 512;
  private static final int MAX_KEY_BYTES = 128;

  /// Reads the body of a write that names both services in its parameters.
  public static IntentionBody exact(byte[] bytes) {
    try {
      IntentionBody body = read(bytes);
      refuseUnless(body.id.isEmpty(), "ID must not be specified");
      return body;
    } catch (JsonDecodeException e) {
      throw undecodable(e);
    }
  }

  /// Reads the body of a write that creates an intention with an id.
  public static IntentionBody toCreate(byte[] bytes) {
    try {
      return legacy(bytes);
    } catch (JsonDecodeException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "Failed to decode request body: " + e.getMessage(), e);
    }
  }

  /// Reads the body of a write that replaces an intention with an id. Consul gives its errors
  /// another status than those of [#toCreate].
  public static IntentionBody toUpdate(byte[] bytes) {
    try {
      return legacy(bytes);
    } catch (JsonDecodeException e) {
      throw undecodable(e);
    }
  }

  private static ApiException undecodable(JsonDecodeException cause) {
    return new ApiException(
        ErrorKind.BAD_REQUEST, "Bad request: Request decode failed: " + cause.getMessage(), cause);
  }

  private static IntentionBody legacy(byte[] bytes) throws JsonDecodeException {
    IntentionBody body = read(bytes);
    refuseUnless(!body.source.text("Name").isEmpty(), "SourceName must be set");
    refuseUnless(!body.destination.isEmpty(), "DestinationName must be set");
    // "default/web" would be stored as a name that no certificate has.
    refuseUnless(
        !body.source.text("Name").contains("/") && !body.destination.contains("/"),
        "SourceName and DestinationName must not contain '/'");
    refuseUnless(
        !body.source.has("Permissions"), "Permissions must not be set when using the legacy APIs");
    return body;
  }

  private static IntentionBody read(byte[] bytes) throws JsonDecodeException {
    JsonObject json = JsonObject.of(JsonReader.read(JsonReader.requireText(bytes)));
    for (String field :
        List.of("SourceNS", "DestinationNS", "SourcePartition", "DestinationPartition")) {
      requireDefault(field, json.text(field));
    }
    // Ignoring these would allow more than the author intended.
    for (String field : List.of("SourcePeer", "SourceSamenessGroup")) {
      refuseUnless(json.text(field).isEmpty(), field + " is not supported");
    }
    refuseUnless(!json.has("JWT"), "JWT is not supported");
    requireLength("Description", json.text("Description"), MAX_TEXT_BYTES);
    Fields source =
        Fields.NONE
            .with("Name", new Text(json.text("SourceName")))
            .with("Action", new Text(json.text("Action")))
            .with("Type", new Text(json.text("SourceType")))
            .with("Description", new Text(json.text("Description")));
    Map<String, String> meta = json.textMap("Meta");
    if (meta != null && !meta.isEmpty()) {
      Map<String, ConfigValue> values = new LinkedHashMap<>();
      meta.forEach((key, value) -> {
        requireLength("Meta key " + Quoting.go(key), key, MAX_KEY_BYTES);
        requireLength("Meta value for key " + Quoting.go(key), value, MAX_TEXT_BYTES);
        values.put(key, new Text(value));
      });
      source = source.with(Intention.META, new Fields(values));
    }
    if (!json.objects("Permissions").isEmpty()) {
      for (var field : ConfigJson.read(bytes).fields().entrySet()) {
        if (Ascii.same(field.getKey(), "Permissions")) {
          source = source.with("Permissions", field.getValue());
        }
      }
    }
    return new IntentionBody(json.text("ID"), json.text("DestinationName"), source);
  }

  /// Returns the name in `name` or `default/name`.
  ///
  /// @param side the prefix of field names in errors
  public static String service(String parameter, String side, String value) {
    int slash = value.indexOf('/');
    refuseUnless(
        slash == value.lastIndexOf('/'),
        parameter + " " + Quoting.go(value) + " is invalid: input can contain at most one '/'");
    requireDefault(side + "NS", value.substring(0, Math.max(slash, 0)));
    String name = value.substring(slash + 1);
    refuseUnless(!name.isEmpty(), "1 error occurred:\n\t* " + side + "Name is missing\n\n");
    return name;
  }

  /// @throws ApiException if a check names another type of source than the only one
  public static void requireSourceType(String type) {
    refuseUnless(type.equals("consul"), "unsupported SourceType: " + Quoting.go(type));
  }

  /// @throws ApiException if a field names another namespace or partition than the only one
  public static void requireDefault(String field, String namespace) {
    refuseUnless(
        namespace.isEmpty() || namespace.equals(Intention.NAMESPACE),
        "Invalid "
            + field
            + " "
            + Quoting.go(namespace)
            + ": Namespaces is a Consul Enterprise feature");
  }

  private static void requireLength(String field, String text, int maxBytes) {
    refuseUnless(
        text.getBytes(StandardCharsets.UTF_8).length <= maxBytes,
        field + " exceeds maximum length " + maxBytes);
  }
}
