package org.consulkv.faults.discovery;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import org.consulkv.faults.node.Node;
import org.consulkv.testkit.machine.FreePort;
import org.jspecify.annotations.Nullable;

/// The runs of `consul services run` for one ID, one after the other. They read a token file.
///
/// Threading: confined to one thread.
final class WrappedProgram implements AutoCloseable {
  private final List<String> command;
  private final Path tokenFile;
  private final Path log;
  private @Nullable Process process;
  private @Nullable Node agent;
  private int crashes;

  WrappedProgram(String id, boolean agentless, String address, Path folder) {
    tokenFile = folder.resolve(id + ".token");
    log = folder.resolve(id + ".log");
    command =
        List.of(
            "services",
            "run",
            "-name=web",
            "-id=" + id,
            "-address=" + address,
            "-agentless=" + agentless,
            "-token-file=" + tokenFile,
            "-await-port=false",
            "-check-ttl=6s",
            "-drain=1h");
  }

  void useToken(String secret) {
    try {
      Path next = Files.writeString(Path.of(tokenFile + ".new"), secret);
      Files.move(next, tokenFile, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Kills the former run, and starts one on the machine of an agent.
  ///
  /// @return its port
  int start(Node through) {
    close();
    agent = through;
    int port = FreePort.next();
    ProcessBuilder builder = through.command(command.toArray(String[]::new));
    builder.environment().remove("CONSUL_HTTP_TOKEN");
    builder.command().addAll(List.of("-port=" + port, "--", "sleep", "86400"));
    try {
      process = builder.redirectOutput(Redirect.appendTo(log.toFile())).start();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return port;
  }

  /// The agent that the present run calls.
  Node agent() {
    return Objects.requireNonNull(agent);
  }

  /// Sends a signal to the command, unless it has ended.
  void signal(String name) {
    if (process == null || !process.isAlive()) {
      return;
    }
    try {
      new ProcessBuilder("sh", "-c", "kill -%s %d".formatted(name, process.pid()))
          .start()
          .onExit()
          .join();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Kills the program and the command in turns. Kills the command if it has no program yet.
  void crash() {
    List<ProcessHandle> programs =
        Objects.requireNonNull(process)
            .children()
            .filter(child -> child.info().command().orElse("").endsWith("/sleep"))
            .toList();
    if (crashes++ % 2 == 0 && !programs.isEmpty()) {
      programs.forEach(ProcessHandle::destroyForcibly);
    } else {
      close();
    }
  }

  /// Kills the command, whose watchdog then stops the program.
  @Override
  public void close() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
