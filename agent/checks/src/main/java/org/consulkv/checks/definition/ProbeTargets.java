package org.consulkv.checks.definition;

import java.util.Optional;
import java.util.function.Function;
import org.consulkv.net.HostPort;

/// Recognizes targets with which a key's check can never pass, with the parsers of the probes.
///
/// This is for requests only. A stored check with such a target must still load, and is critical.
public final class ProbeTargets {
  private ProbeTargets() {}

  /// Returns what is wrong with the target, and an example; empty if it can be probed. `{value}`
  /// stands for a host with a port.
  public static Optional<String> fault(Probe probe) {
    if (!isUsable(probe.http(), url -> HttpTarget.parse(url).hostPort())) {
      return Optional.of(
          "the HTTP target must be a URL with http:// or https://, such as"
              + " http://{value}/health or http://localhost:8080/health");
    }
    if (!isUsable(probe.tcp(), HostPort::parse)) {
      return Optional.of("the TCP target must be HOST:PORT, such as localhost:8080");
    }
    if (!isUsable(probe.grpc(), target -> HostPort.parse(target.split("/", 2)[0]))) {
      return Optional.of(
          "the gRPC target must be HOST:PORT or HOST:PORT/SERVICE, such as localhost:8080");
    }
    return Optional.empty();
  }

  /// @param target empty for a check of another type
  private static boolean isUsable(String target, Function<String, HostPort> parser) {
    if (target.isEmpty()) {
      return true;
    }
    try {
      HostPort address = parser.apply(target.replace("{value}", "host:1"));
      return address.port() != 0 && address.host().matches("[^\\s/@?#{}]*");
    } catch (IllegalArgumentException _) {
      return false;
    }
  }
}
