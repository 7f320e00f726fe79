package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.consulkv.testkit.machine.Await;
import tools.jackson.databind.JsonNode;

/// Runs shell commands on the node of the cluster that `tests/kubernetes/cluster` has started. They
/// find `kubectl`, `helm` and `consul`, and reach the addresses of pods and Services.
///
/// Threading: confined to the thread of the test.
final class KubernetesNode {
  private static final Path REPOSITORY = Path.of("..").toAbsolutePath().normalize();
  private static final String CLUSTER = REPOSITORY.resolve("tests/kubernetes/cluster").toString();
  private static final Duration LIMIT = Duration.ofMinutes(6);
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Path folder;

  /// @param folder the working directory of the commands
  KubernetesNode(Path folder) {
    this.folder = folder;
  }

  /// Runs commands that must succeed, and returns their output and errors.
  @CanIgnoreReturnValue
  String run(String commands) {
    Result result = attempt(commands);
    assertThat(result.status()).as("the status of %s\n%s", commands, result.output()).isZero();
    return result.output();
  }

  /// Runs commands that must fail, and returns their output and errors.
  String runFailing(String commands) {
    Result result = attempt(commands);
    assertThat(result.status()).as("the status of %s\n%s", commands, result.output()).isNotZero();
    return result.output();
  }

  /// Runs commands until one fails.
  Result attempt(String commands) {
    String path = "PATH='" + REPOSITORY.resolve("target/release/tree/bin") + "':$PATH\n";
    return execute(CLUSTER, "run", "sh", "-ec", path + commands);
  }

  /// Returns the result of `kubectl get` with these arguments.
  JsonNode get(String arguments) {
    return Integration.json(run("kubectl get -o json " + arguments));
  }

  /// Returns the pods with these labels in the order of their names, also those that are stopping.
  List<Pod> pods(String namespace, String labels) {
    return get("pods -n " + namespace + " -l " + labels)
        .path("items")
        .valueStream()
        .map(Pod::new)
        .toList();
  }

  void addVolumes(int count) {
    Result result = execute(CLUSTER, "add-volumes", Integer.toString(count));
    assertThat(result.status()).as("%s", result.output()).isZero();
  }

  void write(String file, String text) {
    try {
      Files.writeString(folder.resolve(file), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Repeats a query until its result is the expected one, and returns that.
  @CanIgnoreReturnValue
  <T> T await(String what, Supplier<T> query, Predicate<T> expected) {
    AtomicReference<T> last = new AtomicReference<>(query.get());
    Await.until(
        LIMIT,
        () -> {
          if (expected.test(Objects.requireNonNull(last.get()))) {
            return true;
          }
          // Each query starts programs, which would take the processor from the pods.
          LockSupport.parkNanos(PAUSE.toNanos());
          last.set(query.get());
          return false;
        },
        () -> "waiting for " + what + "; the last result was " + last.get());
    return Objects.requireNonNull(last.get());
  }

  /// Repeats commands until they succeed, and returns their output.
  @CanIgnoreReturnValue
  String awaitSuccess(String commands) {
    return await(commands, () -> attempt(commands), result -> result.status() == 0).output();
  }

  private Result execute(String... command) {
    try {
      Path log = folder.resolve("command.log");
      Files.deleteIfExists(log); // an earlier command may have left a process that writes to it
      Process process =
          new ProcessBuilder(command)
              .directory(folder.toFile())
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      process.getOutputStream().close();
      boolean ended = process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
      String output = new String(Files.readAllBytes(log), UTF_8).strip();
      if (!ended) {
        new Integration.Program(process, log).kill();
        throw new AssertionError(
            "timed out after " + LIMIT + ": " + String.join(" ", command) + "\n" + output);
      }
      return new Result(process.exitValue(), output);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted: " + String.join(" ", command), e);
    }
  }

  record Result(int status, String output) {}

  /// A pod as the API server has described it at one time.
  record Pod(JsonNode json) {
    String name() {
      return json.at("/metadata/name").asString();
    }

    /// Returns the id that distinguishes this pod from an earlier one with its name.
    String uid() {
      return json.at("/metadata/uid").asString();
    }

    String address() {
      return json.at("/status/podIP").asString();
    }

    String containerId() {
      return json.at("/status/containerStatuses/0/containerID")
          .asString()
          .replace("containerd://", "");
    }

    /// Returns a command that sends the request of a probe, such as `livenessProbe`, to an agent.
    String probe(String name) {
      String path = json.at("/spec/containers/0/" + name + "/httpGet/path").asString();
      return "curl -fsSk https://" + address() + ":8501" + path;
    }

    int restarts() {
      return json.at("/status/containerStatuses/0/restartCount").asInt();
    }

    boolean isReady() {
      return json.at("/metadata/deletionTimestamp").isMissingNode()
          && json.at("/status/conditions")
              .valueStream()
              .anyMatch(condition ->
                  condition.path("type").asString().equals("Ready")
                      && condition.path("status").asString().equals("True"));
    }

    @Override
    public String toString() {
      return name() + " at " + address() + (isReady() ? ", ready" : ", not ready");
    }
  }
}
