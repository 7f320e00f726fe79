package org.consulkv.http;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.config.api.ProxyProtocolConfig;
import org.consulkv.ports.Timers;
import org.consulkv.ports.loop.PeriodicTask;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The addresses of `proxy_protocol.balancers`. Names are resolved in the background, and keep
/// their addresses while that fails, so that an outage of DNS does not lock out the balancers.
///
/// Threading: thread-safe; [#contains] never blocks.
final class TrustedBalancers implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("agent");
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /// Looks up a name, and may block.
  interface Resolver {
    InetAddress[] resolve(String name) throws UnknownHostException;
  }

  private record Configured(List<Predicate<InetAddress>> networks, List<String> names) {}

  private record Lookup(List<InetAddress> addresses, boolean hasFailed) {
    static final Lookup NONE = new Lookup(List.of(), false);
  }

  private final Resolver resolver;
  private final PeriodicTask task;
  private final Map<String, Lookup> lookups = new ConcurrentHashMap<>();
  private volatile Configured configured = new Configured(List.of(), List.of());

  TrustedBalancers(Resolver resolver, Timers timers, Executor mayBlock) {
    this.resolver = resolver;
    task = PeriodicTask.every("balancer_names", timers, PAUSE, this::resolve).on(mayBlock);
  }

  /// Replaces the balancers. Connections that are open stay so.
  void configure(ProxyProtocolConfig config) {
    configured =
        new Configured(
            config.networks().stream().map(IpAddresses::network).toList(), config.names());
    task.stop();
    if (!config.names().isEmpty() && !config.addresses().isEmpty()) {
      task.startAfter(Duration.ZERO);
    }
  }

  boolean contains(InetAddress peer) {
    Configured now = configured;
    return now.networks().stream().anyMatch(network -> network.test(peer))
        || now.names().stream()
            .anyMatch(name -> lookups.getOrDefault(name, Lookup.NONE).addresses().contains(peer));
  }

  private void resolve() {
    List<String> names = configured.names();
    lookups.keySet().retainAll(names);
    for (String name : names) {
      try {
        lookups.put(name, new Lookup(List.of(resolver.resolve(name)), false));
      } catch (UnknownHostException e) {
        Lookup last = lookups.getOrDefault(name, Lookup.NONE);
        if (!last.hasFailed()) {
          LOG.atWarn()
              .addKeyValue("address", name)
              .setCause(e)
              .log("failed to resolve a name in proxy_protocol.balancers, will retry");
        }
        lookups.put(name, new Lookup(last.addresses(), true));
      }
    }
  }

  @Override
  public void close() {
    task.close();
  }
}
