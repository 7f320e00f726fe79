package org.consulkv.benchmarks.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.locks.LockSupport;
import org.consulkv.base.file.FileTrees;
import org.consulkv.testkit.machine.FreePort;

/// A real Traefik or Prometheus from the `PATH` that follows the whole catalog, with the settings
/// of docs/guides/integrations.md. Its delay is measured with the service `probe`, whose only
/// instance moves to another port.
///
/// Threading: confined to one thread at a time.
final class CatalogProgram implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final Path folder = Files.createTempDirectory("consul-benchmark");
  private final Process process;
  private final int port;
  private final String probePath;

  /// @param command in which the argument that ends with `=` lacks the configuration file
  /// @param probePath a page of the program that shows the address of the probe's instance
  private CatalogProgram(List<String> command, String configuration, int port, String probePath)
      throws IOException {
    this.port = port;
    this.probePath = probePath;
    Path file = Files.writeString(folder.resolve("config.yml"), configuration);
    List<String> line =
        command.stream().map(word -> word.endsWith("=") ? word + file : word).toList();
    process = Programs.builder(folder, line).redirectOutput(folder.resolve("log").toFile()).start();
  }

  /// @param mode the setting with which it follows the catalog, in YAML
  static CatalogProgram traefik(ServerProcess server, String token, String mode)
      throws IOException {
    int port = FreePort.next();
    String configuration =
        String.format(
            Locale.ROOT,
            """
            global: {checkNewVersion: false}
            api: {insecure: true}
            entryPoints: {traefik: {address: "127.0.0.1:%d"}, web: {address: "127.0.0.1:0"}}
            providers:
              consulCatalog:
                exposedByDefault: false
                %s
                endpoint: {address: "127.0.0.1:%d", token: "%s"}
            """,
            port,
            mode,
            server.http().getPort(),
            token);
    return new CatalogProgram(
        List.of("traefik", "--configFile="),
        configuration,
        port,
        "/api/http/services/probe@consulcatalog");
  }

  /// Discovers all instances over HTTPS, and keeps only the probe as a target. The property
  /// `prometheus` names the executable, because Debian's is built without `consul_sd_configs`.
  static CatalogProgram prometheus(ServerProcess server, String token, Path certificate)
      throws IOException {
    int port = FreePort.next();
    String configuration =
        String.format(
            Locale.ROOT,
            """
            scrape_configs:
              - job_name: services
                consul_sd_configs:
                  - server: 127.0.0.1:%d
                    scheme: https
                    datacenter: dc1
                    tls_config: {ca_file: "%s", server_name: server.dc1.consul}
                    token: "%s"
                relabel_configs:
                  - {source_labels: [__meta_consul_service], regex: probe, action: keep}
            """,
            server.https().getPort(),
            certificate,
            token);
    return new CatalogProgram(
        List.of(
            System.getProperty("prometheus", "prometheus"),
            "--config.file=",
            "--web.listen-address=127.0.0.1:" + port),
        configuration,
        port,
        "/api/v1/targets?state=active");
  }

  /// Moves the probe's instance to a port, and returns the nanoseconds until the program shows it.
  long probe(ServerProcess server, int probePort) throws IOException {
    long startNanos = System.nanoTime();
    try (var client = new RetryingClient(server)) {
      client.sendUntilOk(
          Requests.putOnce(
              "/v1/catalog/register",
              String.format(
                  Locale.ROOT,
                  """
                  {"Node":"probe","Address":"127.0.0.1",
                   "Service":{"Service":"probe","Port":%d,"Tags":["traefik.enable=true"]},
                   "Check":{"Name":"alive","ServiceID":"probe","Status":"passing","Output":"%d"}}
                  """,
                  probePort,
                  probePort)));
    }
    await(probePath, "//127.0.0.1:" + probePort);
    return System.nanoTime() - startNanos;
  }

  /// Waits until Prometheus has discovered this number of instances.
  void awaitTargets(int count) throws IOException {
    await("/metrics", "{config=\"services\",name=\"scrape\"} " + count + "\n");
  }

  private void await(String path, String text) throws IOException {
    long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
    while (!page(path).contains(text)) {
      if (!process.isAlive() || System.nanoTime() > deadlineNanos) {
        List<String> log = Files.readAllLines(folder.resolve("log"));
        throw new IOException(
            ("timed out waiting for " + text + " in " + path + "; the log ends with:\n")
                + String.join("\n", log.subList(Math.max(0, log.size() - 20), log.size())));
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /// Returns the body, or the reason why the program does not serve it yet.
  private String page(String path) {
    try (InputStream body = URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
      return new String(body.readAllBytes(), UTF_8);
    } catch (IOException e) {
      return e.getClass().getSimpleName();
    }
  }

  long pid() {
    return process.pid();
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    FileTrees.delete(folder);
  }
}
