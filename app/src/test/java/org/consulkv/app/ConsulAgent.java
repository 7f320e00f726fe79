package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.ClientConfig;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Response;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.RealConsul;

/// An agent of HashiCorp Consul in a process of its own. `NAME.pid` and `NAME.log` are in its
/// folder.
///
/// Threading: requests may be sent from any thread; the rest is confined to the thread of the test.
final class ConsulAgent implements AutoCloseable {
  final String name;
  final String api;
  final String gossip;
  private final Path folder;
  private final Client client;
  private Process process;

  /// @param ip a loopback address
  /// @param settings in HCL
  ConsulAgent(Path folder, String name, String ip, String token, String settings)
      throws IOException {
    this(folder, name, ip, token, settings, "server = " + FreePort.next());
  }

  /// @param ports the server port and any further ones, in HCL
  ConsulAgent(Path folder, String name, String ip, String token, String settings, String ports)
      throws IOException {
    this.folder = folder;
    this.name = name;
    int http = FreePort.next();
    int lan = FreePort.next();
    api = "127.0.0.1:" + http;
    gossip = ip + ":" + lan;
    client = new Client(ClientConfig.of(api)).withToken(token).withTimeout(Duration.ofSeconds(30));
    Files.writeString(
        folder.resolve(name + ".hcl"),
        """
        node_name = "%s" bind_addr = "%s" data_dir = "%1$s" pid_file = "%1$s.pid"
        disable_update_check = true retry_interval = "1s"
        ports { http = %d, dns = -1, serf_lan = %d, serf_wan = %d, %s }
        %s
        """
            .formatted(name, ip, http, lan, FreePort.next(), ports, settings));
    process = launch();
  }

  /// Returns when the agent runs or has failed. A client agent of Consul 1.7.3 with access control
  /// sometimes crashes in a race of its own, before it has contacted any other.
  private Process launch() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int before = Files.exists(logFile()) ? wholeLog().length() : 0;
      Process started = start();
      Await.until(() -> !started.isAlive() || wholeLog().indexOf("agent running!", before) >= 0);
      if (attempt == 3 || wholeLog().indexOf(".monitorACLMode(", before) < 0) {
        return started;
      }
    }
  }

  private Process start() throws IOException {
    return new ProcessBuilder(RealConsul.executable(), "agent", "-config-file=" + name + ".hcl")
        .directory(folder.toFile())
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(logFile().toFile()))
        .start();
  }

  /// Starts it again with its data directory.
  void restart() throws IOException {
    close();
    process = launch();
  }

  boolean isRunning() {
    return process.isAlive();
  }

  String get(String path) {
    return answer("GET", path, "");
  }

  String put(String path, String body) {
    return answer("PUT", path, body);
  }

  /// Status and body of the response, as `200 true`; the status is 0 if there is none.
  String answer(String method, String path, String body) {
    try (Response answer = client.request(method, path).body(body.getBytes(UTF_8)).send()) {
      return answer.status() + " " + answer.text().strip();
    } catch (ClientError e) {
      return "0 " + e.text();
    }
  }

  /// The end of its log.
  String log() {
    String all = wholeLog();
    return all.substring(Math.max(0, all.length() - 3000));
  }

  private Path logFile() {
    return folder.resolve(name + ".log");
  }

  private String wholeLog() {
    try {
      return new String(Files.readAllBytes(logFile()), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
