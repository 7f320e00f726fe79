package org.consulkv.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.presence.Registrant;
import org.jspecify.annotations.Nullable;

/// The state of an instance's configuration, as it publishes it to others.
///
/// It is JSON in the `Notes` of an extra check, which always passes. An agent sends new notes to
/// the catalog at once, unlike a new output. And registering one check, unlike the whole instance,
/// leaves the other checks and the presence alone.
///
/// @param prefix the folder of keys, which is empty or ends with a slash
/// @param otherPrefixes those of further keys that it reads, as a Spring application does
/// @param process differs between processes, so that an instance finds itself in a list
/// @param takesTurns false if it loads each change at once
/// @param loaded what it runs. It is published just before the program gets it, so that a reader
///   that sees the instance fail also sees the cause.
/// @param wave that in which it has loaded it, or [Waves#NONE]
/// @param refusal the last one since it has loaded something
/// @param stop why it does not load the newest revision, although that is not refused here
public record Publication(
    String prefix,
    List<String> otherPrefixes,
    String process,
    boolean takesTurns,
    Revision loaded,
    int wave,
    @Nullable Refusal refusal,
    @Nullable Stop stop) {

  private static final int MAX_REASON_LENGTH = 600;

  /// A revision that this instance has tried and does not run.
  public record Refusal(Revision revision, int wave, String reason) {}

  /// The end of a rollout before the wave of this instance.
  ///
  /// @param index that of the revision
  /// @param isFailure false if an earlier instance has merely disappeared
  public record Stop(long index, String reason, boolean isFailure) {}

  /// Returns the first publication of an instance that reads one folder.
  public static Publication of(
      String prefix, String process, boolean takesTurns, Revision loaded, int wave) {
    return new Publication(prefix, List.of(), process, takesTurns, loaded, wave, null, null);
  }

  /// All prefixes of which it reads the keys.
  public Stream<String> prefixes() {
    return Stream.concat(Stream.of(prefix), otherPrefixes.stream());
  }

  public static String checkId(String serviceId) {
    return Registrant.carrierId(serviceId);
  }

  /// Bounds a reason, because every reader of the service gets it with each list.
  public static String shortened(String reason) {
    return reason.codePointCount(0, reason.length()) <= MAX_REASON_LENGTH
        ? reason
        : reason.substring(0, reason.offsetByCodePoints(0, MAX_REASON_LENGTH)) + "...";
  }

  /// Returns the publication after a new revision was loaded.
  public Publication loading(Revision revision, int inWave) {
    return new Publication(
        prefix, otherPrefixes, process, takesTurns, revision, inWave, null, null);
  }

  /// Returns the publication after a write that has left or restored the files that it runs. The
  /// refusal stays, so that people can see why a change was withdrawn.
  public Publication keeping(Revision revision) {
    return new Publication(
        prefix, otherPrefixes, process, takesTurns, revision, Waves.NONE, refusal, null);
  }

  public Publication refusing(Refusal newer) {
    return new Publication(prefix, otherPrefixes, process, takesTurns, loaded, wave, newer, null);
  }

  public Publication stopping(Stop newer) {
    return new Publication(
        prefix, otherPrefixes, process, takesTurns, loaded, wave, refusal, newer);
  }

  public String toNotes() {
    JsonObject notes =
        json(loaded, wave)
            .put("Prefix", prefix)
            .put("Process", process)
            .put("TakesTurns", takesTurns);
    if (refusal != null) {
      notes.put(
          "Refused", json(refusal.revision(), refusal.wave()).put("Reason", refusal.reason()));
    }
    if (stop != null) {
      notes.put(
          "Stopped",
          new JsonObject()
              .put("Index", stop.index())
              .put("Reason", stop.reason())
              .put("Failed", stop.isFailure()));
    }
    return JsonWriter.compact(notes);
  }

  private static JsonObject json(Revision revision, int wave) {
    return new JsonObject()
        .put("Version", revision.version())
        .put("Index", revision.index())
        .put("Wave", wave);
  }

  /// Returns what a check of the HTTP API publishes; empty for a health check.
  public static Optional<Publication> in(JsonObject check) {
    return check.text("CheckID").equals(checkId(check.text("ServiceID")))
        ? parse(check.text("Notes"))
        : Optional.empty();
  }

  /// Returns empty for the notes of another check that happens to have the [#checkId].
  public static Optional<Publication> parse(String text) {
    try {
      if (!(JsonReader.read(text.getBytes(UTF_8)) instanceof JsonObject notes)
          || !notes.has("Version")
          || !notes.has("Prefix")) {
        return Optional.empty();
      }
      JsonObject refused = notes.object("Refused");
      JsonObject stopped = notes.object("Stopped");
      return Optional.of(
          new Publication(
              notes.text("Prefix"),
              notes.list("OtherPrefixes").stream().map(JsonObject::textOf).toList(),
              notes.text("Process"),
              notes.isTrue("TakesTurns"),
              revision(notes),
              (int) notes.number("Wave"),
              notes.has("Refused")
                  ? new Refusal(
                      revision(refused), (int) refused.number("Wave"), refused.text("Reason"))
                  : null,
              notes.has("Stopped")
                  ? new Stop(
                      stopped.number("Index"), stopped.text("Reason"), stopped.isTrue("Failed"))
                  : null));
    } catch (JsonError _) {
      return Optional.empty();
    }
  }

  private static Revision revision(JsonObject fields) {
    return new Revision(fields.text("Version"), fields.number("Index"));
  }
}
