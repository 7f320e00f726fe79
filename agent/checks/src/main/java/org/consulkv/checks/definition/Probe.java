package org.consulkv.checks.definition;

import java.util.List;
import java.util.Map;

/// How a check determines its status. Each definition has exactly one probe.
public sealed interface Probe {
  /// The API's name of this type: `http`, `ttl`, …
  String type();

  /// A probe that runs at an interval.
  sealed interface Active extends Probe {}

  /// Waits for updates of its status.
  record Ttl() implements Probe {
    @Override
    public String type() {
      return "ttl";
    }
  }

  /// An HTTP request, whose response is compared with the expectations.
  ///
  /// @param method empty for GET
  record Http(
      String url,
      String method,
      Map<String, List<String>> header,
      String body,
      boolean disableRedirects,
      Tls tls,
      HttpExpectations expectations)
      implements Active {
    public Http {
      header = CheckDefinition.copyOf(header);
    }

    @Override
    public String type() {
      return "http";
    }
  }

  /// A TCP connection to `host:port`.
  record Tcp(String target, boolean useTls, Tls tls) implements Active {
    @Override
    public String type() {
      return "tcp";
    }
  }

  /// A UDP datagram to `host:port`, which fails if it is refused.
  record Udp(String target) implements Active {
    @Override
    public String type() {
      return "udp";
    }
  }

  /// The gRPC health protocol, version 1, at `host:port` or `host:port/service`.
  record Grpc(String target, boolean useTls, Tls tls) implements Active {
    @Override
    public String type() {
      return "grpc";
    }
  }

  /// An HTTP/2 PING to `host:port`.
  record H2Ping(String target, boolean useTls, Tls tls) implements Active {
    @Override
    public String type() {
      return "h2ping";
    }
  }

  /// A command on this machine, or in a container.
  sealed interface Command extends Active {
    /// The program and its arguments; not empty.
    List<String> args();
  }

  /// A command: exit code 0 is passing, 1 is a warning, anything else is critical.
  record Script(List<String> args) implements Command {
    public Script {
      args = List.copyOf(args);
    }

    @Override
    public String type() {
      return "script";
    }
  }

  /// A command in a container, with the same exit codes as a script.
  record Docker(String containerId, List<String> args) implements Command {
    public Docker {
      args = List.copyOf(args);
    }

    @Override
    public String type() {
      return "docker";
    }
  }

  /// A service of the operating system: a systemd unit.
  record OsService(String name) implements Active {
    @Override
    public String type() {
      return "os_service";
    }
  }

  /// Mirrors the checks of a service or a node.
  ///
  /// @param node empty for this agent's node
  /// @param serviceId empty for the checks of the node itself
  record Alias(String node, String serviceId) implements Probe {
    @Override
    public String type() {
      return "alias";
    }
  }

  /// How the certificate of a probed server is verified.
  ///
  /// @param serverName empty for the target's host
  record Tls(String serverName, boolean skipVerify) {
    public static final Tls DEFAULT = new Tls("", false);
  }
}
