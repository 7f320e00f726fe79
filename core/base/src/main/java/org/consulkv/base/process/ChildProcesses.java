package org.consulkv.base.process;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.consulkv.base.file.FileThreads;
import org.consulkv.base.thread.ThreadLimit;

/// Starts programs with the user's environment, and reads their output. The launcher replaces
/// `LC_ALL`, because Java decodes arguments by the locale, and keeps the user's value in
/// `CONSUL_LC_ALL`.
///
/// Threading: thread-safe.
public final class ChildProcesses {
  private static final long MAX_POLL_MILLIS = 100;

  /// Reads of pipes whose program has ended. Each blocks a carrier of virtual threads for as long
  /// as a descendant of the program keeps the pipe open.
  private static final Semaphore FINAL_READS = new Semaphore(32);

  private static final ProcessAdmission ADMISSION =
      new ProcessAdmission(ThreadLimit::probe, System::nanoTime);

  /// Thrown if a program was not started because of the [ThreadLimit].
  public static final class LimitException extends IOException {
    private static final long serialVersionUID = 1;

    LimitException() {
      super(ThreadLimit.REACHED);
    }
  }

  private ChildProcesses() {}

  public static ProcessBuilder builder(List<String> command) {
    return withUsersLocale(new ProcessBuilder(command));
  }

  /// @param environment replaces the environment of this process
  public static ProcessBuilder builder(List<String> command, Map<String, String> environment) {
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().clear();
    builder.environment().putAll(environment);
    return withUsersLocale(builder);
  }

  /// Starts a program, unless too few threads would be left for this process. Every program of an
  /// agent starts here.
  ///
  /// @throws LimitException if the [ThreadLimit] is near
  public static Process start(ProcessBuilder builder) throws IOException {
    return ADMISSION.start(() -> {
      var started = new AtomicReference<Process>();
      FileThreads.run(() -> started.set(builder.start()));
      return Objects.requireNonNull(started.get());
    });
  }

  /// Copies the standard output of a program until the program has ended, and its descendants have
  /// closed the pipe. On a virtual thread, this occupies no platform thread while the program runs,
  /// because it polls the pipe.
  ///
  /// @return false if it did not wait for descendants, because too many others keep their pipes
  ///   open
  public static boolean readOutput(Process process, OutputStream output)
      throws IOException, InterruptedException {
    byte[] part = new byte[8192];
    try (InputStream in = process.getInputStream()) {
      // When a program ends, the JDK closes its pipe as soon as it gets this lock. Descendants that
      // still write would then be killed by SIGPIPE.
      synchronized (in) {
        long pauseMillis = 1;
        while (!process.waitFor(pauseMillis, TimeUnit.MILLISECONDS)) {
          boolean wrote = copyAvailable(in, part, output);
          pauseMillis = wrote ? 1 : Math.min(2 * pauseMillis, MAX_POLL_MILLIS);
        }
        if (!FINAL_READS.tryAcquire()) {
          boolean _ = copyAvailable(in, part, output);
          return false;
        }
        try {
          in.transferTo(output);
          return true;
        } finally {
          FINAL_READS.release();
        }
      }
    } catch (OutOfMemoryError e) { // each read may start a spare carrier
      throw ThreadLimit.isCauseOf(e) ? new LimitException() : new IOException(e);
    }
  }

  private static boolean copyAvailable(InputStream in, byte[] part, OutputStream output)
      throws IOException {
    int available = in.available();
    for (int left = available; left > 0; left -= part.length) {
      output.write(part, 0, in.readNBytes(part, 0, Math.min(left, part.length)));
    }
    return available > 0;
  }

  private static ProcessBuilder withUsersLocale(ProcessBuilder builder) {
    Map<String, String> environment = builder.environment();
    String locale = environment.remove("CONSUL_LC_ALL");
    if (locale != null) {
      environment.compute("LC_ALL", (_, _) -> locale.isEmpty() ? null : locale);
    }
    return builder;
  }
}
