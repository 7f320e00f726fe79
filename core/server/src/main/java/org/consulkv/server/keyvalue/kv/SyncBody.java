package org.consulkv.server.keyvalue.kv;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoDuration;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.SyncCommand.Edit;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.JacksonIOException;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/// Reads `{"Set":[{"Key":…,"Value":…,"Flags":…,"TTL":…}],"Delete":[…]}` while it arrives, so that
/// only the edits take memory. Unknown fields are refused: a misspelt one would apply half a
/// change.
///
/// Threading: confined to one thread, which blocks.
final class SyncBody {
  private static final int MAX_EDITS = 100_000;

  /// The limit for the sum of [Edit#bytes], unless the server has less memory for input.
  private static final long MAX_BYTES = 128L << 20;

  private static final int MAX_KEY_CHARS = 64 * 1024;
  private static final Duration MAX_TTL = Duration.ofDays(3650);

  private final JsonParser json;
  private final Key prefix;
  private final Key otherPrefix;
  private final long maxValueBytes;
  private final long maxBytes = Math.min(MAX_BYTES, HeapShare.INPUT.bytes());
  private final MemoryBudget.Transfer memory;
  private final List<Edit> edits = new ArrayList<>();
  private final Set<Key> keys = new HashSet<>();
  private long bytes;

  private SyncBody(
      JsonParser json,
      Key prefix,
      Key otherPrefix,
      long maxValueBytes,
      MemoryBudget.Transfer memory) {
    this.json = json;
    this.prefix = prefix;
    this.otherPrefix = otherPrefix;
    this.maxValueBytes = maxValueBytes;
    this.memory = memory;
  }

