package org.consulkv.http.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// The bodies of `PUT /v1/catalog/register` and `deregister`. As in Consul, the field `Token` is
/// accepted but does not authorize the request.
///
/// @param datacenter the datacenter that the request names; may be empty
record RegisterBody<C extends CatalogCommand>(String datacenter, C command) {
  private static final List<String> REGISTER_FIELDS =
      List.of(
          "Datacenter",
          "ID",
          "Node",
          "Address",
          "TaggedAddresses",
          "NodeMeta",
          "Service",
          "Check",
          "Checks",
          "SkipNodeUpdate",
          "Token");
  private static final List<String> DEREGISTER_FIELDS =
      List.of("Datacenter", "Node", "Address", "ServiceID", "CheckID", "Token");

  /// @param here the datacenter to use if the body has none
  static RegisterBody<Register> register(byte[] body, String here) throws JsonDecodeException {
    JsonObject fields = JsonObject.of(JsonReader.read(body));
    fields.onlyKnows(REGISTER_FIELDS);
    String given = fields.text("Datacenter");
    Node node =
        new Node(
            fields.text("ID"),
            fields.text("Node"),
            fields.text("Address"),
            given.isEmpty() ? here : given,
            fields.textMap("TaggedAddresses"),
            fields.textMap("NodeMeta"),
            0,
            0);
    boolean skip = fields.flag("SkipNodeUpdate");
    JsonObject service = fields.object("Service");
    List<Check> checks = new ArrayList<>();
    JsonObject one = fields.object("Check");
    if (one != null) {
      checks.add(CatalogBody.check(one, node.name()));
    }
    for (JsonObject check : fields.objects("Checks")) {
      checks.add(CatalogBody.check(check, node.name()));
    }
    Optional<Service> registered =
        service == null ? Optional.empty() : Optional.of(CatalogBody.service(service, node.name()));
    return new RegisterBody<>(given, new Register(node, skip, registered, checks));
  }

  static RegisterBody<Deregister> deregister(byte[] body) throws JsonDecodeException {
    JsonObject fields = JsonObject.of(JsonReader.read(body));
    fields.onlyKnows(DEREGISTER_FIELDS);
    return new RegisterBody<>(
        fields.text("Datacenter"),
        new Deregister(fields.text("Node"), fields.text("ServiceID"), fields.text("CheckID")));
  }
}
