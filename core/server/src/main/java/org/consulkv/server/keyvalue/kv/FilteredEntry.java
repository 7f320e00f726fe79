package org.consulkv.server.keyvalue.kv;

import java.util.List;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.server.format.filter.Selectors;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.json.JsonTypes;
import org.consulkv.state.health.KeyHealthReport;
import org.consulkv.state.health.KeyHealthReport.CheckReport;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.MissingNode;

/// An entry while a filter tests it. Its value is decoded at most once.
///
/// Threading: confined to one thread.
public final class FilteredEntry {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder(JsonSyntaxParser.newFactory())
          .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
          .build();

  private static final String HEALTH = "Health";

  /// The status is read without the checks, so that their output wakes no filter of the status.
  private static final JsonMapping<FilteredEntry> HEALTH_FIELDS =
      JsonMapping.of(FilteredEntry.class)
          .computed("Status", JsonTypes.TEXT, e -> e.health.status(e.entry.key()))
          .computed("Starting", JsonTypes.FLAG, e -> e.health.isStarting(e.entry.key()))
          .computed("Checks", KeyHealthJson.BRIEF_CHECK.list(), FilteredEntry::checks);

  private static final Selectors<FilteredEntry> SELECTORS =
      Selectors.<FilteredEntry>builder()
          .text("Key", e -> e.entry.key().text())
          .text("Value", FilteredEntry::text)
          .text("Session", e -> e.entry.session().map(SessionId::text).orElse(""))
          .ordered("Flags", e -> e.entry.flags())
          .ordered("Size", e -> e.entry.value().length())
          .ordered("LockIndex", e -> e.entry.lockIndex())
          .ordered("CreateIndex", e -> e.entry.createIndex())
          .ordered("ModifyIndex", e -> e.entry.modifyIndex())
          .json("JSON", FilteredEntry::json)
          .object(HEALTH, e -> e, Selectors.of(HEALTH_FIELDS))
          .build();

  private static final int MAX_JSON_VALUES = 100_000;

  private final KvEntry entry;
  private final VisibleHealth health;
  private @Nullable List<CheckReport> checks;
  private @Nullable String text;
  private @Nullable JsonNode json;

  FilteredEntry(KvEntry entry, VisibleHealth health) {
    this.health = health;
    this.entry = entry;
  }

  public static Filter<FilteredEntry> parse(String filter) {
    try {
      return Filter.parse(filter, SELECTORS, "");
    } catch (ApiException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid filter: " + e.getMessage(), e);
    }
  }

  public static boolean usesHealth(Filter<FilteredEntry> filter) {
    return filter.selects(HEALTH);
  }

  private List<CheckReport> checks() {
    if (checks == null) {
      checks = health.brief(entry.key()).orElse(KeyHealthReport.UNCHECKED).checks();
    }
    return checks;
  }

  private String text() {
    if (text == null) {
      text = entry.value().toUtf8();
    }
    return text;
  }

  private JsonNode json() {
    if (json == null) {
      try {
        byte[] value = entry.value().shared();
        if (JsonReader.countValues(value) > MAX_JSON_VALUES) {
          throw Filter.tooLarge("a value has too many JSON values to select from");
        }
        json = MAPPER.readTree(text());
      } catch (JacksonException | NumberFormatException notJson) {
        json = MissingNode.getInstance();
      }
    }
    return json;
  }
}
