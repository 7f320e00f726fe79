package org.consulkv.server.engine.peer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import org.consulkv.ports.AsyncErrors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lists the copies of the state that servers have saved besides their log. A purge does not change
/// them, so it names them. Every component that saves such files must [#add] itself.
///
/// Threading: thread-safe.
public final class Backups {
  private static final Logger LOG = LoggerFactory.getLogger(Backups.class);

  private final String self;
  private final ClusterMembers pool;
  private final ServerClient calls;
  private final List<Source> sources = new CopyOnWriteArrayList<>();

  /// One kind of backup.
  @FunctionalInterface
  public interface Source {
    /// Returns the files that exist now. It may block.
    List<Path> list() throws IOException;
  }

  /// The backups of one server.
  ///
  /// @param isKnown false if the server could not list them
  public record OfServer(String server, boolean isKnown, List<String> files) {}

  /// @param self the name of this server
  public Backups(String self, ClusterMembers pool, ServerClient calls) {
    this.self = self;
    this.pool = pool;
    this.calls = calls;
  }

  public void add(Source source) {
    sources.add(source);
  }

  /// Returns the absolute paths of this server's files.
  public CompletableFuture<List<String>> local(Executor mayBlock) {
    return CompletableFuture.supplyAsync(this::list, mayBlock);
  }

  private List<String> list() {
    List<String> files = new ArrayList<>();
    try {
      for (Source source : sources) {
        source.list().forEach(file -> files.add(file.toAbsolutePath().toString()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return files;
  }

  /// Asks all servers, because each may have been the leader. Never fails.
  public CompletableFuture<List<OfServer>> all(Executor mayBlock) {
    List<CompletableFuture<OfServer>> answers = new ArrayList<>();
    answers.add(answerOf(self, local(mayBlock)));
    for (ClusterMember member : pool.members()) {
      if (member.server().isPresent() && !member.name().equals(self)) {
        answers.add(answerOf(member.name(), calls.backups(member)));
      }
    }
    return CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
        .thenApply(_ ->
            answers.stream()
                .map(CompletableFuture::join)
                .sorted(Comparator.comparing(OfServer::server))
                .toList());
  }

  private static CompletableFuture<OfServer> answerOf(
      String server, CompletableFuture<List<String>> files) {
    return files
        .thenApply(found -> new OfServer(server, true, found))
        .exceptionally(failure -> {
          LOG.atWarn()
              .addKeyValue("server", server)
              .addKeyValue("error", AsyncErrors.cause(failure).getMessage())
              .log("failed to list the backups of a server");
          return new OfServer(server, false, List.of());
        });
  }
}
