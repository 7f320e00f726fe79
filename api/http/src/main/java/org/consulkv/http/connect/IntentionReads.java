package org.consulkv.http.connect;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.http.configentry.ConfigJson;
import org.consulkv.http.read.NotFoundFormat;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.filter.Filter;
import org.consulkv.server.filter.Selectors;
import org.consulkv.server.intention.Intention;
import org.consulkv.server.intention.IntentionQueries;
import org.consulkv.server.intention.IntentionWrites;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.radix.WatchSet;

/// The blocking queries on intentions, and their JSON.
public final class IntentionReads {
  public static final ResultFilter<List<Intention>> READABLE =
      ResultFilter.each((caller, each) -> each.isReadableBy(caller), Resource.INTENTION);

  static final Selectors<Intention> SELECTORS =
      Selectors.<Intention>builder()
          .text("ID", Intention::id)
          .text("Description", each -> each.fields().text("Description"))
          .text("SourceNS", _ -> ConnectRequests.NAMESPACE)
          .text("SourceName", Intention::source)
          .text("DestinationNS", _ -> ConnectRequests.NAMESPACE)
          .text("DestinationName", Intention::destination)
          .text("SourceType", each -> each.fields().text("Type"))
          .text("Action", Intention::action)
          .textMap("Meta", IntentionReads::meta)
          .number("Precedence", Intention::precedence)
          .build();

  public static final ResponseFormat<List<Intention>> LIST =
      ResponseFormat.list(IntentionReads::write);
  private static final ResponseFormat<Map<String, List<Intention>>> MATCHES =
      ResponseFormat.json(IntentionReads::writeMatches);

  private static final ResponseFormat<Optional<Intention>> ONE =
      ResponseFormat.json((json, found) -> write(json, found.orElseThrow()));
  private static final ResponseFormat<Optional<Intention>> MISSING =
      new NotFoundFormat<>(IntentionWrites.NOT_FOUND);

  private IntentionReads() {}

  record Exact(String source, String destination, boolean pretty)
      implements BlockingQuery<ReadResult<Optional<Intention>>> {
    @Override
    public Indexed<ReadResult<Optional<Intention>>> evaluate(Snapshot snapshot, WatchSet watches) {
      return one(snapshot, IntentionQueries.exact(snapshot, watches, source, destination), pretty);
    }
  }

  record ById(String id, boolean pretty) implements BlockingQuery<ReadResult<Optional<Intention>>> {
    @Override
    public Indexed<ReadResult<Optional<Intention>>> evaluate(Snapshot snapshot, WatchSet watches) {
      return one(snapshot, IntentionQueries.byId(snapshot, watches, id), pretty);
    }
  }

  private static Indexed<ReadResult<Optional<Intention>>> one(
      Snapshot snapshot, Optional<Intention> found, boolean pretty) {
    return indexed(snapshot, new ReadResult<>(found, found.isPresent() ? ONE : MISSING, pretty));
  }

  record All(Filter<Intention> filter, boolean pretty)
      implements BlockingQuery<ReadResult<List<Intention>>> {
    @Override
    public Indexed<ReadResult<List<Intention>>> evaluate(Snapshot snapshot, WatchSet watches) {
      return indexed(
          snapshot,
          new ReadResult<>(filter.of(IntentionQueries.all(snapshot, watches)), LIST, pretty));
    }
  }

  /// @param services the name of the service for each value of the parameter `name`
  record Matching(boolean bySource, Map<String, String> services, boolean pretty)
      implements BlockingQuery<ReadResult<Map<String, List<Intention>>>> {
    @Override
    public Indexed<ReadResult<Map<String, List<Intention>>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      Map<String, List<Intention>> found = new LinkedHashMap<>();
      services.forEach((key, service) ->
          found.put(
              key,
              bySource
                  ? IntentionQueries.from(snapshot, watches, service)
                  : IntentionQueries.to(snapshot, watches, service)));
      return indexed(snapshot, new ReadResult<>(found, MATCHES, pretty));
    }
  }

  private static <T> Indexed<T> indexed(Snapshot snapshot, T value) {
    return snapshot.indexed(snapshot.lastIndex(ConfigTable.TABLE), value);
  }

  private static Map<String, String> meta(Intention intention) {
    Fields stored = intention.fields().object(Intention.META);
    Map<String, String> meta = new LinkedHashMap<>();
    stored.fields().keySet().forEach(key -> meta.put(key, stored.text(key)));
    return meta;
  }

  private static void writeMatches(JsonGenerator json, Map<String, List<Intention>> matches)
      throws IOException {
    json.writeStartObject();
    for (var match : matches.entrySet()) {
      json.writeArrayFieldStart(match.getKey());
      for (Intention intention : match.getValue()) {
        write(json, intention);
      }
      json.writeEndArray();
    }
    json.writeEndObject();
  }

  static void write(JsonGenerator json, Intention intention) throws IOException {
    Fields fields = intention.fields();
    json.writeStartObject();
    copy(json, "ID", fields, Intention.ID);
    copy(json, "Description", fields, "Description");
    json.writeStringField("SourceNS", ConnectRequests.NAMESPACE);
    json.writeStringField("SourceName", intention.source());
    json.writeStringField("DestinationNS", ConnectRequests.NAMESPACE);
    json.writeStringField("DestinationName", intention.destination());
    copy(json, "SourceType", fields, "Type");
    copy(json, "Action", fields, "Action");
    copy(json, "Permissions", fields, "Permissions");
    copy(json, "Meta", fields, Intention.META);
    json.writeNumberField("Precedence", intention.precedence());
    copy(json, "CreatedAt", fields, Intention.CREATED);
    copy(json, "UpdatedAt", fields, Intention.UPDATED);
    json.writeNumberField("CreateIndex", intention.createIndex());
    json.writeNumberField("ModifyIndex", intention.modifyIndex());
    json.writeEndObject();
  }

  private static void copy(JsonGenerator json, String name, Fields fields, String storedName)
      throws IOException {
    ConfigValue value = fields.get(storedName);
    if (value != null) {
      json.writeFieldName(name);
      ConfigJson.write(json, value);
    }
  }
}
