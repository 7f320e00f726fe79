package org.consulkv.http.catalog;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.GatewayQueries;
import org.consulkv.state.configentry.GatewayService;
import org.consulkv.state.radix.WatchSet;

/// The query of `GET /v1/catalog/gateway-services`.
final class GatewayReads {
  private static final ResponseFormat<Optional<List<GatewayService>>> SERVICES =
      ResponseFormat.json((json, found) -> {
        if (found.isEmpty()) {
          json.writeNull();
          return;
        }
        json.writeStartArray();
        for (GatewayService service : found.get()) {
          write(json, service);
        }
        json.writeEndArray();
      });

  private GatewayReads() {}

  /// Returns `null` if the gateway has no configuration entry.
  record Services(String gateway, boolean pretty)
      implements BlockingQuery<ReadResult<Optional<List<GatewayService>>>> {
    @Override
    public Indexed<ReadResult<Optional<List<GatewayService>>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<List<GatewayService>>> found =
          GatewayQueries.services(snapshot, watches, gateway);
      return new Indexed<>(found.index(), new ReadResult<>(found.value(), SERVICES, pretty));
    }
  }

  private static void write(JsonGenerator json, GatewayService service) throws IOException {
    json.writeStartObject();
    name(json, "Gateway", service.gateway());
    name(json, "Service", service.service());
    json.writeStringField("GatewayKind", service.gatewayKind());
    if (service.port() != 0) {
      json.writeNumberField("Port", service.port());
    }
    text(json, "Protocol", service.protocol());
    if (!service.hosts().isEmpty()) {
      json.writeFieldName("Hosts");
      CatalogJson.list(json, service.hosts(), true);
    }
    text(json, "CAFile", service.caFile());
    text(json, "CertFile", service.certFile());
    text(json, "KeyFile", service.keyFile());
    text(json, "SNI", service.sni());
    if (service.fromWildcard()) {
      json.writeBooleanField("FromWildcard", true);
    }
    CatalogJson.indexes(json, service.index(), service.index());
    json.writeEndObject();
  }

  private static void name(JsonGenerator json, String field, String name) throws IOException {
    json.writeObjectFieldStart(field);
    json.writeStringField("Name", name);
    json.writeEndObject();
  }

  private static void text(JsonGenerator json, String field, String value) throws IOException {
    if (!value.isEmpty()) {
      json.writeStringField(field, value);
    }
  }
}
