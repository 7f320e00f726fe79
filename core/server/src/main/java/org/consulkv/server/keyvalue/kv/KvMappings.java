package org.consulkv.server.keyvalue.kv;

import static org.consulkv.server.format.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.format.json.FieldOption.NULLABLE;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.BASE64;
import static org.consulkv.server.format.json.JsonTypes.DURATION;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;
import static org.consulkv.server.format.json.JsonTypes.UNSIGNED;

import java.time.Duration;
import java.time.Instant;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.health.KeyHealthReport;
import org.consulkv.state.history.HistoryQueries.KeyVersion;
import org.consulkv.state.history.HistoryQueries.Version;
import org.consulkv.state.kv.KvDetails;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// The JSON of keys. Reads of keys are a hot path, so [KvJson] writes entries without this mapping;
/// a test compares the two.
public final class KvMappings {
  /// An entry with the details that a caller asked for.
  public record Detailed(KvEntry entry, KvDetails details, @Nullable KeyHealthReport health) {}

  private static final JsonMapping<KvEntry> ENTRY =
      JsonMapping.of(KvEntry.class)
          .field("LockIndex")
          .field("Key", "keyBytes", KvJson.KEY_TYPE)
          .field("Flags", UNSIGNED)
          .field("Value", "valueBytes", BASE64.as(Bytes::owning, Bytes::shared), EMPTY_AS_NULL)
          .field("Session", "holder", TEXT.from(SessionId::text), OMIT_NULL)
          .indexes();

  public static final JsonMapping<Detailed> DETAILED =
      JsonMapping.of(Detailed.class)
          .include("entry", ENTRY)
          .field("TTL", "details.ttl", OMIT_EMPTY)
          .computed("ExpiresIn", DURATION, it -> expiresIn(it.details()), OMIT_NULL)
          .field("Fence", "details.fence", OMIT_EMPTY)
          .field("Health", KeyHealthJson.BRIEF, OMIT_NULL);

  public static final JsonMapping<Version> VERSION =
      JsonMapping.of(Version.class)
          .field("Index")
          .computed(
              "Time",
              TIME,
              it -> isDated(it) ? Instant.ofEpochMilli(it.timeMillis()) : null,
              OMIT_NULL)
          .computed("AccessorID", TEXT, it -> isDated(it) ? it.author() : null, OMIT_NULL)
          .field("Author", "authorName", TEXT, OMIT_EMPTY)
          .field("Message", OMIT_EMPTY)
          .computed("Deleted", FLAG, it -> it.entry() == null)
          .field("KV", "entry", ENTRY, NULLABLE);

  public static final JsonMapping<KeyVersion> KEY_VERSION =
      JsonMapping.of(KeyVersion.class)
          .computed("Key", KvJson.KEY_TYPE, it -> it.key().encoded().shared())
          .computed("Change", TEXT, KvMappings::kind)
          .include("version", VERSION);

  private KvMappings() {}

  private static String kind(KeyVersion change) {
    if (change.version().entry() == null) {
      return "deleted";
    }
    return change.created() ? "created" : "updated";
  }

  private static @Nullable Duration expiresIn(KvDetails details) {
    return details.ttl().isZero() ? null : Duration.ofMillis(details.expiresIn().toMillis());
  }

  private static boolean isDated(Version version) {
    return version.timeMillis() != 0;
  }
}
