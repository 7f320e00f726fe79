package org.consulkv.applications;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// The two ends of a call, which are the same for every protocol and framework.
final class Calls {
  static final String SERVICE = "backend";
  static final String HOST = "127.0.0.1";
  static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration INTERVAL = Duration.ofMillis(10);
  private static final Duration WORK = Duration.ofMillis(5);

  private Calls() {}

  /// Works on a request, and returns the id of this process. Hangs while the working directory has
  /// a file `hang-ID`.
  static String answer() {
    String pid = Long.toString(ProcessHandle.current().pid());
    LockSupport.parkNanos(WORK.toNanos());
    while (Files.exists(Path.of("hang-" + pid))) {
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }
    return pid;
  }

  /// Starts a call every 10 ms, without waiting for earlier ones, until the process is killed.
  /// Prints each result as `call NANOS ok ANSWER` or `call NANOS failed ERROR`. On Linux, all
  /// processes have the same [System#nanoTime]. A call without an answer after the [#TIMEOUT] is
  /// printed as failed, but not cancelled.
  static void repeat(Callable<String> call) {
    for (long due = System.nanoTime(); ; due += INTERVAL.toNanos()) {
      while (due - System.nanoTime() > 0) {
        LockSupport.parkNanos(due - System.nanoTime());
      }
      Thread.startVirtualThread(() -> {
        String result =
            CompletableFuture.supplyAsync(() -> result(call), Thread::startVirtualThread)
                .completeOnTimeout("failed no answer", TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                .join();
        System.out.println("call " + System.nanoTime() + " " + result);
      });
    }
  }

  private static String result(Callable<String> call) {
    try {
      return "ok " + call.call();
    } catch (Exception e) {
      return "failed " + e.toString().replaceAll("\\s+", " ");
    }
  }
}
