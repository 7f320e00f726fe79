package org.consulkv.testkit.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.HotSpotDiagnosticMXBean.ThreadDumpFormat;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.PreInterruptCallback;
import org.junit.jupiter.api.extension.PreInterruptContext;

/// Prints all threads when a test times out, and ends the JVM if the test then does not stop.
///
/// JUnit's own thread dump omits virtual threads, and goes to `System.out`, which `mvn verify`
/// redirects to a file. JUnit also only interrupts the test, which ends neither
/// [CompletableFuture#join] nor a busy loop.
///
/// JUnit finds this extension as a service; the root pom enables that.
public final class TimeoutWatchdog implements PreInterruptCallback {
  /// Time for an interrupted test and its teardown to end.
  private static final Duration GRACE = Duration.ofMinutes(1);

  /// The standard error of the process, which Maven always copies to its own.
  private static final PrintStream CONSOLE =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

  @Override
  public void beforeThreadInterrupt(PreInterruptContext interrupt, ExtensionContext context)
      throws IOException {
    String test = context.getRequiredTestClass().getSimpleName() + " " + context.getDisplayName();
    var ended = new CompletableFuture<Boolean>();
    // JUnit closes the values of a context after its teardown.
    AutoCloseable onEnd = () -> ended.complete(true);
    context.getStore(Namespace.create(TimeoutWatchdog.class)).put(ended, onEnd);
    Thread.ofPlatform()
        .daemon()
        .name("timeout-watchdog")
        .start(() -> {
          if (!ended.completeOnTimeout(false, GRACE.toSeconds(), TimeUnit.SECONDS).join()) {
            halt(test);
          }
        });
    CONSOLE.println(
        "test timed out: test="
            + test
            + " thread="
            + interrupt.getThreadToInterrupt().getName()
            + "\n"
            + threads());
  }

  private static void halt(String test) {
    CONSOLE.println("test did not stop after its timeout, ending the JVM: test=" + test);
    ProcessHandle.current().descendants().toList().forEach(ProcessHandle::destroyForcibly);
    Runtime.getRuntime().halt(1);
  }

  private static String threads() throws IOException {
    Path directory = Files.createTempDirectory("threads").toAbsolutePath();
    Path file = directory.resolve("threads.txt");
    try {
      ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
          .dumpThreads(file.toString(), ThreadDumpFormat.TEXT_PLAIN);
      return Files.readString(file);
    } finally {
      Files.deleteIfExists(file);
      Files.delete(directory);
    }
  }
}
