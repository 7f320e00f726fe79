package org.consulkv.cli.acl;

import java.util.List;
import java.util.Map;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// A kind of entry of the ACL system, with its API paths and its name in messages.
public enum AclKind {
  TOKEN("token", "/v1/acl/tokens", "AccessorID"),
  POLICY("policy", "/v1/acl/policies", "ID"),
  ROLE("role", "/v1/acl/roles", "ID"),
  AUTH_METHOD("auth method", "/v1/acl/auth-methods", "Name"),
  BINDING_RULE("binding rule", "/v1/acl/binding-rules", "ID");

  private static final int ID_LENGTH = 36;
  private static final String ANONYMOUS_ID = "00000000-0000-0000-0000-000000000002";
  private static final String MANAGEMENT_ID = "00000000-0000-0000-0000-000000000001";
  private static final String READ_ONLY_ID = "00000000-0000-0000-0000-000000000002";
  private static final Map<String, String> BUILT_IN_POLICIES =
      Map.of("global-management", MANAGEMENT_ID, "builtin/global-read-only", READ_ONLY_ID);

  private final String label;
  private final String listPath;
  private final String idField;

  AclKind(String label, String listPath, String idField) {
    this.label = label;
    this.listPath = listPath;
    this.idField = idField;
  }

  String label() {
    return label;
  }

  /// The name at the start of a sentence.
  String title() {
    return Character.toUpperCase(label.charAt(0)) + label.substring(1);
  }

  /// The path for creating entries.
  String path() {
    return "/v1/acl/" + label.replace(' ', '-');
  }

  String path(String id) {
    return path() + "/" + PercentEncoding.key(id);
  }

  String id(JsonObject entry) {
    return entry.text(idField);
  }

  String listPath() {
    return listPath;
  }

  /// The command that has the subcommands for this kind.
  String command() {
    return "consul acl " + label.replace(' ', '-');
  }

  /// An option that selects one entry, for the examples in the help.
  String exampleSelector() {
    return switch (this) {
      case TOKEN -> "-accessor-id=5f1c";
      case BINDING_RULE -> "-id=5f1c";
      case POLICY, ROLE, AUTH_METHOD -> "-name=web";
    };
  }

  boolean hasName() {
    return this == POLICY || this == ROLE;
  }

  /// Returns the complete id of the only entry whose id starts with a prefix.
  String idOf(Client client, String start) {
    if (this == TOKEN && start.equals("anonymous")) {
      return ANONYMOUS_ID;
    }
    if (this == POLICY && BUILT_IN_POLICIES.containsKey(start)) {
      return BUILT_IN_POLICIES.get(start);
    }
    if (start.length() >= ID_LENGTH || this == AUTH_METHOD) {
      return start;
    }
    String found = "";
    for (JsonObject entry : all(client)) {
      String id = entry.text(idField);
      // Each prefix of the read-only policy's ID is also one of global-management, and means that.
      if (id.startsWith(start) && !(this == POLICY && id.equals(READ_ONLY_ID))) {
        if (!found.isEmpty()) {
          throw unknownId("Partial " + label + " ID is not unique");
        }
        found = id;
      }
    }
    if (found.isEmpty()) {
      throw unknownId("No such " + label + " ID with prefix: " + start, listHints());
    }
    return found;
  }

  /// Returns the id of the entry with this name.
  String idOfName(Client client, String name) {
    for (JsonObject entry : all(client)) {
      if (entry.text("Name").equals(name)) {
        return entry.text(idField);
      }
    }
    throw unknownId("No such " + label + " with name " + name, listHints());
  }

  private Iterable<JsonObject> all(Client client) {
    try {
      return client.get(listPath).sendOk().objects();
    } catch (ClientError e) {
      throw unknownId(e.text());
    }
  }

  private CommandError unknownId(String why) {
    return unknownId(why, List.of());
  }

  private CommandError unknownId(String why, List<String> hints) {
    return new CommandError("Error determining " + label + " ID: " + why, hints);
  }

  private List<String> listHints() {
    return switch (this) {
      case POLICY -> List.of("\"consul acl policy list\" shows the policies that exist.");
      case ROLE -> List.of("\"consul acl role list\" shows the roles that exist.");
      case TOKEN ->
          List.of("Give the AccessorID of the token, as \"consul acl token list\" shows it.");
      default -> List.of();
    };
  }

  /// Returns a hint if one of these links, each with an ID or a name, has no entry.
  List<String> hintsOnMissing(List<JsonObject> links, Client lookups) {
    if (links.isEmpty()) {
      return List.of();
    }
    try {
      List<JsonObject> entries = lookups.get(listPath).sendOk().objects();
      for (JsonObject link : links) {
        String field = link.has("ID") ? "ID" : "Name";
        if (entries.stream().noneMatch(entry -> entry.text(field).equals(link.text(field)))) {
          return listHints();
        }
      }
    } catch (ClientError _) {
      // The original error stands without a hint.
    }
    return List.of();
  }

  /// Returns the stored entry.
  public JsonObject read(Client client, String id) {
    return read(client, path(id), this == AUTH_METHOD ? "name" : "ID", id);
  }

  /// Reads a role by its name.
  JsonObject readNamed(Client client, String name) {
    return read(client, path() + "/name/" + PercentEncoding.key(name), "name", name);
  }

  private JsonObject read(Client client, String entryPath, String by, String id) {
    Response response = client.get(entryPath).send();
    if (response.status() == 404 && this != TOKEN && this != POLICY) {
      response.close();

      throw new CommandError(title() + " not found with " + by + " \"" + id + '"');
    }
    if (response.status() != 200) {
      throw new CommandError(
          "Error reading " + label + " \"" + id + "\": " + response.unexpected().text());
    }
    return response.object();
  }
}
