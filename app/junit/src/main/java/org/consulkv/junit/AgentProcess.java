package org.consulkv.junit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/// Runs the agents in a process of a newer JDK, and sends commands to its standard input. The
/// process stops when that ends, even if this JVM is killed.
///
/// Threading: calls must not overlap; a thread of its own reads the output.
final class AgentProcess implements UnaryOperator<String> {
  private static final String OK = "consul-kv-ok ";
  private static final String ERROR = "consul-kv-error ";
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private final Process process;

  /// One for each command without a reply yet, so that an interrupted call does not shift later
  /// replies.
  private final BlockingQueue<CompletableFuture<String>> pending = new LinkedBlockingQueue<>();

  private final CompletableFuture<String> outputEnded = new CompletableFuture<>();

  private AgentProcess(Process process) {
    this.process = process;
  }

  static AgentProcess start(String classPath) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            JdkLocator.find().resolve("bin/java").toString(),
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Dio.netty.jfr.enabled=false",
            AgentLauncher.CONTROL_CLASS);
    builder.environment().put("CLASSPATH", classPath);
    AgentProcess agent = new AgentProcess(builder.redirectErrorStream(true).start());
    Thread reader = new Thread(agent::readOutput, "consul-kv-output");
    reader.setDaemon(true);
    reader.start();
    return agent;
  }

  @Override
  public String apply(String command) {
    try {
      if (command.equals("stop")) {
        stop();
        return "";
      }
      CompletableFuture<String> reply = new CompletableFuture<>();
      pending.add(reply);
      process.getOutputStream().write((command + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
      return reply
          .applyToEither(outputEnded, text -> text)
          .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the agent", e);
    } catch (IOException | ExecutionException | TimeoutException e) {
      throw new IllegalStateException(
          "the agent failed: " + Objects.requireNonNullElse(e.getCause(), e), e);
    }
  }

  private void stop() throws IOException, InterruptedException {
    try {
      process.getOutputStream().close();
      process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } finally {
      process.destroyForcibly();
    }
  }

  private void readOutput() {
    try (BufferedReader output = process.inputReader(UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        if (line.startsWith(OK)) {
          pending.remove().complete(URLDecoder.decode(line.substring(OK.length()), UTF_8));
        } else if (line.startsWith(ERROR)) {
          pending
              .remove()
              .completeExceptionally(
                  new IllegalStateException(
                      URLDecoder.decode(line.substring(ERROR.length()), UTF_8)));
        } else {
          System.err.println(line);
        }
      }
      outputEnded.completeExceptionally(new IOException("the process has exited; see its output"));
    } catch (IOException e) {
      outputEnded.completeExceptionally(e);
    }
  }
}
