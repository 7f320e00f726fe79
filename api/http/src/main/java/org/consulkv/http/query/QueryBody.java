package org.consulkv.http.query;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.FailoverTarget;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.consulkv.state.query.QueryId;
import org.jspecify.annotations.Nullable;

/// A prepared query in a request body.
///
/// @param id the id in the body; may be empty
record QueryBody(
    String id,
    String name,
    String session,
    String token,
    ServiceQuery target,
    String dnsTtl,
    Template template) {
  private static final List<String> FIELDS =
      List.of(
          "ID",
          "Name",
          "Session",
          "Token",
          "Template",
          "Service",
          "DNS",
          "CreateIndex",
          "ModifyIndex");
  private static final List<String> SERVICE_FIELDS =
      List.of(
          "Service",
          "Failover",
          "OnlyPassing",
          "IgnoreCheckIDs",
          "Near",
          "Tags",
          "NodeMeta",
          "ServiceMeta",
          "Connect");

  static QueryBody read(byte[] body) throws JsonDecodeException {
    JsonObject fields = JsonObject.of(JsonReader.read(body));
    fields.onlyKnows(FIELDS);
    JsonObject dns = fields.object("DNS");
    if (dns != null) {
      dns.onlyKnows(List.of("TTL"));
    }
    return new QueryBody(
        fields.text("ID"),
        fields.text("Name"),
        fields.text("Session"),
        fields.text("Token"),
        target(fields.object("Service")),
        dns == null ? "" : dns.text("TTL"),
        template(fields.object("Template")));
  }

  private static Template template(@Nullable JsonObject fields) throws JsonDecodeException {
    if (fields == null) {
      return Template.NONE;
    }
    fields.onlyKnows(List.of("Type", "Regexp", "RemoveEmptyTags"));
    return new Template(fields.text("Type"), fields.text("Regexp"), fields.flag("RemoveEmptyTags"));
  }

  private static ServiceQuery target(@Nullable JsonObject fields) throws JsonDecodeException {
    if (fields == null) {
      return ServiceQuery.of("");
    }
    fields.onlyKnows(SERVICE_FIELDS);
    return new ServiceQuery(
        fields.text("Service"),
        failover(fields.object("Failover")),
        fields.flag("OnlyPassing"),
        fields.texts("IgnoreCheckIDs"),
        fields.text("Near"),
        fields.texts("Tags"),
        fields.textMap("NodeMeta"),
        fields.textMap("ServiceMeta"),
        fields.flag("Connect"));
  }

  private static Failover failover(@Nullable JsonObject fields) throws JsonDecodeException {
    if (fields == null) {
      return Failover.NONE;
    }
    fields.onlyKnows(List.of("NearestN", "Datacenters", "Targets"));
    long nearest = fields.integer("NearestN");
    List<FailoverTarget> targets = null;
    if (fields.has("Targets")) {
      targets = new ArrayList<>();
      for (JsonObject target : fields.objects("Targets")) {
        target.onlyKnows(List.of("Peer", "Datacenter", "Partition", "Namespace"));
        targets.add(new FailoverTarget(target.text("Peer"), target.text("Datacenter")));
      }
    }
    return new Failover(
        Math.clamp(nearest, Integer.MIN_VALUE, Integer.MAX_VALUE),
        fields.texts("Datacenters"),
        targets);
  }

  PreparedQuery query(QueryId queryId) {
    return new PreparedQuery(queryId, name, session, token, target, dnsTtl, template, 0, 0);
  }
}
