package org.consulkv.benchmarks.soak;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.consulkv.benchmarks.load.Programs;
import org.jspecify.annotations.Nullable;

/// A server or client agent with access control, TLS and gossip encryption. Its configuration, data
/// and log are in a directory with its name.
///
/// Threading: the addresses are immutable; the process is guarded by its own lock.
final class Agent {
  static final String ROOT_TOKEN = "7b0c6a52-91f4-4d0e-8a3b-5c2e9d1f4a67";

  /// Small, because the limits of caches are parts of the heap, and they have to be reached early.
  static final long HEAP_BYTES = 128L << 20;

  /// The whole heap is resident from the start, so the rest of the memory is native. A full
  /// collection leaves no garbage.
  private static final String JAVA_OPTIONS =
      String.format(
          Locale.ROOT,
          "-Xms%1$d -Xmx%1$d -XX:+AlwaysPreTouch -XX:NativeMemoryTracking=summary"
              + " -XX:MarkSweepDeadRatio=0",
          HEAP_BYTES);

  private static final String COMMON =
      """
      node_name = "%s"
      node_id = "%s"
      data_dir = "data"
      bind_addr = "127.0.0.1"
      log_level = "warn"
      encrypt = "MDEyMzQ1Njc4OWFiY2RlZg=="
      retry_join = ["127.0.0.1:%d"]
      retry_interval = "1s"
      ports { http = %d https = %d dns = %d server = %d serf_lan = %d serf_wan = -1 }
      limits { http_max_conns_per_client = 0 }
      acl {
        enabled = true
        default_policy = "deny"
        tokens { initial_management = "TOKEN" agent = "TOKEN" dns = "TOKEN" }
      }
      ca_file = "../consul-agent-ca.pem"
      verify_outgoing = true
      verify_server_hostname = true
      """
          .replace("TOKEN", ROOT_TOKEN);

  private static final String SERVER =
      """
      server = true
      bootstrap_expect = 3
      cert_file = "../dc1-server-consul-0.pem"
      key_file = "../dc1-server-consul-0-key.pem"
      verify_incoming_rpc = true
      auto_encrypt { allow_tls = true ca_generation = GENERATION }
      autopilot { cleanup_dead_servers = false }
      raft_snapshot_threshold = 1024
      raft_trailing_logs = 256
      activity { max_bytes = 1048576 }
      kv_history { enabled = true max_bytes = 1048576 max_versions = 10 }
      snapshot_agent { snapshot { interval = "30s" retain = 1 } }
      """;

  private static final String CLIENT = "auto_encrypt { tls = true }\n";

  private final Path consul;
  private final Path folder;
  private final boolean server;
  private final Ports ports;
  private final int joinPort;
  private @Nullable Process process;

  record Ports(int http, int https, int dns, int server, int gossip) {}

  /// @param joinPort the gossip port of a server
  Agent(Path consul, Path folder, boolean server, Ports ports, int joinPort) {
    this.consul = consul;
    this.folder = folder;
    this.server = server;
    this.ports = ports;
    this.joinPort = joinPort;
  }

  String name() {
    return folder.getFileName().toString();
  }

  UUID id() {
    return UUID.nameUUIDFromBytes(name().getBytes(UTF_8));
  }

  Ports ports() {
    return ports;
  }

  Path folder() {
    return folder;
  }

  /// @param generation of the authority that signs the certificates of client agents
  void configure(int generation) throws IOException {
    Files.createDirectories(folder);
    Files.writeString(
        folder.resolve("agent.hcl"),
        String.format(
                Locale.ROOT,
                COMMON,
                name(),
                id(),
                joinPort,
                ports.http(),
                ports.https(),
                ports.dns(),
                ports.server(),
                ports.gossip())
            + (server ? SERVER.replace("GENERATION", Integer.toString(generation)) : CLIENT));
  }

  synchronized void start() throws IOException {
    ProcessBuilder builder =
        Programs.builder(folder, List.of(consul.toString(), "agent", "-config-file=agent.hcl"));
    builder.environment().put("CONSUL_JAVA_OPTS", JAVA_OPTIONS);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("agent.log").toFile()));
    process = builder.start();
  }

  /// @throws IOException if the agent does not run
  synchronized long pid() throws IOException {
    if (process == null || !process.isAlive()) {
      throw new IOException(name() + " has ended; see " + folder.resolve("agent.log"));
    }
    return process.pid();
  }

  /// @param signal such as `STOP`
  void signal(String signal) throws IOException {
    Programs.run(folder, List.of("sh", "-c", "kill -" + signal + " " + pid()));
  }

  synchronized void kill() {
    if (process != null) {
      process.destroyForcibly().onExit().join();
    }
  }
}
