package org.consulkv.client;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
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

  private final Reads reads;

  /// The reads must require the extension, because Consul would return all keys.
  PassingKeys(Reads reads) {
    this.reads = reads;
  }

  /// Like [Kv#get].
  public Optional<KvEntry> get(String key) {
    return Kv.entry(reads.get(passing(Kv.path(key))));
  }

  /// Like [Kv#list].
  public List<KvEntry> list(String prefix) {
    return reads.get(tree(prefix)).list(KvEntry::new);
  }

  /// Like [Kv#watch].
  public Watch watch(String key, Consumer<? super Optional<KvEntry>> listener) {
    return reads.watch(passing(Kv.path(key)), Kv::first, listener);
  }

  /// Like [Kv#watchPrefix].
  public Watch watchPrefix(String prefix, Consumer<? super List<KvEntry>> listener) {
    return reads.watch(tree(prefix), Kv::entries, listener);
  }

  /// Like [Kv#stream].
  public Watch stream(String prefix, Consumer<? super KvChanges> listener) {
    return ChangeStream.ofKeys(reads, tree(prefix)).start(listener);
  }

  /// Returns a load balancer for the keys below a prefix whose values have the form `host:port`. It
  /// ignores other keys, such as folders. An instance has the prefix as its name and the key as its
  /// id.
  public LoadBalancer balancer(String prefix) {
    return balancer(prefix, LoadBalancer.Options.DEFAULT);
  }

  /// Like [#balancer(String)], with other options. All keys have the weight 1, and no zone.
  public LoadBalancer balancer(String prefix, LoadBalancer.Options options) {
    Function<Json, List<ServiceInstance>> parse =
        json ->
            Kv.entries(json).stream().flatMap(entry -> instance(prefix, entry).stream()).toList();
    String target = tree(Transport.requireText("the prefix", prefix));
    return new LoadBalancer(prefix, new QueryWatch<>(reads, target, parse), options);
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
