package org.consulkv.http.agent;

import static org.consulkv.server.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.json.JsonTypes.DOCUMENT;
import static org.consulkv.server.json.JsonTypes.INT32;
import static org.consulkv.server.json.JsonTypes.TEXT;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.FoldedName;
import org.consulkv.node.local.LocalState;
import org.consulkv.server.catalog.CatalogJson;
import org.consulkv.server.json.JsonMapping;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;

/// The health of a local service: the worst status of its own checks and those of the node.
///
/// @param status the worst status
record LocalHealth(Service service, List<Check> checks, Status status) {
  /// The status of a service, from best to worst, with the HTTP status of the response.
  enum Status {
    PASSING("passing", 200),
    WARNING("warning", 429),
    CRITICAL("critical", 503),
    MAINTENANCE("maintenance", 503);

    private final String text;
    private final int http;

    Status(String text, int http) {
      this.text = text;
      this.http = http;
    }

    String text() {
      return text;
    }

    int http() {
      return http;
    }

    Status or(Status other) {
      return compareTo(other) < 0 ? other : this;
    }

    private static Status of(Check check) {
      if (FoldedName.same(check.id(), Check.NODE_MAINTENANCE)
          || FoldedName.fold(check.id()).startsWith(Check.SERVICE_MAINTENANCE)) {
        return MAINTENANCE;
      }
      return switch (check.status()) {
        case Check.PASSING -> PASSING;
        case Check.WARNING -> WARNING;
        default -> CRITICAL;
      };
    }
  }

  static LocalHealth of(LocalState state, Service service) {
    List<Check> checks = new ArrayList<>();
    state.checksOf("").forEach(check -> checks.add(check.check()));
    state.checksOf(service.id()).forEach(check -> checks.add(check.check()));
    Status worst = Status.PASSING;
    for (Check check : checks) {
      worst = worst.or(Status.of(check));
    }
    return new LocalHealth(service, checks, worst);
  }

  void write(JsonGenerator json, ServiceJson serviceJson) throws IOException {
    json.writeStartObject();
    json.writeStringField("AggregatedStatus", status.text());
    json.writeFieldName("Service");
    serviceJson.write(json, service);
    json.writeArrayFieldStart("Checks");
    for (Check check : checks) {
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
