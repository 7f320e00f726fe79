package org.consulkv.cli.acl;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.consulkv.cli.command.InputFiles;
import org.consulkv.cli.services.HclReader;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Reads templated policies from a file with blocks like `TemplatedPolicy "builtin/service" { Name
/// = "web" }`, or the same in JSON. Field names are not case-sensitive.
final class TemplatedPolicyFile {
  private static final String BLOCK = "TemplatedPolicy";
  private static final String EXAMPLE = BLOCK + " \"builtin/service\" { Name = \"web\" }";

  private TemplatedPolicyFile() {}

  /// Returns at least one templated policy, in the form of the HTTP API.
  static List<JsonObject> read(String path, HclReader hcl) {
    try {
      // The HCL parser also reads JSON, and reports line and column.
      return links(hcl.read(InputFiles.text(path)));
    } catch (IOException e) {
      throw new CommandError(
          "Failed to read templated policies from "
              + path
              + ": "
              + e.getMessage()
              + "\nExpected HCL or JSON such as: "
              + EXAMPLE);
    }
  }

  static JsonObject link(String name, JsonObject variables) {
    return new JsonObject().put("TemplateName", name).put("TemplateVariables", variables);
  }

  private static List<JsonObject> links(JsonObject file) throws IOException {
    List<JsonObject> links = new ArrayList<>();
    for (String field : file.names()) {
      if (!field.equalsIgnoreCase(BLOCK)) {
        throw new IOException("unknown field \"" + field + "\", expected " + BLOCK);
      }
      for (JsonObject templates : blocks(file, field)) {
        for (String name : templates.names()) {
          if (templates.get(name) instanceof String) {
            throw new IOException(
                BLOCK
                    + " must contain a block with the name of a template, not the setting "
                    + name);
          }
          for (JsonObject block : blocks(templates, name)) {
            links.add(link(name, variables(name, block)));
          }
        }
      }
    }
    if (links.isEmpty()) {
      throw new IOException("expected at least one " + BLOCK);
    }
    return links;
  }

  private static JsonObject variables(String template, JsonObject block) throws IOException {
    JsonObject variables = new JsonObject();
    for (String field : block.names()) {
      if (!field.equalsIgnoreCase("Name")) {
        throw new IOException(template + ": unknown variable \"" + field + "\", expected Name");
      }
      if (variables.has("Name") || !(block.get(field) instanceof String value)) {
        throw new IOException(template + ": " + field + " must be one string");
      }
      variables.put("Name", value);
    }
    return variables;
  }

  /// The value of a field that is an object or a list of objects.
  private static List<JsonObject> blocks(JsonObject parent, String field) throws IOException {
    if (parent.list(field).isEmpty()) {
      return List.of(object(parent.get(field), field));
    }
    List<JsonObject> blocks = new ArrayList<>();
    for (Object element : parent.list(field)) {
      blocks.add(object(element, field));
    }
    return Collections.unmodifiableList(blocks);
  }

  private static JsonObject object(@Nullable Object value, String name) throws IOException {
    if (value instanceof JsonObject object) {
      return object;
    }
    throw new IOException(name + " must be an object");
  }
}
