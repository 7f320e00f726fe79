package org.consulkv.http.agent;

import static org.consulkv.server.format.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.format.json.JsonTypes.DOCUMENT;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import org.consulkv.registry.local.LocalHealth;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.catalog.Check;
import tools.jackson.core.JsonGenerator;

/// Writes the health of a local service.
final class LocalHealthJson {
  private LocalHealthJson() {}

  static void write(JsonGenerator json, LocalHealth health, ServiceJson serviceJson) {
    json.writeStartObject();
    json.writeStringProperty("AggregatedStatus", health.status().text());
    json.writeName("Service");
    serviceJson.write(json, health.service());
    json.writeArrayPropertyStart("Checks");
    for (Check check : health.checks()) {
      CHECK.write(json, check);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  /// Consul returns the definition of a check with zero values here.
  private static final String NO_DEFINITION =
      """
      {"HTTP":"","Header":null,"Method":"","Body":"","TLSServerName":"","TLSSkipVerify":false,
      "TCP":"","GRPC":"","GRPCUseTLS":false,"Interval":"0s","Timeout":"0s",
      "DeregisterCriticalServiceAfter":"0s"}\
      """;

  private static final JsonMapping<Check> CHECK =
      CatalogJson.STORED_CHECK
          .without("Type", "Interval", "Timeout", "ExposedPort", "Definition")
          .without("CreateIndex", "ModifyIndex")
          .change("ServiceTags", EMPTY_AS_NULL)
          .computed("Type", TEXT, _ -> "")
          .computed("Definition", DOCUMENT, _ -> NO_DEFINITION)
          .computed("CreateIndex", INT32, _ -> 0)
          .computed("ModifyIndex", INT32, _ -> 0);
}
