package org.consulkv.client;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.client.ConsulException.Kind;

/// Reaches hosts whose names [URI] does not parse, such as `consul_agent` in Docker Compose.
///
/// Java's HTTP client refuses such a URI, so a request goes to the IP address instead. The name is
/// resolved for each request, through the JVM's cache. The check of the certificate and the choice
/// of a proxy see only the IP address, and get the name back from [#nameOf].
///
/// Threading: thread-safe; `names` is guarded by this object's lock.
final class HostNames {
  private static final Pattern AUTHORITY =
      Pattern.compile("(?:[^@]*@)?([A-Za-z0-9._-]+)(?::([0-9]{1,5}))?");
  private static final int MAX_NAMES = 256;

  /// The latest lookup of each name. Callers share one that is still running.
  private final Map<String, FutureTask<InetAddress>> lookups = new ConcurrentHashMap<>();

  /// By IP address and port, the least recently resolved first.
  private final Map<String, String> names = new LinkedHashMap<>();

  /// Returns the host of an address; empty if it has no valid one.
  static String host(URI address) {
    return address.getHost() != null ? address.getHost() : part(address, 1).orElse("");
  }

  /// Returns the port of an address, or the default of its scheme.
  static int port(URI address) {
    return address.getPort() > 0
        ? address.getPort()
        : part(address, 2)
            .map(Integer::valueOf)
            .orElse("https".equals(address.getScheme()) ? 443 : 80);
  }

  static boolean hasLogin(URI address) {
    return String.valueOf(address.getRawAuthority()).contains("@");
  }

  private static Optional<String> part(URI address, int group) {
    return Optional.ofNullable(address.getRawAuthority())
        .map(AUTHORITY::matcher)
        .filter(Matcher::matches)
        .map(parts -> parts.group(group));
  }

  /// Returns a URI that the HTTP client accepts.
  ///
  /// @throws ConsulException of the kind `UNREACHABLE` if the name is not resolved within the time
  URI resolve(URI target, Duration limit) {
    if (target.getHost() != null) {
      return target;
    }
    InetAddress address = lookUp(host(target), limit);
    String literal = address.getHostAddress();
    String authority =
        (address instanceof Inet6Address ? "[" + literal + "]" : literal) + ":" + port(target);
    remember(literal + " " + port(target), host(target));
    String origin = target.getScheme() + "://";
    int end = origin.length() + target.getRawAuthority().length();
    return URI.create(origin + authority + target.toString().substring(end));
  }

  /// Returns the name that [#resolve] has replaced with this host; empty if there is none.
  synchronized Optional<String> nameOf(String host, int port) {
    return Optional.ofNullable(names.get(host.replaceAll("[\\[\\]]", "") + " " + port));
  }

  /// Returns the scheme, host and port of a result of [#resolve] as they were configured.
  URI origin(URI resolved) {
    int port = port(resolved);
    String authority =
        nameOf(host(resolved), port).map(name -> name + ":" + port).orElse(resolved.getAuthority());
    return URI.create(resolved.getScheme() + "://" + authority);
  }

  private synchronized void remember(String endpoint, String name) {
    names.remove(endpoint);
    names.put(endpoint, name);
    if (names.size() > MAX_NAMES) {
      names.remove(names.keySet().iterator().next());
    }
  }

  /// Uses another thread, because a lookup has no timeout and ignores interrupts.
  private InetAddress lookUp(String name, Duration limit) {
    FutureTask<InetAddress> lookup =
        lookups.compute(name, (key, last) -> last == null || last.isDone() ? start(key) : last);
    try {
      return lookup.get(TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new ConsulException(Kind.UNREACHABLE, "cannot resolve " + name, e);
    } catch (InterruptedException e) {
      throw ConsulException.interrupted("the lookup of " + name, e);
    }
  }

  private static FutureTask<InetAddress> start(String name) {
    FutureTask<InetAddress> lookup = new FutureTask<>(() -> InetAddress.getByName(name));
    // The native resolver would pin the carrier of a virtual thread.
    Thread.ofPlatform().name("consul-client-lookup").daemon().start(lookup);
    return lookup;
  }
}
