package org.consulkv.dns.recursion;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.net.Destinations;
import org.consulkv.net.HostPort;

/// Finds the addresses of recursors. A name is resolved when it is first needed, and again after
/// the recursor did not answer. The system's resolver may itself ask this agent, so a name keeps
/// its last address until it has a new one, and has at most one look-up in progress.
///
/// Threading: confined to one event loop; look-ups run on the executor.
final class RecursorAddresses {
  private final Function<String, Optional<InetAddress>> names;
  private final Executor blocking;
  private final Map<String, Name> known = new HashMap<>();

  private record Name(
      CompletableFuture<Optional<InetAddress>> lookUp, Optional<InetAddress> previous) {}

  RecursorAddresses() {
    this(RecursorAddresses::lookUp, Thread::startVirtualThread);
  }

  RecursorAddresses(Function<String, Optional<InetAddress>> names, Executor blocking) {
    this.names = names;
    this.blocking = blocking;
  }

  /// @param recursor `host:port`
  /// @return empty if the name has no address
  CompletableFuture<Optional<InetSocketAddress>> find(String recursor) {
    HostPort target = HostPort.parse(recursor);
    return address(target.host())
        .thenApply(found ->
            found.map(ip -> new InetSocketAddress(Destinations.of(ip).getFirst(), target.port())));
  }

  private CompletableFuture<Optional<InetAddress>> address(String host) {
    Optional<InetAddress> literal = IpAddresses.parse(host);
    if (literal.isPresent()) {
      return CompletableFuture.completedFuture(literal);
    }
    Name name = known.computeIfAbsent(host, _ -> resolve(host, Optional.empty()));
    return name.lookUp().isDone() || name.previous().isEmpty()
        ? name.lookUp()
        : CompletableFuture.completedFuture(name.previous());
  }

  /// Resolves the name of a recursor again.
  void failed(String recursor) {
    known.computeIfPresent(
        HostPort.parse(recursor).host(),
        (host, name) -> name.lookUp().isDone() ? resolve(host, name.lookUp().join()) : name);
  }

  private Name resolve(String host, Optional<InetAddress> previous) {
    return new Name(
        CompletableFuture.supplyAsync(() -> names.apply(host).or(() -> previous), blocking),
        previous);
  }

  private static Optional<InetAddress> lookUp(String host) {
    try {
      return Optional.of(InetAddress.getAllByName(host)[0]);
    } catch (UnknownHostException _) {
      return Optional.empty();
    }
  }
}
