package org.consulkv.cli.acl;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.flag.Flag;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;

/// The flags that name the policies, roles and identities of a token or a role.
record LinkFlags(
    Flag policyIds, Flag policyNames, Flag roleIds, Flag roleNames, Flag services, Flag nodes) {
  boolean isSet() {
    return Stream.of(policyIds, policyNames, roleIds, roleNames, services, nodes)
        .anyMatch(Flag::isSet);
  }

  /// Returns the elements that the flags give for a field of the entry.
  List<JsonObject> of(String field, Client client) {
    return switch (field) {
      case "Policies" -> links(client, AclKind.POLICY, policyIds, policyNames);
      case "Roles" -> links(client, AclKind.ROLE, roleIds, roleNames);
      case "ServiceIdentities" -> services.all().stream().map(LinkFlags::service).toList();
      case "NodeIdentities" -> nodes.all().stream().map(this::node).toList();
      default -> throw new IllegalArgumentException(field);
    };
  }

  private static List<JsonObject> links(Client client, AclKind kind, Flag ids, Flag names) {
    List<JsonObject> links = new ArrayList<>();
    names.all().forEach(name -> links.add(new JsonObject().put("Name", name)));
    ids.all().forEach(id -> links.add(new JsonObject().put("ID", kind.idOf(client, id))));
    return links;
  }

  private static JsonObject service(String value) {
    int colon = value.indexOf(':');
    JsonObject service =
        new JsonObject().put("ServiceName", colon < 0 ? value : value.substring(0, colon));
    return colon < 0
        ? service
        : service.put("Datacenters", List.of(value.substring(colon + 1).split(",", -1)));
  }

  private JsonObject node(String value) {
    int colon = value.indexOf(':');
    if (colon < 0) {
      throw new CommandError(
          "Malformed -" + nodes.name() + " \"" + value + "\": must be NODE:DATACENTER");
    }
    return new JsonObject()
        .put("NodeName", value.substring(0, colon))
        .put("Datacenter", value.substring(colon + 1));
  }
}
