package org.consulkv.cache.saved;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cache.view.Views;
import org.consulkv.config.AgentConfig;
import org.consulkv.environment.directory.DataDirectory;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.loop.PeriodicTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Saves the views of a client agent in the background, and restores them at its next start.
///
/// Threading: thread-safe.
public final class ViewPersistence implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent.last_known");

  /// Even after a crash, the file has what was asked a minute earlier.
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(30);

  /// A disk that hangs must not keep the agent from stopping.
  private static final int LAST_SAVE_SECONDS = 5;

  private final Optional<SavedViews> saved;
  private final PeriodicTask saving;
  private final Executor mayBlock;

  /// Restores the saved views. If this agent saves none, deletes those of an earlier run.
  public ViewPersistence(AgentConfig config, AgentDependencies dependencies, Views views) {
    mayBlock = dependencies.resources().blocking();
    Optional<SavedViewsFile> file =
        dependencies.identity().directory().map(DataDirectory::path).map(SavedViewsFile::new);
    saved =
        file.filter(_ -> config.lastKnown().enabled() && !config.role().server())
            .map(it ->
                new SavedViews(
                    it,
                    config.node().datacenter(),
                    dependencies.identity().nodeId(),
                    config.lastKnown().keyPrefixes(),
                    views));
    saved.ifPresentOrElse(SavedViews::restore, () -> file.ifPresent(ViewPersistence::delete));
    saving =
        PeriodicTask.every(
                "last_known",
                dependencies.timers(),
                SAVE_INTERVAL,
                () -> {
                  views.outages().checkEnd(views.context().cluster().router().serversInReach());
                  save();
                })
            .on(mayBlock);
    saving.startAfter(SAVE_INTERVAL);
    // A crash must not bring the views back. The round would block the thread that wakes it.
    views.onInvalidation(() -> mayBlock.execute(saving::wake));
  }

  /// Restores the saved views whose operations were declared after the start of the agent.
  public void restoreRemaining() {
    saved.ifPresent(SavedViews::restoreRemaining);
  }

  private static void delete(SavedViewsFile file) {
    try {
      file.delete();
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file.path())
          .addKeyValue("error", FileErrors.describe(e))
          .log("failed to delete the saved stale answers");
    }
  }

  private void save() {
    try {
      if (saved.isPresent()) {
        saved.get().save();
      }
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("error", FileErrors.describe(e))
          .log("failed to save the stale answers");
    }
  }

  /// Saves the views once more. Call it before they are closed.
  @Override
  public void close() {
    saving.close();
    if (saved.isPresent()) {
      CompletableFuture.runAsync(AsyncErrors.reporting(this::save), mayBlock)
          .completeOnTimeout(null, LAST_SAVE_SECONDS, TimeUnit.SECONDS)
          .join();
    }
  }
}
