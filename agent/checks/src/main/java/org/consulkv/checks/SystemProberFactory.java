package org.consulkv.checks;

import java.time.Duration;
import java.util.function.Supplier;
import org.consulkv.base.time.Durations;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.definition.Probe;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.probe.Prober.ProberFactory;
import org.consulkv.checks.probe.command.DockerHost;
import org.consulkv.checks.probe.command.DockerProber;
import org.consulkv.checks.probe.command.ScriptProber;
import org.consulkv.checks.probe.command.SystemdProber;
import org.consulkv.checks.probe.http.HttpProber;
import org.consulkv.checks.probe.http2.GrpcProber;
import org.consulkv.checks.probe.http2.H2PingProber;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.checks.probe.network.ProbeNetwork;
import org.consulkv.checks.probe.network.TcpProber;
import org.consulkv.checks.probe.network.UdpProber;
import org.consulkv.checks.schedule.PeriodicCheck;
import org.consulkv.ports.Clock;
import org.jspecify.annotations.Nullable;

/// Creates the probers that access the network and start processes. Shared resources are created
/// when they are first needed.
///
/// Threading: guarded by its own lock.
final class SystemProberFactory implements ProberFactory {
  private final Supplier<CheckTls> tls;
  private final Clock clock;
  private final boolean remoteOnly;
  private final DockerHost dockerHost =
      new DockerHost(System.getenv().getOrDefault("DOCKER_HOST", ""));
  private @Nullable ProbeNetwork network;

  /// @param remoteOnly see [CheckRunners.Probers#open]
  SystemProberFactory(Supplier<CheckTls> tls, Clock clock, boolean remoteOnly) {
    this.remoteOnly = remoteOnly;
    this.tls = tls;
    this.clock = clock;
  }

  @Override
  public synchronized Prober prober(CheckDefinition check, int outputLimit) {
    Probe probe = check.probe();
    return switch (check.type()) {
      case HTTP -> new HttpProber(network(), probe, clock, outputLimit);
      case TCP -> new TcpProber(network(), probe);
      case UDP -> new UdpProber(network(), probe.udp(), udpWait(check));
      case GRPC -> new GrpcProber(network(), probe);
      case H2PING -> new H2PingProber(network(), probe);
      case SCRIPT -> new ScriptProber(probe.args(), outputLimit);
      case DOCKER -> new DockerProber(network(), dockerHost, probe, outputLimit);
      case OS_SERVICE -> new SystemdProber("systemctl", probe.osService());
      case TTL, ALIAS -> throw new IllegalArgumentException(check.type() + " has no prober");
    };
  }

  /// Half of the interval, so that waiting for an answer does not delay the next run, but at most
  /// ten seconds.
  private static Duration udpWait(CheckDefinition check) {
    Duration half = Durations.divide(PeriodicCheck.interval(check), 2);
    Duration max = Duration.ofSeconds(10);
    return half.compareTo(max) < 0 ? half : max;
  }

  private ProbeNetwork network() {
    if (network == null) {
      network = new ProbeNetwork(tls, System.getenv(), remoteOnly);
    }
    return network;
  }

  @Override
  public synchronized void close() {
    if (network != null) {
      network.close();
    }
  }
}
