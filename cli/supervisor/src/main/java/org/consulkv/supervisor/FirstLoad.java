package org.consulkv.supervisor;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.consulkv.directory.AtomicDirectory.Generation;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.CommandError;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Waves;
import org.consulkv.supervisor.KeptFiles.Copy;

/// Provides the files of the [FirstChoice], before the program starts.
///
/// Threading: confined to the command's thread.
final class FirstLoad {
  private static final Duration PEER_RETRIES = Duration.ofSeconds(10);

  /// @param newest empty if the keys could not be read
  record Result(KeptFiles files, Publication publication, Optional<FolderWatch.Keys> newest) {}

  private final FileStore store;
  private final FolderWatch watch;
  private final Preparation preparation;
  private final Transport client;
  private final Output output;
  private final Optional<Copy> kept;
  private Publication publication;

  /// @param blank the publication of a process that knows nothing
  FirstLoad(Configuration.Parts parts, Transport client, Publication blank) throws IOException {
    store = parts.store();
    watch = parts.watch();
    preparation = parts.preparation();
    this.client = client;
    output = parts.output();
    KeptFiles.Inheritance inheritance = KeptFiles.inherit(store, blank);
    kept = inheritance.fallback();
    publication = inheritance.publication();
  }

  /// @throws CommandError if there are no files that the program could start with
  Result run() throws IOException, InterruptedException {
    Optional<FolderWatch.Keys> newest = readKeys();
    Copy files = newest.isEmpty() ? kept.orElseThrow() : choose(newest.get());
    store.activate(files.generation());
    if (!files.version().equals(publication.loaded().version())) {
      publication = publication.loading(files.revision(), Waves.NONE);
    }
    // Unproven files of an earlier process are no better than a version of the peers.
    boolean isNewest = newest.filter(it -> it.revision().equals(files.revision())).isPresent();
    Copy fallback =
        kept.filter(it -> isNewest && !it.version().equals(files.version()))
            .filter(it -> !publication.isRefused(it.version(), Revision.NONE))
            .orElse(files);
    if (newest.isPresent() && newest.get().revision().version().equals(files.version())) {
      publication = publication.keeping(newest.get().revision());
    }
    return new Result(new KeptFiles(store, files, fallback), publication, newest);
  }

  /// Returns empty to start with the files of an earlier process. Without any, it waits out an
  /// outage.
  private Optional<FolderWatch.Keys> readKeys() throws InterruptedException {
    try {
      return Optional.of(preparation.secret().applyTo(watch.read()));
    } catch (ClientError | CommandError e) {
      watch.repeat();
      if (kept.isPresent()) {
        output.error("Starting with the files of the last run: " + e.getMessage());
        return Optional.empty();
      } else if (e instanceof ClientError error && (error.isTransient() || error.isRefusal())) {
        output.error("The program starts when the keys of -config can be read");
        return Optional.of(preparation.secret().next(watch));
      }
      throw new CommandError("Cannot read the keys of -config: " + e.getMessage());
    }
  }

  private Copy choose(FolderWatch.Keys newest) throws InterruptedException {
    Peers peers = readPeers();
    publication = peers.adoptedBy(publication.inCluster(newest.cluster()), newest.retry());
    FirstChoice choice = FirstChoice.of(publication, newest, peers);
    if (choice instanceof FirstChoice.OfPeers ofPeers) {
      for (Revision candidate : ofPeers.candidates()) {
        Optional<Copy> files = fetch(candidate, newest);
        if (files.isPresent()) {
          return files.get();
        }
      }
      choice = ofPeers.otherwise();
    }
    if (choice instanceof FirstChoice.Kept) {
      return kept.orElseThrow();
    }
    String version = newest.revision().version();
    if (!peers.loaded().isEmpty()
        && peers.proven().stream().noneMatch(it -> it.version().equals(version))) {
      preparation.say(
          newest.revision(), "is the newest, and is loaded although no instance has proven it");
    }
    return prepare(newest).or(() -> kept).orElseThrow();
  }

  private Peers readPeers() throws InterruptedException {
    while (true) {
      try {
        Duration limit = kept.isPresent() ? Duration.ZERO : PEER_RETRIES;
        return Retries.during(client, limit, preparation::readPeers);
      } catch (ClientError e) {
        output.error("Cannot read what other instances have proven or refused: " + e.text());
        if (kept.isPresent() || !(e.isTransient() || e.isRefusal())) {
          return Peers.NONE;
        }
        client.clock().pause(Retries.pauseAfter(client.clock(), Duration.ofSeconds(1), e));
      }
    }
  }

  private Optional<Copy> fetch(Revision revision, FolderWatch.Keys newest)
      throws InterruptedException {
    if (kept.isPresent() && kept.get().version().equals(revision.version())) {
      return kept;
    }
    try {
      FolderWatch.Keys keys =
          revision.version().equals(newest.revision().version())
              ? newest
              : Retries.during(client, PEER_RETRIES, () -> watch.former(revision));
      Optional<Copy> files = prepare(keys);
      files.ifPresent(_ -> preparation.say(revision, "is loaded, as other instances run it"));
      return files;
    } catch (ClientError | CommandError e) {
      preparation.say(revision, "of other instances is not available: " + e.getMessage());
      return Optional.empty();
    }
  }

  /// Returns empty if it cannot use the keys, but has the files of an earlier process.
  ///
  /// @throws CommandError if it has neither
  private Optional<Copy> prepare(FolderWatch.Keys keys) throws InterruptedException {
    Revision revision = keys.revision();
    if (kept.isPresent() && kept.get().version().equals(revision.version())) {
      return Optional.of(new Copy(kept.get().generation(), revision));
    }
    Set<Generation> keep = kept.stream().map(Copy::generation).collect(Collectors.toSet());
    Preparation.Outcome outcome = preparation.now(keys, keep);
    if (outcome instanceof Preparation.Ready ready) {
      return Optional.of(new Copy(ready.files(), revision));
    } else if (outcome instanceof Preparation.Refused refused) {
      if (kept.isEmpty()) {
        throw new CommandError("The keys of -config are refused: " + refused.forLog());
      }
      publication = preparation.refuse(publication, revision, refused);
    } else if (outcome instanceof Preparation.Faulted faulted && kept.isEmpty()) {
      throw new CommandError("Cannot keep the files of -config: " + faulted.reason());
    }
    return Optional.empty();
  }
}
