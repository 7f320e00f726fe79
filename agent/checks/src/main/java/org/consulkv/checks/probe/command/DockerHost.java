package org.consulkv.checks.probe.command;

import io.netty.channel.ChannelHandler;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.consulkv.checks.probe.ProbeException;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.network.ConnectAttempt;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.net.HostPort;

/// The address of the Docker daemon, as in the variable `DOCKER_HOST`.
///
/// @param value `unix://PATH`, `tcp://HOST:PORT` or `http://HOST:PORT`; empty for the usual socket
public record DockerHost(String value) {
  private static final String DEFAULT_SOCKET = "/var/run/docker.sock";
  private static final int DEFAULT_PORT = 2375;

  /// Opens a connection, without TLS and without a proxy. An unusable value fails the probe, so
  /// that the check's output shows it.
  Prober.Running connect(ProbeNetwork network, ChannelHandler handler, Consumer<Throwable> failed) {
    try {
      if (isTcp()) {
        HostPort daemon = HostPort.parse(authority(), DEFAULT_PORT);
        return ConnectAttempt.to(daemon, network.hostResolver(), network.tcp(), handler, failed);
      }
      return ConnectAttempt.to(network.unixAddress(socket()), network.unix(), handler, failed);
    } catch (IllegalArgumentException e) {
      failed.accept(new ProbeException("invalid DOCKER_HOST: " + e.getMessage(), e));
      return Prober.Running.NONE;
    }
  }

  /// The value of the header `Host`. As in Consul, a path after the port is ignored.
  String authority() {
    return isTcp() ? address().replaceFirst("/.*", "") : "docker";
  }

  private boolean isTcp() {
    return value.startsWith("tcp://") || value.startsWith("http://");
  }

  private Path socket() {
    if (!value.isEmpty() && !value.startsWith("unix://")) {
      throw new IllegalArgumentException("expected unix://PATH or tcp://HOST:PORT");
    }
    return Path.of(address().isEmpty() ? DEFAULT_SOCKET : address());
  }

  private String address() {
    return value.replaceFirst("^[a-z]+://", "");
  }
}
