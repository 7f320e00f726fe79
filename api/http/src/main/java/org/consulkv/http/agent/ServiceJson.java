package org.consulkv.http.agent;

import static org.consulkv.server.format.json.FieldOption.NULL_AS_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;

import java.util.HexFormat;
import org.consulkv.base.digest.Sha256;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Headers;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.discovery.catalog.MeshValidator;
import org.consulkv.server.discovery.catalog.ProxyJson;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// Writes the JSON of local services.
///
/// @param datacenter the agent's datacenter
public record ServiceJson(String datacenter) {
  private static final int HASH_BYTES = 8;

  /// A service as an agent shows it.
  public record Shown(Service service, String contentHash, String datacenter) {}

  public static final JsonMapping<Shown> LOCAL_SERVICE =
      JsonMapping.of(Shown.class)
          .include(
              "service",
              CatalogJson.SERVICE
                  .without("Proxy", "CreateIndex", "ModifyIndex")
                  .after("Tags", "Meta", "Port", "Address", "SocketPath")
                  .always("Port")
                  .change("Meta", NULL_AS_EMPTY)
                  .change("Connect", OMIT_EMPTY)
                  .computed("Proxy", ProxyJson.LOCAL_PROXY, ServiceJson::proxy, OMIT_NULL)
                  .after("EnableTagOverride", "Proxy"))
          .field("ContentHash", OMIT_EMPTY)
          .field("Datacenter");

  private static @Nullable Proxy proxy(Service service) {
    return MeshValidator.isProxyOrGateway(service) ? service.mesh().proxy() : null;
  }

  void write(JsonGenerator json, Service service) {
    write(json, service, "");
  }

  /// @param hash the value of `ContentHash`; empty to omit the field
  void write(JsonGenerator json, Service service, String hash) {
    LOCAL_SERVICE.write(json, new Shown(service, hash, datacenter));
  }

  /// The hash of the service's definition.
  String hash(Service service) {
    byte[] all = Sha256.of(Json.bytes(false, json -> write(json, service)));
    return HexFormat.of().formatHex(all, 0, HASH_BYTES);
  }

  /// Sends one service with its hash.
  void respond(ApiRequest request, Service service) {
    String hash = hash(service);
    request
        .responder()
        .json(
            request.reply(200).header(Headers.CONTENT_HASH, hash),
            json -> write(json, service, hash));
  }

  /// Writes an object with all services by id.
  void map(JsonGenerator json, Iterable<Service> services) {
    json.writeStartObject();
    for (Service service : services) {
      json.writeName(service.id());
      write(json, service);
    }
    json.writeEndObject();
  }
}