  /// Reads and closes the body.
  ///
  /// @param otherPrefix a further prefix that the keys may have
  /// @param memory is charged with the edits
  /// @throws ApiException if the body is invalid, incomplete or too large
  static List<Edit> read(
      InputStream body,
      Key prefix,
      Key otherPrefix,
      long maxValueBytes,
      MemoryBudget.Transfer memory) {
    try (body;
        JsonParser json = factory(maxValueBytes).createParser(ObjectReadContext.empty(), body)) {
      return new SyncBody(json, prefix, otherPrefix, maxValueBytes, memory).readAll();
    } catch (StreamConstraintsException e) {
      throw new ApiException(
          ErrorKind.TOO_LARGE,
          "The body or a part of it is too large; a value may have "
              + maxValueBytes
              + " bytes (limits.kv_max_value_size)",
          e);
    } catch (JacksonIOException e) {
      throw notReceived(Objects.requireNonNull(e.getCause()), memory);
    } catch (JacksonException e) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "Request decode failed: " + JsonSyntaxParser.reason(e), e);
    } catch (IOException e) {
      throw notReceived(e, memory);
    }
  }

  private static ApiException notReceived(IOException cause, MemoryBudget.Transfer memory) {
    return memory.progress(0, 0)
        ? new ApiException(
            ErrorKind.BAD_REQUEST, "failed to receive the body: " + cause.getMessage(), cause)
        : overloaded();
  }

  private static JsonFactory factory(long maxValueBytes) {
    return JsonFactory.builder()
        .streamReadConstraints(
            StreamReadConstraints.builder()
                .maxStringLength(maxTextChars(maxValueBytes))
                .maxDocumentLength(2 * MAX_BYTES)
                .build())
        .build();
  }

  private static int maxTextChars(long maxValueBytes) {
    return (int) Math.max(MAX_KEY_CHARS, Math.min(maxValueBytes, MAX_BYTES) / 3 * 4 + 4);
  }

  private List<Edit> readAll() {
    charge(0);
    require(json.nextToken() == JsonToken.START_OBJECT, "the body must be an object");
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      boolean deletes = field.equals("Delete");
      require(deletes || field.equals("Set"), "unknown field \"" + field + "\"");
      if (json.nextToken() != JsonToken.VALUE_NULL) {
        require(json.hasToken(JsonToken.START_ARRAY), field + " must be a list");
        while (json.nextToken() != JsonToken.END_ARRAY) {
          add(deletes ? Edit.delete(key()) : set());
        }
      }
    }
    require(json.nextToken() == null, "the body continues after its object");
    if (!memory.reserve(bytes <= MemoryBudget.SMALL_BYTES ? 0 : bytes)) {
      throw overloaded();
    }
    return edits;
  }

  private Edit set() {
    require(json.hasToken(JsonToken.START_OBJECT), "an element of Set must be an object");
    Key key = Key.EMPTY;
    Bytes value = Bytes.EMPTY;
    long flags = 0;
    Duration ttl = null;
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      boolean isNull = json.nextToken() == JsonToken.VALUE_NULL;
      switch (field) {
        case "Key" -> key = key();
        case "Value" -> value = isNull ? Bytes.EMPTY : value();
        case "Flags" -> flags = isNull ? 0 : flags();
        case "TTL" -> ttl = isNull ? null : ttl();
        default -> throw malformed("unknown field \"" + field + "\"");
      }
    }
    return new Edit(key, false, value, flags, ttl);
  }

  private Duration ttl() {
    String problem = "TTL must be a duration from 1ms to 87600h, or 0s for none";
    require(json.hasToken(JsonToken.VALUE_STRING), problem);
    Duration ttl;
    try {
      ttl = GoDuration.parse(json.getString());
    } catch (IllegalArgumentException _) {
      throw malformed(problem);
    }
    require(ttl.isZero() || (ttl.toMillis() >= 1 && ttl.compareTo(MAX_TTL) <= 0), problem);
    return ttl;
  }

  private Key key() {
    require(json.hasToken(JsonToken.VALUE_STRING), "a key must be a string");
    String text = json.getString();
    require(text.length() <= MAX_KEY_CHARS, "a key has more than " + MAX_KEY_CHARS + " characters");
    Key key = Key.of(text);
    require(key.text().equals(text), "a key is not valid Unicode");
    return key;
  }

  private Bytes value() {
    require(json.hasToken(JsonToken.VALUE_STRING), "Value must be a string in base64");
    try {
      return Bytes.owning(Base64.getDecoder().decode(json.getString()));
    } catch (IllegalArgumentException _) {
      throw malformed("Value must be a string in base64");
    }
  }

  private long flags() {
    require(json.hasToken(JsonToken.VALUE_NUMBER_INT), "Flags must be an integer");
    try {
      return Long.parseUnsignedLong(json.getString());
    } catch (NumberFormatException _) {
      throw malformed("Flags must be an unsigned integer of 64 bits");
    }
  }

  private void add(Edit edit) {
    Key key = edit.key();
    KvPermissions.requireName(key);
    if (!key.encoded().startsWith(prefix.encoded())
        && !key.encoded().startsWith(otherPrefix.encoded())) {
      throw refused(ErrorKind.BAD_REQUEST, key, "does not start with the prefix");
    }
    if (!keys.add(key)) {
      throw refused(ErrorKind.BAD_REQUEST, key, "occurs more than once");
    }
    if (edit.value().length() > maxValueBytes) {
      throw refused(ErrorKind.TOO_LARGE, key, "has more than " + maxValueBytes + " bytes");
    }
    bytes += edit.bytes();
    if (edits.size() == MAX_EDITS || bytes > maxBytes) {
      throw new ApiException(
          ErrorKind.TOO_LARGE,
          "A sync on this server may change at most "
              + MAX_EDITS
              + " keys with "
              + (maxBytes >> 20)
              + " MB; sync smaller prefixes");
    }
    edits.add(edit);
    charge(edit.bytes());
  }

  /// Also counts the parser's buffer for the longest text, which a stalled client could keep.
  private void charge(long movedBytes) {
    if (!memory.progress(movedBytes, bytes + 2L * maxTextChars(maxValueBytes))) {
      throw overloaded();
    }
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw malformed(problem);
    }
  }

  private static ApiException malformed(String problem) {
    return new ApiException(ErrorKind.BAD_REQUEST, "Request decode failed: " + problem);
  }

  private static ApiException refused(ErrorKind kind, Key key, String problem) {
    return new ApiException(kind, "Key \"" + key.text() + "\" " + problem);
  }

  private static ApiException overloaded() {
    return new ApiException(
        ErrorKind.OVERLOADED, "too many large requests are in progress, try again later");
  }
}
