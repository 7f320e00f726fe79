package org.consulkv.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.consulkv.directory.Exclusions;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.Turn;
import org.consulkv.rollout.TurnWatch;
import org.consulkv.rollout.VersionNames;
import org.consulkv.rollout.Waves;

/// The one setting of the demo's service, its number of workers. Instances load it in waves as
/// those of `consul services run -config` do, but without files and a second process.
///
/// Threading: one virtual thread follows the keys, and starts another for each change after the
/// previous one has ended. Any thread may call [#hasWorkers].
final class DemoSettings {
  static final String PREFIX = "config/web/";
  static final String WORKERS = "workers";

  /// Long enough for two probes of the HTTP check.
  static final Duration BAKE = Duration.ofSeconds(3);

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Transport client;
  private final ServiceRegistration registration;
  private final Output output;
  private volatile boolean hasWorkers = true;
  private volatile Publication published =
      Publication.of(PREFIX, UUID.randomUUID().toString(), true, Revision.NONE, Waves.NONE)
          .proving(Revision.NONE);

  /// @param registration must not have been sent yet
  DemoSettings(Transport client, ServiceRegistration registration, Output output) {
    this.client = client;
    this.registration = registration;
    this.output = output;
    registration.addPublication(published.toNotes());
  }

  /// Whether the value is a positive number. Nothing validates it, so that a bad one shows.
  boolean hasWorkers() {
    return hasWorkers;
  }

  /// Loads changes until the thread is interrupted. A change replaces one that still waits.
  void follow() {
    var watch = new FolderWatch(client, PREFIX, new Exclusions(false, List.of()), output::error);
    try {
      FolderWatch.Keys keys = watch.next();
      while (true) {
        FolderWatch.Keys change = keys;
        Thread loading = Thread.ofVirtual().name("loading").start(() -> loadInTurn(change));
        try {
          keys = watch.next();
        } finally {
          loading.interrupt();
          loading.join();
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void loadInTurn(FolderWatch.Keys keys) {
    String running = published.loaded().version();
    try {
      prove(); // this change may have interrupted the bake time of the last one
      if (running.equals(keys.revision().version())) {
        publish(published.keeping(keys.revision()).claiming(""));
      } else if (running.isEmpty() || keys.isUrgent()) {
        load(keys, Waves.NONE);
      } else {
        var turn = new Turn(published, keys.revision(), BAKE);
        Consumer<String> reasons = why -> output.error("Waiting: " + why);
        switch (TurnWatch.await(
            turn, client, "web", () -> VersionNames.PLAIN, reasons, this::claim)) {
          case Turn.Go go -> load(keys, go.wave());
          case Turn.Halt halt -> publish(published.stopping(halt.stop()));
        }
      }
      prove();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt(); // a newer change replaces this one
    }
  }

  /// Opens the next wave if the value works.
  private void prove() throws InterruptedException {
    if (hasWorkers && published.isOnProbation()) {
      client.clock().pause(published.wave() == Waves.NONE ? Duration.ZERO : BAKE);
      publish(published.proving(published.loaded()));
    }
  }

  private void claim(String claim) throws InterruptedException {
    if (!claim.equals(published.claim())) {
      publish(published.claiming(claim));
    }
  }

  private void load(FolderWatch.Keys keys, int wave) throws InterruptedException {
    publish(published.loading(keys.revision(), wave));
    byte[] value = keys.files().get(WORKERS);
    hasWorkers = value == null || new String(value, UTF_8).strip().matches("0*[1-9][0-9]*");
  }

  private void publish(Publication newer) throws InterruptedException {
    while (true) {
      try {
        registration.publish(newer.toNotes());
        published = newer;
        return;
      } catch (ClientError e) {
        output.error("Failed to publish the version of the settings, will retry: " + e.text());
        client.clock().pause(Retries.pauseAfter(client.clock(), RETRY, e));
      }
    }
  }
}
