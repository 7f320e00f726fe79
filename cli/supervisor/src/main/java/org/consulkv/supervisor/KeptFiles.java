package org.consulkv.supervisor;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.consulkv.directory.AtomicDirectory.Generation;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Waves;

/// The files that the program runs, and its fallback: the last proven files or, until there are
/// any, those of its first start.
///
/// Threading: confined to the command's thread.
final class KeptFiles {

  /// One version on the disk.
  record Copy(Generation generation, Revision revision) {
    String version() {
      return revision.version();
    }
  }

  /// What an earlier process has left.
  ///
  /// @param publication has the refusals and the proof, and has loaded the fallback
  record Inheritance(Publication publication, Optional<Copy> fallback) {}

  private final FileStore store;
  private Copy running;
  private Copy fallback;
  private String remembered = "";

  KeptFiles(FileStore store, Copy running, Copy fallback) {
    this.store = store;
    this.running = running;
    this.fallback = fallback;
  }

  /// Files without a record, such as those of `kv sync`, are not proven.
  ///
  /// @param blank the publication of a process that knows nothing
  static Inheritance inherit(FileStore store, Publication blank) throws IOException {
    JsonObject memory = parse(store.recall());
    Publication former =
        Publication.parse(memory.text("Publication"))
            .filter(it -> it.prefix().equals(blank.prefix()))
            .orElse(blank);
    Optional<Generation> files = store.find(memory.text("Fallback"));
    if (files.isEmpty()) {
      files = store.current().filter(it -> !former.isRefused(it.version(), Revision.NONE));
    }
    Publication own = blank.inCluster(former.cluster()).proving(Revision.NONE);
    Optional<Copy> fallback = Optional.empty();
    if (files.isPresent()) {
      Revision proven = Objects.requireNonNullElse(former.proven(), Revision.NONE);
      boolean isProven = proven.version().equals(files.get().version());
      Revision revision = isProven ? proven : new Revision(files.get().version(), 0);
      own = own.loading(revision, Waves.NONE).proving(isProven ? proven : Revision.NONE);
      fallback = Optional.of(new Copy(files.get(), revision));
    }
    own = own.adopting(former.alsoRefused());
    Publication.Refusal refusal = former.refusal();
    own = refusal == null ? own : own.refusing(refusal);
    return new Inheritance(former.isHarmed() ? own : own.recovering(), fallback);
  }

  private static JsonObject parse(String text) {
    try {
      return JsonReader.read(text.getBytes(UTF_8)) instanceof JsonObject it ? it : new JsonObject();
    } catch (JsonError _) {
      return new JsonObject(); // there is no record, so nothing counts as proven
    }
  }

  /// Records the fallback, the proof and the refusals for the next process, if they have changed.
  void remember(Publication publication) throws IOException {
    String text =
        JsonWriter.compact(
            new JsonObject()
                .put("Fallback", nameOf(fallback.generation()))
                .put(
                    "Publication", publication.stopping(null).faulting("").claiming("").toNotes()));
    if (!text.equals(remembered)) {
      store.remember(text);
      remembered = text;
    }
  }

  Revision fallback() {
    return fallback.revision();
  }

  Generation fallbackFiles() {
    return fallback.generation();
  }

  boolean runsFallback() {
    return running.version().equals(fallback.version());
  }

  /// The generations that a preparation must leave.
  Set<Generation> needed() {
    return Set.of(fallback.generation());
  }

  /// Makes the running files the fallback.
  void prove() {
    fallback = running;
  }

  /// Tells that a later write has the running files too.
  void keep(Revision revision) {
    running = new Copy(running.generation(), revision);
    if (runsFallback()) {
      fallback = running;
    }
  }

  /// Shows files to the program. If that fails, [#showRunning] brings back the former ones.
  void activate(Copy files) throws IOException {
    store.activate(files.generation());
    running = files;
    if (runsFallback()) {
      fallback = files;
    }
  }

  void fallBack() throws IOException {
    store.activate(fallback.generation());
    running = fallback;
  }

  /// Shows the running files again if they were deleted, and returns whether they were.
  boolean repair() throws IOException {
    if (!store.repair() && store.current().equals(Optional.of(running.generation()))) {
      return false;
    }
    showRunning();
    return true;
  }

  void showRunning() throws IOException {
    remembered = "";
    store.activate(running.generation());
  }

  static boolean isProven(Publication own, Revision revision) {
    Revision proven = own.proven();
    return proven != null && proven.version().equals(revision.version());
  }

  static boolean exists(FileStore store, Generation files) throws IOException {
    return store.find(nameOf(files)).isPresent();
  }

  private static String nameOf(Generation files) {
    Path name = files.path().getFileName();
    return String.valueOf(name);
  }
}
