package org.consulkv.registry.keycheck;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.text.FoldedName;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.Backoff;
import org.consulkv.ports.loop.PeriodicTask;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a renamed agent keep its checks of keys. The catalog forgets a node that leaves, so the
/// agent saves its names itself, each until the servers have moved its checks.
///
/// Threading: after [#start], confined to the rounds of its task.
public final class FormerNames implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");

  /// The first attempts fail while the agent joins and registers.
  private static final int FAILURES_BEFORE_WARNING = 10;

  private final String node;
  private final String id;
  private final Function<String, CompletableFuture<Void>> moveFrom;
  private final Supplier<CompletableFuture<String>> registeredId;
  private final PeriodicTask task;
  private final List<String> pending = new ArrayList<>();

  private int failures;

  /// Has the node's id, and then a name in each line.
  private @Nullable Path file;

  /// @param registeredId returns the id that the catalog has for the current name; empty for none
  /// @param moveFrom see [NodeKeyChecks#moveFrom]
  public FormerNames(
      String node,
      String id,
      Supplier<CompletableFuture<String>> registeredId,
      Function<String, CompletableFuture<Void>> moveFrom,
      Timers timers) {
    this.node = node;
    this.id = id;
    this.registeredId = registeredId;
    this.moveFrom = moveFrom;
    task = PeriodicTask.blocking("key_check_rename", timers, Backoff.EVERY_SECOND, this::moveNext);
  }

  /// Saves the current name. A file that cannot be read or written prevents no start.
  public void start(Path directory) {
    Path path = directory.resolve("node-names");
    file = path;
    List<String> saved = read(path);
    if (!saved.isEmpty() && saved.getFirst().equals(id)) {
      saved.stream()
          .skip(1)
          .filter(name -> !name.isEmpty() && !FoldedName.same(name, node))
          .forEach(pending::add);
    }
    if (!saved.equals(lines())) {
      save();
    }
    if (!pending.isEmpty()) {
      task.start();
    }
  }

  private Duration moveNext(PeriodicTask.Round round) {
    String former = pending.getFirst();
    try {
      // Until then, the servers would take the old entry for that of another machine.
      if (!round.await(registeredId).equals(id)) {
        throw new IllegalStateException("this agent is not registered under its new name yet");
      }
      round.await(() -> moveFrom.apply(former));
    } catch (RuntimeException e) {
      if (++failures == FAILURES_BEFORE_WARNING) {
        LOG.atWarn()
            .addKeyValue("node", former)
            .addKeyValue("error", e.getMessage())
            .log("failed to take over key health checks from the previous node name, will retry");
      }
      return Duration.ofSeconds(failures < FAILURES_BEFORE_WARNING ? 1 : 10);
    }
    pending.removeFirst();
    save();
    return pending.isEmpty() ? PeriodicTask.UNTIL_WOKEN : Duration.ZERO;
  }

  private List<String> lines() {
    return Stream.concat(Stream.of(id, node), pending.stream()).toList();
  }

  private static List<String> read(Path path) {
    try {
      return Files.exists(path) ? Files.readAllLines(path) : List.of();
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", path)
          .addKeyValue("error", e.getMessage())
          .log("failed to read the previous node names");
      return List.of();
    }
  }

  private void save() {
    try {
      DurableFiles.write(Objects.requireNonNull(file), String.join("\n", lines()) + "\n");
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", e.getMessage())
          .log("failed to save the name of the node");
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
