package org.consulkv.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Reads the keys whose checks all pass, including those without checks. A key that becomes
/// unhealthy looks deleted, and one that recovers looks written.
///
/// Threading: thread-safe.
public final class PassingKeys {
  private static final Pattern ADDRESS =
      Pattern.compile("(?:\\[([^\\]\\s]+)\\]|([^:/\\s]+)):([0-9]{1,5})");
  private static final int MAX_PORT = 65_535;

  private final Transport transport;
  private final Background background;

  /// The transport must require the extension, because Consul would return all keys.
  PassingKeys(Transport transport, Background background) {
    this.transport = transport;
    this.background = background;
  }

  /// Like [Kv#get].
  public Optional<KvEntry> get(String key) {
    return Kv.entry(transport.get(passing(Kv.path(key))));
  }

  /// Like [Kv#list].
  public List<KvEntry> list(String prefix) {
    return transport.get(tree(prefix)).list(KvEntry::new);
  }

  /// Like [Kv#watch].
  public Subscription watch(String key, Consumer<? super Optional<KvEntry>> listener) {
    return background.watch(transport, passing(Kv.path(key)), Kv::entry, listener);
  }

  /// Like [Kv#watchPrefix].
  public Subscription watchPrefix(String prefix, Consumer<? super List<KvEntry>> listener) {
    return background.watch(
        transport, tree(prefix), response -> response.list(KvEntry::new), listener);
  }

  /// Like [Kv#stream].
  public Subscription stream(String prefix, Consumer<? super KvChanges> listener) {
    return ChangeStream.ofKeys(transport, tree(prefix)).start(background, listener);
  }

  /// Returns a load balancer for the keys below a prefix whose values have the form `host:port`. It
  /// ignores other keys, such as folders. An instance has the prefix as its name and the key as its
  /// id.
  public LoadBalancer balancer(String prefix) {
    Transport.requireText("the prefix", prefix);
    return new LoadBalancer(listener ->
        watchPrefix(
            prefix,
            entries ->
                listener.accept(
                    entries.stream().flatMap(entry -> instance(prefix, entry).stream()).toList())));
  }

  private static Optional<ServiceInstance> instance(String prefix, KvEntry entry) {
    Matcher address = ADDRESS.matcher(entry.text().strip());
    if (!address.matches() || Integer.parseInt(address.group(3)) > MAX_PORT) {
      return Optional.empty();
    }
    String host = address.group(1) == null ? address.group(2) : address.group(1);
    int port = Integer.parseInt(address.group(3));
    return Optional.of(ServiceInstance.of(prefix, host, port).withId(entry.key()));
  }

  private static String tree(String prefix) {
    return passing(Kv.prefixPath(prefix)) + "&recurse";
  }

  private static String passing(String path) {
    return path + "?passing";
  }
}
