package org.consulkv.checks.probe.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.checks.CheckDefinitionBuilder;
import org.consulkv.checks.SingleProbe;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.checks.result.CheckStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DockerProberTest {
  private static final String OUTPUT = "to stdout\nto stderr\nend\n";

  @TempDir private Path folder = Path.of("");
  private final ProbeNetwork network =
      new ProbeNetwork(() -> CheckTls.SYSTEM, System.getenv(), false);

  @AfterEach
  void stop() {
    network.close();
  }

  private CheckResult run(String container, String... args) {
    return run(probe(container, args));
  }

  private static Probe probe(String container, String... args) {
    return new CheckDefinitionBuilder()
        .dockerContainerId(container)
        .args(List.of(args))
        .build()
        .probe();
  }

  private CheckResult run(Probe probe) {
    return SingleProbe.result(
        new DockerProber(
            network, new DockerHost("unix://" + folder.resolve("docker")), probe, 4096));
  }

  private FakeDocker docker(int exitCode) throws IOException {
    return new FakeDocker(folder.resolve("docker"), exitCode);
  }

  private CheckResult runAt(String host) {
    var probe = probe("web", "true");
    return SingleProbe.result(new DockerProber(network, new DockerHost(host), probe, 4096));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "tcp://127.0.0.1:%d",
        "tcp://localhost:%d/path",
        "tcp://:%d",
        "http://127.0.0.1:%d"
      })
  void reachesADaemonOverTcp(String host) throws IOException {
    var listener =
        ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    try (var _ = new FakeDocker(listener, 0)) {
      assertThat(runAt(host.formatted(listener.socket().getLocalPort())))
          .isEqualTo(CheckResult.passing(OUTPUT));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ssh://user@host", "127.0.0.1:2375", "tcp://host:port"})
  void namesTheVariableIfItCannotUseIt(String host) {
    assertThat(runAt(host).output()).contains("invalid DOCKER_HOST");
  }

  @Test
  void runsACommandInItsContainer() throws IOException {
    try (FakeDocker docker = docker(0)) {
      assertThat(run("web", "test", "-e", "/a b")).isEqualTo(CheckResult.passing(OUTPUT));
      assertThat(docker.requests())
          .containsExactly(
              "POST /containers/web/exec {\"AttachStdin\":false,\"AttachStdout\":true,"
                  + "\"AttachStderr\":true,\"Tty\":false,\"Cmd\":[\"test\",\"-e\",\"/a b\"]}",
              "POST /exec/e1/start {\"Detach\":false,\"Tty\":false}",
              "GET /exec/e1/json ");
    }
  }

  @Test
  void passesTheArgumentsUnchangedWhateverTheShell() throws IOException {
    CheckDefinition check =
        new CheckDefinitionBuilder()
            .dockerContainerId("web")
            .shell("/bin/bash")
            .args(List.of("sh", "-c", "exit 2"))
            .build();
    try (FakeDocker docker = docker(2)) {
      run(check.probe());
      assertThat(docker.requests().getFirst()).contains("\"Cmd\":[\"sh\",\"-c\",\"exit 2\"]");
    }
  }

  @Test
  void doesNotLetTheContainerIdSelectAnotherEndpoint() throws IOException {
    try (FakeDocker docker = docker(0)) {
      run("web/kill?a= b", "true");
      assertThat(docker.requests().getFirst())
          .startsWith("POST /containers/web%2Fkill%3Fa%3D%20b/exec ");
    }
  }

  @Test
  void isCriticalIfTheOutputEndsBeforeTheCommand() throws IOException {
    try (FakeDocker docker = docker(0)) {
      docker.running = true;
      assertThat(run("web", "true").status()).isEqualTo(CheckStatus.CRITICAL);
    }
  }

  @Test
  void warnsForExitCodeOne() throws IOException {
    try (FakeDocker _ = docker(1)) {
      assertThat(run("web", "false")).isEqualTo(CheckResult.warning(OUTPUT));
    }
  }

  @Test
  void isCriticalForOtherExitCodes() throws IOException {
    try (FakeDocker _ = docker(126)) {
      assertThat(run("web", "false")).isEqualTo(CheckResult.critical(OUTPUT));
    }
  }

  @Test
  void isCriticalWithoutItsContainer() throws IOException {
    try (FakeDocker _ = docker(0)) {
      assertThat(run("nosuch", "true"))
          .isEqualTo(
              CheckResult.critical(
                  "exec create failed for container nosuch with status 404:"
                      + " {\"message\":\"No such container\"}"));
    }
  }

  @Test
  void isCriticalWithoutADaemon() {
    assertThat(run("web", "true").output()).startsWith("Docker's daemon: ");
  }
}
