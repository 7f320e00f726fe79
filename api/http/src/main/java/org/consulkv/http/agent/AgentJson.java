package org.consulkv.http.agent;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import org.consulkv.node.AgentSelf;
import org.consulkv.node.cluster.Member;
import org.consulkv.node.metrics.MetricsDump;
import org.consulkv.server.json.Json;

/// Writes the JSON of `/v1/agent/self`, `/members` and `/metrics`.
final class AgentJson {
  private AgentJson() {}

  static void self(JsonGenerator json, AgentSelf self) throws IOException {
    json.writeStartObject();
    json.writeFieldName("Config");
    Json.value(json, self.config());
    json.writeFieldName("DebugConfig");
    Json.value(json, self.debugConfig());
    json.writeFieldName("Coord");
    Json.value(json, self.coordinate());
    json.writeFieldName("Member");
    member(json, self.member());
    json.writeFieldName("Stats");
    Json.value(json, self.stats());
    json.writeFieldName("Meta");
    Json.value(json, self.meta());
    json.writeEndObject();
  }

  static void members(JsonGenerator json, List<Member> members) throws IOException {
    json.writeStartArray();
    for (Member member : members) {
      member(json, member);
    }
    json.writeEndArray();
  }

  private static void member(JsonGenerator json, Member member) throws IOException {
    json.writeStartObject();
    json.writeStringField("Name", member.name());
    json.writeStringField("Addr", member.address());
    json.writeNumberField("Port", member.port());
    json.writeFieldName("Tags");
    Json.value(json, member.tags());
    json.writeNumberField("Status", member.status());
    json.writeNumberField("ProtocolMin", member.protocolMin());
    json.writeNumberField("ProtocolMax", member.protocolMax());
    json.writeNumberField("ProtocolCur", member.protocolCurrent());
    json.writeNumberField("DelegateMin", member.delegateMin());
    json.writeNumberField("DelegateMax", member.delegateMax());
    json.writeNumberField("DelegateCur", member.delegateCurrent());
    json.writeEndObject();
  }

  static void metrics(JsonGenerator json, MetricsDump dump) throws IOException {
    json.writeStartObject();
    json.writeStringField("Timestamp", dump.timestamp());
    json.writeArrayFieldStart("Gauges");
    for (MetricsDump.Gauge gauge : dump.gauges()) {
      json.writeStartObject();
      json.writeStringField("Name", gauge.name());
      json.writeNumberField("Value", gauge.value());
      json.writeFieldName("Labels");
      Json.value(json, gauge.labels());
      json.writeEndObject();
    }
    json.writeEndArray();
    json.writeArrayFieldStart("Points");
    json.writeEndArray();
    summaries(json, "Counters", dump.counters());
    summaries(json, "Samples", dump.samples());
    json.writeEndObject();
  }

  private static void summaries(
      JsonGenerator json, String name, List<MetricsDump.Summary> summaries) throws IOException {
    json.writeArrayFieldStart(name);
    for (MetricsDump.Summary summary : summaries) {
      json.writeStartObject();
      json.writeStringField("Name", summary.name());
      json.writeNumberField("Count", summary.count());
      json.writeNumberField("Rate", summary.rate());
      json.writeNumberField("Sum", summary.sum());
      json.writeNumberField("Min", summary.min());
      json.writeNumberField("Max", summary.max());
      json.writeNumberField("Mean", summary.mean());
      json.writeNumberField("Stddev", summary.stddev());
      json.writeFieldName("Labels");
      Json.value(json, summary.labels());
      json.writeEndObject();
    }
    json.writeEndArray();
  }
}
