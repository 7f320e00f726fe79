package org.consulkv.config.definition;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import org.consulkv.server.json.JsonDocument;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;

/// Writes the proxy settings of a service in the API's format; [MeshDefinitionReader] reads them.
public final class MeshJson {
  private final JsonGenerator json;
  private final boolean withEmpty;

  private MeshJson(JsonGenerator json, boolean withEmpty) {
    this.json = json;
    this.withEmpty = withEmpty;
  }

  /// @param withEmpty whether to write the proxy's mode and the datacenters of its upstreams even
  ///   if they are empty: clients expect this from the catalog but not from an agent
  public static void proxy(JsonGenerator json, Proxy proxy, boolean withEmpty) throws IOException {
    new MeshJson(json, withEmpty).proxy(proxy);
  }

  private void proxy(Proxy proxy) throws IOException {
    json.writeStartObject();
    text("DestinationServiceName", proxy.destinationServiceName());
    text("DestinationServiceID", proxy.destinationServiceId());
    text("LocalServiceAddress", proxy.localServiceAddress());
    number("LocalServicePort", proxy.localServicePort());
    text("LocalServiceSocketPath", proxy.localServiceSocketPath());
    expectedText("Mode", proxy.mode());
    if (proxy.outboundListenerPort() != 0 || proxy.dialedDirectly()) {
      json.writeObjectFieldStart("TransparentProxy");
      number("OutboundListenerPort", proxy.outboundListenerPort());
      if (proxy.dialedDirectly()) {
        json.writeBooleanField("DialedDirectly", true);
      }
      json.writeEndObject();
    }
    document("Config", proxy.config());
    if (!proxy.upstreams().isEmpty()) {
      json.writeArrayFieldStart("Upstreams");
      for (Upstream upstream : proxy.upstreams()) {
        upstream(upstream);
      }
      json.writeEndArray();
    }
    gateway(proxy.meshGateway());
    if (proxy.expose().isEmpty()) {
      json.writeObjectFieldStart("Expose");
      json.writeEndObject();
    } else {
      document("Expose", proxy.expose());
    }
    json.writeEndObject();
  }

  private void upstream(Upstream upstream) throws IOException {
    json.writeStartObject();
    expectedText("DestinationType", upstream.destinationType());
    json.writeStringField("DestinationName", upstream.destinationName());
    expectedText("Datacenter", upstream.datacenter());
    text("LocalBindAddress", upstream.localBindAddress());
    number("LocalBindPort", upstream.localBindPort());
    text("LocalBindSocketPath", upstream.localBindSocketPath());
    text("LocalBindSocketMode", upstream.localBindSocketMode());
    document("Config", upstream.config());
    gateway(upstream.meshGateway());
    json.writeEndObject();
  }

  private void gateway(String mode) throws IOException {
    json.writeObjectFieldStart("MeshGateway");
    text("Mode", mode);
    json.writeEndObject();
  }

  private void expectedText(String name, String value) throws IOException {
    if (withEmpty || !value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }

  private void text(String name, String value) throws IOException {
    if (!value.isEmpty()) {
      json.writeStringField(name, value);
    }
  }

  private void number(String name, int value) throws IOException {
    if (value != 0) {
      json.writeNumberField(name, value);
    }
  }

  private void document(String name, String value) throws IOException {
    if (!value.isEmpty()) {
      json.writeFieldName(name);
      JsonDocument.copy(json, value);
    }
  }
}
