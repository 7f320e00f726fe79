package org.consulkv.registry.keycheck;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.ports.SystemTimers;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FormerNamesTest {
  @TempDir Path directory;

  @Test
  void movesTheChecksOnlyOnceTheNewNameBelongsToThisAgent() throws IOException {
    Files.writeString(directory.resolve("node-names"), "id\nold\n");
    var lookups = new AtomicInteger();
    var moved = new CompletableFuture<String>();
    try (var timers = new SystemTimers();
        var names =
            new FormerNames(
                "new",
                "id",
                () ->
                    CompletableFuture.completedFuture(
                        lookups.incrementAndGet() == 1 ? "dead" : "id"),
                former -> {
                  moved.complete(former + " after " + lookups);
                  return new CompletableFuture<>();
                },
                timers)) {
      names.start(directory);
      assertThat(moved).succeedsWithin(Duration.ofMinutes(1)).isEqualTo("old after 2");
    }
  }
}
