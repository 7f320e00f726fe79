package org.consulkv.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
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
/// @param proven its last proven files; null for the Java libraries
/// @param alsoRefused its earlier refusals, and those that it has adopted from its peers
/// @param fault a local problem that keeps it from loading and is no refusal; empty without one
/// @param cluster the cluster and restore to which its indexes belong; empty if that is unknown
/// @param isHarmed whether it has refused a version in a wave, and has not passed since
/// @param claim differs for each [Turn] that it takes, until it has loaded; empty without one
public record Publication(
    String prefix,
    List<String> otherPrefixes,
    String process,
    boolean takesTurns,
    Revision loaded,
    int wave,
    @Nullable Refusal refusal,
    @Nullable Stop stop,
    @Nullable Revision proven,
    List<Revision> alsoRefused,
    String fault,
    String cluster,
    boolean isHarmed,
    String claim) {

  private static final int MAX_REASON_LENGTH = 600;
  private static final int MAX_ALSO_REFUSED = 8;

  /// A revision that this instance has tried and does not run.
  public record Refusal(Revision revision, int wave, String reason) {}

  /// The end of a rollout before the wave of this instance.
  ///
  /// @param version that of the revision
  /// @param index that of the revision
  /// @param isFailure false if an earlier instance has merely disappeared
  public record Stop(String version, long index, String reason, boolean isFailure) {}

  /// Returns the first publication of an instance that reads one folder.
  public static Publication of(
      String prefix, String process, boolean takesTurns, Revision loaded, int wave) {
    return new Publication(
        prefix,
        List.of(),
        process,
        takesTurns,
        loaded,
        wave,
        null,
        null,
        null,
        List.of(),
        "",
        "",
        false,
        "");
  }

  /// All prefixes of which it reads the keys.
  public Stream<String> prefixes() {
    return Stream.concat(Stream.of(prefix), otherPrefixes.stream());
  }

  /// Bounds a reason, because every reader of the service gets it with each list.
  public static String shortened(String reason) {
    return reason.codePointCount(0, reason.length()) <= MAX_REASON_LENGTH
        ? reason
        : reason.substring(0, reason.offsetByCodePoints(0, MAX_REASON_LENGTH)) + "...";
  }

  /// Whether it runs a version that it has not proven. False if it does not publish what it proves.
  public boolean isOnProbation() {
    return proven != null && !proven.version().equals(loaded.version());
  }

  /// All revisions that it knows to be refused, the latest first.
  public Stream<Revision> refused() {
    return Stream.concat(Stream.ofNullable(refusal).map(Refusal::revision), alsoRefused.stream());
  }

  /// Whether it knows a refusal of the version that the retry does not void.
  ///
  /// @param retry that of the folder, or [Revision#NONE]
  public boolean isRefused(String version, Revision retry) {
    return refused().anyMatch(it -> it.version().equals(version) && !retry.voids(it));
  }

  /// Returns the publication after a new revision was loaded. Other versions stay refused.
  public Publication loading(Revision revision, int inWave) {
    return running(revision, inWave, proven)
        .withRefusals(null, refused().filter(it -> !it.version().equals(revision.version())))
        .stopping(null)
        .faulting("")
        .claiming("");
  }

  /// Returns the publication after a write that has left or restored the files that it runs. The
  /// refusal stays, so that people can see why a change was withdrawn. A canary stays one.
  public Publication keeping(Revision revision) {
    boolean isProven = proven != null && proven.version().equals(revision.version());
    return running(revision, isOnProbation() ? wave : Waves.NONE, isProven ? revision : proven)
        .stopping(null);
  }

  /// @param revision its last proven files; [Revision#NONE] if it has none yet
  public Publication proving(Revision revision) {
    boolean endsProbation = isOnProbation() && revision.version().equals(loaded.version());
    return running(loaded, wave, revision).withHarm(isHarmed && !endsProbation);
  }

  public Publication refusing(Refusal newer) {
    return withRefusals(newer, refused())
        .stopping(null)
        .withHarm(isHarmed || newer.wave() != Waves.NONE);
  }

  /// Returns the publication of an instance that passes, so that a later failure has another cause.
  public Publication recovering() {
    return withHarm(false);
  }

  /// Adds the refusals of its peers, or of an earlier process, so that they outlive those.
  ///
  /// @param revisions with indexes of this publication's cluster
  public Publication adopting(List<Revision> revisions) {
    return withRefusals(refusal, Stream.concat(alsoRefused.stream(), revisions.stream()));
  }

  /// Forgets the refusals that a retry voids, because the next retry replaces that one.
  public Publication retrying(Revision retry) {
    return withRefusals(
        refusal != null && retry.voids(refusal.revision()) ? null : refusal,
        alsoRefused.stream().filter(it -> !retry.voids(it)));
  }

  /// @param newer null if it takes part in the rollout again
  public Publication stopping(@Nullable Stop newer) {
    return with(copy -> copy.stop = newer);
  }

  /// @param reason empty if the fault is over
  public Publication faulting(String reason) {
    return with(copy -> copy.fault = shortened(reason));
  }

  /// @param newer empty if it claims no turn
  public Publication claiming(String newer) {
    return with(copy -> copy.claim = newer);
  }

  /// Returns it as it counts in a cluster: the indexes of another one are 0, and versions stay.
  ///
  /// @param current empty if the server does not say, which matches any
  public Publication inCluster(String current) {
    if (current.isEmpty() || current.equals(cluster)) {
      return this;
    }
    return cluster.isEmpty()
        ? withRevisions(it -> it, stop, current)
        : withRevisions(it -> new Revision(it.version(), 0), null, current);
  }

  /// Returns it with other names for its versions; see [VersionNames].
  public Publication renamed(UnaryOperator<String> names) {
    return withRevisions(
        it -> new Revision(names.apply(it.version()), it.index()),
        stop == null
            ? null
            : new Stop(names.apply(stop.version()), stop.index(), stop.reason(), stop.isFailure()),
        cluster);
  }

  private Publication withRevisions(
      UnaryOperator<Revision> moved, @Nullable Stop newStop, String newCluster) {
    var copy = new Copy();
    copy.loaded = moved.apply(loaded);
    if (refusal != null) {
      copy.refusal = new Refusal(moved.apply(refusal.revision()), refusal.wave(), refusal.reason());
    }
    copy.stop = newStop;
    copy.proven = proven == null ? null : moved.apply(proven);
    copy.alsoRefused = alsoRefused.stream().map(moved).toList();
    copy.cluster = newCluster;
    return copy.build();
  }

  private Publication running(Revision revision, int inWave, @Nullable Revision good) {
    var copy = new Copy();
    copy.loaded = revision;
    copy.wave = inWave;
    copy.proven = good;
    return copy.build();
  }

  /// @param harm whether it has yet to pass again after a version that it has loaded in a wave
  public Publication withHarm(boolean harm) {
    return with(copy -> copy.isHarmed = harm);
  }

  private Publication with(Consumer<Copy> change) {
    var copy = new Copy();
    change.accept(copy);
    return copy.build();
  }

  /// The components that change, initially those of this publication.
  ///
  /// Threading: confined to one thread.
  private final class Copy {
    Revision loaded = loaded();
    int wave = wave();
    @Nullable Refusal refusal = refusal();
    @Nullable Stop stop = stop();
    @Nullable Revision proven = proven();
    List<Revision> alsoRefused = alsoRefused();
    String fault = fault();
    String cluster = cluster();
    boolean isHarmed = isHarmed();
    String claim = claim();

    Publication build() {
      return new Publication(
          prefix,
          otherPrefixes,
          process,
          takesTurns,
          loaded,
          wave,
          refusal,
          stop,
          proven,
          alsoRefused,
          fault,
          cluster,
          isHarmed,
          claim);
    }
  }

  /// Keeps the latest refusal of each version, for the latest versions.
  private Publication withRefusals(@Nullable Refusal latest, Stream<Revision> others) {
    Set<String> versions = new HashSet<>();
    var copy = new Copy();
    copy.refusal = latest;
    copy.alsoRefused =
        others
            .filter(it -> latest == null || !latest.revision().covers(it))
            .sorted(Comparator.comparingLong(Revision::index).reversed())
            .filter(it -> versions.add(it.version()))
            .limit(MAX_ALSO_REFUSED)
            .toList();
    return copy.build();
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
              .put("Version", stop.version())
              .put("Index", stop.index())
              .put("Reason", stop.reason())
              .put("Failed", stop.isFailure()));
    }
    if (proven != null) {
      notes.put("Proven", json(proven));
    }
    notes.putIfGiven("AlsoRefused", alsoRefused.stream().map(Publication::json).toList());
    notes.putIfGiven("Fault", fault);
    notes.putIfGiven("Cluster", cluster);
    if (isHarmed) {
      notes.put("Harmed", true);
    }
    notes.putIfGiven("Claim", claim);
    return JsonWriter.compact(notes);
  }

  private static JsonObject json(Revision revision, int wave) {
    return json(revision).put("Wave", wave);
  }

  private static JsonObject json(Revision revision) {
    return new JsonObject().put("Version", revision.version()).put("Index", revision.index());
  }

  /// Returns what a check of the HTTP API publishes; empty for a health check.
  public static Optional<Publication> in(JsonObject check) {
    return check.text("CheckID").equals(Registrant.carrierId(check.text("ServiceID")))
        ? parse(check.text("Notes"))
        : Optional.empty();
  }

  /// Returns empty for the notes of another check that happens to have the ID of the carrier.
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
                      stopped.text("Version"),
                      stopped.number("Index"),
                      stopped.text("Reason"),
                      stopped.isTrue("Failed"))
                  : null,
              notes.has("Proven") ? revision(notes.object("Proven")) : null,
              notes.objects("AlsoRefused").stream().map(Publication::revision).toList(),
              notes.text("Fault"),
              notes.text("Cluster"),
              notes.isTrue("Harmed"),
              notes.text("Claim")));
    } catch (JsonError _) {
      return Optional.empty();
    }
  }

  private static Revision revision(JsonObject fields) {
    return new Revision(fields.text("Version"), fields.number("Index"));
  }
}
