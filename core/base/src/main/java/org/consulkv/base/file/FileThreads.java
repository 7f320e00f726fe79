package org.consulkv.base.file;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.thread.ThreadLimit;

/// Moves the file operations of virtual threads to platform threads. A virtual thread keeps its
/// carrier during such an operation, and there is only one carrier for each processor. So a few
/// writes to a hung disk would stop all virtual threads, including those that answer requests.
///
/// Threading: thread-safe.
public final class FileThreads {
  private static final int MAX_OPERATIONS = 64;
  private static final Semaphore PERMITS = new Semaphore(MAX_OPERATIONS);
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final ThreadPoolExecutor THREADS =
      new ThreadPoolExecutor(
          0,
          Integer.MAX_VALUE,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().daemon().name("file-", 0).factory());

  private static final ScopedValue<Executor> EXECUTOR = ScopedValue.newInstance();

  private FileThreads() {}

  /// An operation on files. It must not need a lock that its caller holds.
  @FunctionalInterface
  public interface Operation {
    void run() throws IOException;
  }

  /// Starts a thread that never ends, so that operations also proceed at the [ThreadLimit]. An
  /// embedded agent must not call this, because the thread would keep its class loader.
  public static void keepOneThread() {
    THREADS.setCorePoolSize(1);
    THREADS.prestartCoreThread();
  }

  /// Runs a task whose operations use this executor instead of the shared threads.
  public static void using(Executor executor, Runnable task) {
    ScopedValue.where(EXECUTOR, executor).run(task);
  }

  /// Returns when the operation has ended. An interrupt of a virtual thread does not cancel it.
  public static void run(Operation operation) throws IOException {
    if (!Thread.currentThread().isVirtual()) {
      operation.run();
      return;
    }
    PERMITS.acquireUninterruptibly();
    try {
      start(operation).join();
    } catch (CompletionException e) {
      switch (e.getCause()) {
        case IOException cause -> throw cause;
        case RuntimeException cause -> throw cause;
        case Error cause -> throw cause;
        case null, default -> throw e;
      }
    } finally {
      PERMITS.release();
    }
  }

  private static CompletableFuture<Void> start(Operation operation) {
    while (true) {
      try {
        return CompletableFuture.runAsync(() -> runWrapped(operation), EXECUTOR.orElse(THREADS));
      } catch (OutOfMemoryError e) {
        if (!ThreadLimit.isCauseOf(e)) {
          throw e;
        }
        // Unlike parking, this also waits if the thread is interrupted.
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, RETRY_NANOS, TimeUnit.NANOSECONDS)
            .join();
      }
    }
  }

  private static void runWrapped(Operation operation) {
    try {
      operation.run();
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }
}
