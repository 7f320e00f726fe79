package org.consulkv.interop.rpc.method;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.LongSupplier;
import org.consulkv.base.text.FoldedName;
import org.consulkv.limits.cache.BoundedCache;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import tools.jackson.databind.JsonNode;

/// Remembers the values that Consul's agents registered as empty and that the state stores as nil:
/// localities, and the arguments of a check. An agent that reads back nil registers again at every
/// synchronization.
///
/// This is a cache. If an entry is missing or outdated, the agent repeats its registration once,
/// which corrects the entry and changes nothing in the catalog.
///
/// Threading: thread-safe.
final class EmptyValues {
  private static final long ENTRY_BYTES = 256;
  private static final JsonMapping<Check.Definition> WITH_ARGUMENTS =
      CatalogJson.DEFINITION.always("ScriptArgs");

  private enum Field {
    NODE_LOCALITY,
    SERVICE_LOCALITY,
    SCRIPT_ARGS
  }

  private record Key(Field field, String node, String id) {
    Key {
      node = FoldedName.fold(node);
      id = FoldedName.fold(id);
    }
  }

  private final BoundedCache<Key, Boolean> empty;

  EmptyValues(LongSupplier limitBytes) {
    empty = new BoundedCache<>(limitBytes);
  }

  /// Takes the values from a decoded request of `Catalog.Register` that was accepted.
  void remember(JsonNode request) {
    String node = request.path("Node").asString("");
    if (!request.has("SkipNodeUpdate")) {
      remember(new Key(Field.NODE_LOCALITY, node, ""), request.path("Locality"));
    }
    if (request.has("Service")) {
      JsonNode service = request.path("Service");
      remember(
          new Key(Field.SERVICE_LOCALITY, node, service.path("ID").asString("")),
          service.path("Locality"));
    }
    if (request.has("Check")) {
      rememberCheck(node, request.path("Check"));
    }
    request.path("Checks").forEach(check -> rememberCheck(node, check));
  }

  private void rememberCheck(String node, JsonNode check) {
    remember(
        new Key(Field.SCRIPT_ARGS, node, check.path("CheckID").asString("")),
        check.path("Definition").path("ScriptArgs"));
  }

  private void remember(Key key, JsonNode value) {
    long bytes = ENTRY_BYTES + 2L * (key.node.length() + key.id.length());
    if (!value.isContainer() || !value.isEmpty()) {
      empty.remove(key);
    } else if (empty.fits(bytes)) {
      empty.put(key, true, bytes);
    }
  }

  /// The JSON of a node's locality.
  String locality(Node node) {
    return locality(node.locality(), Field.NODE_LOCALITY, node.name(), "");
  }

  /// The JSON of a service's locality.
  String locality(Service service) {
    return locality(service.locality(), Field.SERVICE_LOCALITY, service.node(), service.id());
  }

  private String locality(Locality stored, Field field, String node, String id) {
    return stored.equals(Locality.NONE) && !wasEmpty(field, node, id)
        ? "null"
        : new String(CatalogJson.LOCALITY.bytes(stored), UTF_8);
  }

  /// The JSON of a check's definition.
  String definition(Check check) {
    JsonMapping<Check.Definition> mapping =
        wasEmpty(Field.SCRIPT_ARGS, check.node(), check.id())
            ? WITH_ARGUMENTS
            : CatalogJson.DEFINITION;
    return new String(mapping.bytes(check.definition()), UTF_8);
  }

  private boolean wasEmpty(Field field, String node, String id) {
    return empty.get(new Key(field, node, id)) != null;
  }
}
