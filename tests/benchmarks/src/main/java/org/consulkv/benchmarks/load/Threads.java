package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Threads that send requests, and whose failures end the measurement.
///
/// Threading: confined to one thread.
final class Threads {
  private final List<CompletableFuture<?>> ends = new ArrayList<>();

  interface Task {
    void run() throws IOException;
  }

  /// Runs a task on several threads and waits for all.
  static void runAll(int count, Task task) throws IOException {
    var threads = new Threads();
    for (int i = 0; i < count; i++) {
      threads.start(task);
    }
    threads.join();
  }

  void start(Task task) {
    var end = new CompletableFuture<Boolean>();
    ends.add(end);
    Thread.ofPlatform()
        .daemon()
        .uncaughtExceptionHandler((_, e) -> end.completeExceptionally(e))
        .start(() -> {
          try {
            task.run();
            end.complete(true);
          } catch (IOException e) {
            end.completeExceptionally(e);
          }
        });
  }

  void join() throws IOException {
    try {
      CompletableFuture.allOf(ends.toArray(CompletableFuture[]::new)).join();
    } catch (CompletionException e) {
      throw new IOException("a client failed", e);
    }
  }
}
