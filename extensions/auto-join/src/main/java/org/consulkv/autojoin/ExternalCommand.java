package org.consulkv.autojoin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.consulkv.base.process.ChildProcesses;
import org.consulkv.base.text.Excerpts;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.thread.ThreadPool;

/// Runs a program for its standard output. Errors do not contain the arguments, which may be
/// credentials.
final class ExternalCommand {
  static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int MAX_BYTES = 1 << 20;

  private record Result(int status, String output, String errors) {}

  private ExternalCommand() {}

  static String shell(String command) throws IOException {
    return run(List.of("/bin/sh", "-c", command), Map.of(), TIMEOUT);
  }

  /// @param variables are added to the environment
  /// @throws IOException if the program fails, prints too much or does not end in time
  static String run(List<String> arguments, Map<String, String> variables, Duration timeout)
      throws IOException {
    ProcessBuilder builder = ChildProcesses.builder(arguments);
    builder.environment().putAll(variables);
    Process process = ChildProcesses.start(builder);
    try {
      process.getOutputStream().close();
      Future<String> errors = inBackground(() -> errors(process.getErrorStream()));
      Result result =
          inBackground(
                  () -> {
                    String output = output(process.getInputStream());
                    return new Result(process.waitFor(), output, errors.get());
                  })
              .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (result.status() != 0) {
        String reason = result.errors().isEmpty() ? "" : ": " + Excerpts.ends(result.errors(), 300);
        throw new IOException("the command exited with status " + result.status() + reason);
      }
      return result.output();
    } catch (TimeoutException e) {
      throw new IOException("the command timed out after " + GoDuration.format(timeout), e);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while waiting for the command", e);
    } finally {
      if (process.isAlive()) {
        List<ProcessHandle> descendants = process.descendants().toList();
        process.toHandle().destroyForcibly();
        descendants.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  private static String output(InputStream stream) throws IOException {
    try (stream) {
      byte[] bytes = stream.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw new IOException("the command printed more than 1 MiB");
      }
      return new String(bytes, UTF_8);
    }
  }

  private static String errors(InputStream stream) throws IOException {
    try (stream) {
      byte[] start = stream.readNBytes(MAX_BYTES);
      stream.transferTo(OutputStream.nullOutputStream());
      return new String(start, UTF_8).strip();
    }
  }

  /// Uses a platform thread, because reading a pipe would block the carrier of a virtual one.
  private static <T> Future<T> inBackground(java.util.concurrent.Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    ThreadPool.of("join-command", 1).endingWhenIdle().execute(task);
    return task;
  }
}
