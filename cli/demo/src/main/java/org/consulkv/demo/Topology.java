package org.consulkv.demo;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consulkv.process.CommandError;

/// The processes of the demo and their ports. All listen on 127.0.0.1, the only loopback address
/// that every system has.
///
/// @param offset is added to every port
public record Topology(int offset) {
  enum Role {
    SERVER,
    CLIENT,
    WEB
  }

  /// @param port its HTTP port
  /// @param arguments those of `consul` that start it
  record Node(String name, Role role, int port, List<String> arguments) {}

  public static final String HOST = "127.0.0.1";

  private static final int GOSSIP = 8301;
  private static final int HTTP = 8500;
  private static final int CONTROL = 8510;
  private static final int DNS = 8600;

  // The number of a server or an instance, from 1 to 3, is added to these.
  private static final int SERVER_HTTP = 8510;
  private static final int SERVER_GOSSIP = 8520;
  private static final int SERVER_RPC = 8530;
  private static final int WEB = 8540;

  public static Topology of(long offset) {
    if (offset < 0 || offset > 0xffff - DNS) {
      throw new CommandError("-port-offset must be from 0 to " + (0xffff - DNS));
    }
    return new Topology((int) offset);
  }

  public int httpPort() {
    return HTTP + offset;
  }

  public int dnsPort() {
    return DNS + offset;
  }

  /// The port on which the supervisor accepts `kill` and `restart`.
  public int controlPort() {
    return CONTROL + offset;
  }

  /// The option with which a command reaches this demo, after a space; empty for the default.
  public String option() {
    return offset == 0 ? "" : " -port-offset=" + offset;
  }

  static InetSocketAddress address(int port) {
    return new InetSocketAddress(InetAddress.ofLiteral(HOST), port);
  }

  /// @param directory gets a data directory for each agent
  List<Node> nodes(Path directory) {
    String joins =
        IntStream.rangeClosed(1, 3)
            .mapToObj(n -> "\"" + HOST + ":" + (SERVER_GOSSIP + offset + n) + "\"")
            .collect(Collectors.joining(", "));
    String shared =
        String.format(
            Locale.ROOT,
            "-hcl=bind_addr = \"%s\" retry_join = [%s] retry_interval = \"1s\" ui_config { enabled"
                + " = true }",
            HOST,
            joins);
    List<Node> nodes = new ArrayList<>();
    for (int n = 1; n <= 3; n++) {
      int shift = offset + n;
      String settings =
          String.format(
              Locale.ROOT,
              """
              server = true bootstrap_expect = 3 kv_history { enabled = true }
              ports { serf_lan = %d server = %d serf_wan = -1 dns = -1 }\
              """,
              SERVER_GOSSIP + shift,
              SERVER_RPC + shift);
      nodes.add(
          agent("server-" + n, Role.SERVER, SERVER_HTTP + shift, directory, shared, settings));
    }
    String ports =
        String.format(Locale.ROOT, "ports { serf_lan = %d dns = %d }", GOSSIP + offset, dnsPort());
    nodes.add(agent("client", Role.CLIENT, httpPort(), directory, shared, ports));
    for (int n = 1; n <= 3; n++) {
      int port = WEB + offset + n;
      List<String> arguments =
          List.of(
              String.format(
                      Locale.ROOT,
                      "demo serve -http-addr=%s:%d -id=web-%d -port=%d",
                      HOST,
                      httpPort(),
                      n,
                      port)
                  .split(" "));
      nodes.add(new Node("web-" + n, Role.WEB, port, arguments));
    }
    return nodes;
  }

  private static Node agent(
      String name, Role role, int port, Path directory, String shared, String settings) {
    String data = "-data-dir=" + directory.resolve(name);
    return new Node(
        name,
        role,
        port,
        List.of("agent", "-node=" + name, "-http-port=" + port, data, shared, "-hcl=" + settings));
  }

  /// Fails before any process starts if another program has one of the ports. Otherwise the demo
  /// could write its keys to an agent that is already running there.
  public void requireFreePorts() {
    requireFree(controlPort(), false, "its own commands. Another demo may be running");
    requireFree(httpPort(), false, "the HTTP API. Another agent may be running");
    requireFree(dnsPort(), true, "DNS");
    requireFree(GOSSIP + offset, true, "gossip");
    for (int n = 1; n <= 3; n++) {
      requireFree(SERVER_HTTP + offset + n, false, "server-" + n);
      requireFree(SERVER_GOSSIP + offset + n, true, "server-" + n);
      requireFree(SERVER_RPC + offset + n, false, "server-" + n);
      requireFree(WEB + offset + n, false, "web-" + n);
    }
  }

  private void requireFree(int port, boolean alsoUdp, String purpose) {
    var address = address(port);
    try (var tcp = new ServerSocket();
        var udp = new DatagramSocket(null)) {
      tcp.bind(address);
      if (alsoUdp) {
        udp.bind(address);
      }
    } catch (IOException e) {
      throw new CommandError(
          String.format(
              Locale.ROOT,
              """
              Error: cannot bind %s:%d: %s. The demo needs this port for %s.
              Stop the program that uses it, or move all ports: consul demo -port-offset=%d\
              """,
              HOST,
              port,
              e.getMessage(),
              purpose,
              (offset + 1000) % 50_000));
    }
  }
}
