package org.consulkv.cli.services;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.process.CommandError;
import org.consulkv.process.ShellWords;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.jspecify.annotations.Nullable;

/// Reads service definitions from configuration files and converts them to the HTTP API's format.
final class ServiceFile {
  private ServiceFile() {}

  /// Reads the blocks `service` and `services` of a file in JSON or HCL. Fields may also have the
  /// API's names. Of a directory, reads all `.hcl` and `.json` files, which may also contain other
  /// settings.
  ///
  /// @throws CommandError if no file has such a block
  static List<JsonObject> read(String path, HclReader hcl) {
    List<JsonObject> services = new ArrayList<>();
    boolean found = false;
    for (String file : files(path)) {
      found |= addServices(file, hcl, services);
    }
    if (!found) {
      throw unexpected(path);
    }
    return services;
  }

  /// Like [#read(String, HclReader)], for an argument that may be meant as a name.
  ///
  /// @param option the hint for a missing file, up to the name
  static List<JsonObject> read(String path, HclReader hcl, String option) {
    if (!path.matches(".*[.](hcl|json)|.*/.*") && !new File(path).exists()) {
      var _ = content(path, List.of(option + ShellWords.quote(path)));
    }
    return read(path, hcl);
  }

  private static byte[] content(String path, List<String> hints) {
    try {
      return InputFiles.read(path);
    } catch (IOException e) {
      throw new CommandError(
          "Error: config: Open failed on " + path + ". " + e.getMessage(), hints);
    }
  }

  private static List<String> files(String path) {
    File[] children = new File(path).listFiles();
    return children == null
        ? List.of(path)
        : Arrays.stream(children)
            .filter(File::isFile)
            .map(File::getPath)
            .filter(name -> name.endsWith(".hcl") || name.endsWith(".json"))
            .sorted()
            .toList();
  }

  /// @return whether the file has one of the blocks
  private static boolean addServices(String path, HclReader hcl, List<JsonObject> services) {
    byte[] content = content(path, List.of());
    @Nullable Object file;
    try {
      file =
          path.endsWith(".hcl")
              ? hcl.read(new String(content, StandardCharsets.UTF_8))
              : JsonReader.read(content);
    } catch (IOException e) {
      throw new CommandError(
          "Error: failed to parse " + path + ": " + e.getMessage(), HclReader.hints(e));
    } catch (JsonError e) {
      throw new CommandError(
          "Error: failed to parse " + path + ": " + e.text(),
          path.matches(".*[.]ya?ml")
              ? List.of(
                  "Definitions are in HCL or JSON, not YAML. A file web.hcl has:"
                      + " service { name = \"web\" port = 80 }")
              : List.of());
    }
    if (!(file instanceof JsonObject object)) {
      throw unexpected(path);
    }
    boolean found = false;
    for (String name : object.names()) {
      if (name.equalsIgnoreCase("service") || name.equalsIgnoreCase("services")) {
        found = true;
        for (Object definition : asList(object.get(name))) {
          if (!(definition instanceof JsonObject service)) {
            throw unexpected(path);
          }
          services.add(asInApi(service));
        }
      }
    }
    return found;
  }

  private static CommandError unexpected(String path) {
    return new CommandError(
        "Error: "
            + path
            + " defines no service: expected {\"service\": {\"name\": \"web\", ...}} or"
            + " {\"services\": [...]}");
  }

  private static List<?> asList(@Nullable Object value) {
    return switch (value) {
      case null -> List.of();
      case List<?> list -> list;
      default -> List.of(value);
    };
  }

  /// Converts a definition. In the API, repeated `check` blocks are a list named `Checks`, and the
  /// id of a check is `CheckID`.
  private static JsonObject asInApi(JsonObject definition) {
    JsonObject service = new JsonObject();
    JsonObject fields = camelCase(definition);
    for (String name : fields.names()) {
      Object value = fields.get(name);
      boolean isCheck = name.equals("Check") || name.equals("Checks");
      service.put(
          isCheck && value instanceof List<?> ? "Checks" : name, isCheck ? checks(value) : value);
    }
    return service;
  }

  private static @Nullable Object checks(@Nullable Object value) {
    if (value instanceof List<?> list) {
      return list.stream().<@Nullable Object>map(ServiceFile::checks).toList();
    }
    if (!(value instanceof JsonObject check)) {
      return value;
    }
    JsonObject renamed = new JsonObject();
    for (String name : check.names()) {
      renamed.put(name.equals("ID") ? "CheckID" : name, check.get(name));
    }
    return renamed;
  }

  /// Converts names such as `enable_tag_override` to `EnableTagOverride`. Keys that the user
  /// chooses, such as those of metadata, stay unchanged.
  private static JsonObject camelCase(JsonObject object) {
    JsonObject converted = new JsonObject();
    for (String name : object.names()) {
      Object value = object.get(name);
      String inApi = camelCase(name);
      converted.put(
          inApi,
          switch (inApi) {
            case "Meta", "Header", "Config" -> value;
            case "Weights" -> value instanceof JsonObject weights ? weights(weights) : value;
            case "TaggedAddresses" -> convertValues(value);
            case "SidecarService" -> value instanceof JsonObject sidecar ? asInApi(sidecar) : value;
            case "Upstreams", "Paths", "Ports" -> convert(value == null ? null : asList(value));
            default -> convert(value);
          });
    }
    return converted;
  }

  /// An omitted weight is 1 in files, but 0 in the API.
  private static JsonObject weights(JsonObject given) {
    JsonObject weights = camelCase(given);
    for (String name : List.of("Passing", "Warning")) {
      if (weights.find(name) == null) {
        weights.put(name, 1);
      }
    }
    return weights;
  }

  private static @Nullable Object convert(@Nullable Object value) {
    return switch (value) {
      case JsonObject object -> camelCase(object);
      case List<?> list -> list.stream().<@Nullable Object>map(ServiceFile::convert).toList();
      case null, default -> value;
    };
  }

  private static @Nullable Object convertValues(@Nullable Object value) {
    if (!(value instanceof JsonObject object)) {
      return value;
    }
    JsonObject inside = new JsonObject();
    for (String name : object.names()) {
      inside.put(name, convert(object.get(name)));
    }
    return inside;
  }

  private static String camelCase(String name) {
    StringBuilder camel = new StringBuilder();
    boolean start = true;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c == '_') {
        start = true;
        continue;
      }
      camel.append(start ? Character.toUpperCase(c) : c);
      start = false;
    }
    return camel.toString().equals("Id") ? "ID" : camel.toString();
  }
}
