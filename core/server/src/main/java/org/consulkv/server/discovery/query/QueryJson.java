package org.consulkv.server.discovery.query;

import static org.consulkv.server.format.json.FieldOption.NULLABLE;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.JsonTypes.INT64;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.UUID;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.PreparedQuery.Failover;
import org.consulkv.state.query.PreparedQuery.FailoverTarget;
import org.consulkv.state.query.PreparedQuery.ServiceQuery;
import org.consulkv.state.query.PreparedQuery.Template;
import org.consulkv.state.query.QueryId;

/// The JSON of prepared queries.
public final class QueryJson {
  /// Stands for a missing or malformed id in a request. The operation assigns the real one.
  private static final QueryId UNASSIGNED = new QueryId(new UUID(0, 0));

  public static final JsonType<String> DNS = TEXT.inside("TTL");

  public static final JsonMapping<Template> TEMPLATE =
      JsonMapping.of(Template.class).field("Type").field("Regexp").field("RemoveEmptyTags");

  private static final JsonMapping<FailoverTarget> TARGET =
      JsonMapping.of(FailoverTarget.class)
          .field("Peer")
          .field("Datacenter")
          .accepts("Partition", "Namespace");

  public static final JsonMapping<Failover> FAILOVER =
      JsonMapping.of(Failover.class)
          .field(
              "NearestN",
              INT64.as(
                  Integer::longValue,
                  n -> Math.clamp((long) n, Integer.MIN_VALUE, Integer.MAX_VALUE)))
          .field("Datacenters", NULLABLE)
          .field("Targets", TARGET.list(), NULLABLE, OMIT_EMPTY);

  public static final JsonMapping<ServiceQuery> SERVICE =
      JsonMapping.of(ServiceQuery.class)
          .field("Service")
          .field("Failover", FAILOVER)
          .field("OnlyPassing")
          .field("IgnoreCheckIDs", NULLABLE)
          .field("Near")
          .field("Tags", NULLABLE)
          .field("NodeMeta", NULLABLE)
          .field("ServiceMeta", NULLABLE)
          .field("Connect");

  public static final JsonMapping<PreparedQuery> QUERY =
      JsonMapping.of(PreparedQuery.class)
          .field("ID", TEXT.as(QueryId::text, text -> QueryId.parse(text).orElse(UNASSIGNED)))
          .field("Name")
          .field("Session")
          .field("Token")
          .field("Template", TEMPLATE)
          .field("Service", SERVICE)
          .field("DNS", "dnsTtl", DNS)
          .indexes();

  private QueryJson() {}
}
