package org.consulkv.http.ui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.Collection;
import java.util.SortedSet;
import org.consulkv.server.catalog.CatalogJson;
import org.consulkv.server.json.Json;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;

/// Writes the responses of `/v1/internal/ui` as JSON.
final class UiJson {
  private UiJson() {}

  static void node(JsonGenerator json, NodeSummary summary) throws IOException {
    Node node = summary.node();
    json.writeStartObject();
    json.writeStringField("ID", node.id());
    json.writeStringField("Node", node.name());
    json.writeStringField("Address", node.address());
    json.writeFieldName("TaggedAddresses");
    Json.value(json, node.taggedAddresses());
    json.writeFieldName("Meta");
    Json.value(json, node.meta());
    json.writeArrayFieldStart("Services");
    for (Service service : summary.services()) {
      CatalogJson.STORED_SERVICE.write(json, service);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("Checks");
    for (Check check : summary.checks()) {
      CatalogJson.STORED_CHECK.write(json, check);
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  /// Writes the summary of a service. The fields about gateways are always empty.
  static void service(JsonGenerator json, ServiceSummary summary, String datacenter)
      throws IOException {
    json.writeStartObject();
    serviceFields(json, summary, datacenter);
    json.writeEndObject();
  }

  static void serviceFields(JsonGenerator json, ServiceSummary summary, String datacenter)
      throws IOException {
    if (!summary.kind().isEmpty()) {
      json.writeStringField("Kind", summary.kind());
    }
    json.writeStringField("Name", summary.name());
    json.writeStringField("Datacenter", datacenter);
    json.writeFieldName("Tags");
    texts(json, summary.tags());
    json.writeFieldName("Nodes");
    texts(json, summary.nodes());
    json.writeFieldName("ExternalSources");
    texts(json, summary.externalSources());
    json.writeNumberField("InstanceCount", summary.instances());
    json.writeNumberField("ChecksPassing", summary.passing());
    json.writeNumberField("ChecksWarning", summary.warning());
    json.writeNumberField("ChecksCritical", summary.critical());
    json.writeObjectFieldStart("GatewayConfig");
    json.writeEndObject();
    json.writeBooleanField("TransparentProxy", summary.hasTransparentProxy());
    json.writeBooleanField("ConnectedWithProxy", summary.hasProxy());
    json.writeBooleanField("ConnectedWithGateway", false);
  }

  private static void texts(JsonGenerator json, SortedSet<String> texts) throws IOException {
    if (texts.isEmpty()) {
      json.writeNull();
      return;
    }
    json.writeStartArray();
    for (String text : texts) {
      json.writeString(text);
    }
    json.writeEndArray();
  }

  static void overview(JsonGenerator json, Overview overview) throws IOException {
    json.writeStartObject();
    counts(json, "Nodes", overview.nodes());
    counts(json, "Services", overview.services());
    counts(json, "Checks", overview.checks());
    json.writeEndObject();
  }

  private static void counts(JsonGenerator json, String name, Collection<Overview.Count> counts)
      throws IOException {
    json.writeArrayFieldStart(name);
    for (Overview.Count count : counts) {
      json.writeStartObject();
      json.writeStringField("Name", count.name());
      json.writeNumberField("Total", count.total());
      json.writeNumberField("Passing", count.passing());
      json.writeNumberField("Warning", count.warning());
      json.writeNumberField("Critical", count.critical());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
