package org.consulkv.client;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Request;
import org.jspecify.annotations.Nullable;

/// Reads the keys whose checks all pass, including those without checks. A key that becomes
/// unhealthy looks deleted, and one that recovers looks written.
///
/// ```java
/// consul.kv().put("pool/a", "10.0.0.5:80", KvBinding.tcp(KvBinding.VALUE, Duration.ofSeconds(5)));
///
/// for (KvEntry backend : consul.kv().passing().list("pool/")) {
///   System.out.println(backend.text() + " is healthy");
/// }
/// ```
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

  /// Returns the entry of a key, if it exists and is passing.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Optional<KvEntry> get(String key) {
    return Kv.entry(reads.get(passing(Kv.validKey(key))));
  }

  /// Returns the passing entries whose keys start with the prefix, ordered by key.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public List<KvEntry> list(String prefix) {
    return reads.get(tree(prefix)).list(KvEntry::new);
  }

  /// Like [Kv#watch], for a key that exists only while it is passing.
  ///
  /// Blocks until the listener has returned for the first time. In an outage it starts with stale
  /// data if there is any, keeps reconnecting, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state, and
  ///   with the kind `UNSUPPORTED` on Consul
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Watch watch(String key, Consumer<? super Optional<KvEntry>> listener) {
    return reads.watch(passing(Kv.validKey(key)), Kv::first, listener);
  }

  /// Like [Kv#watchPrefix], for the passing keys.
  ///
  /// Blocks until the listener has returned for the first time. In an outage it starts with stale
  /// data if there is any, keeps reconnecting, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state, and
  ///   with the kind `UNSUPPORTED` on Consul
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public Watch watchPrefix(String prefix, Consumer<? super List<KvEntry>> listener) {
    return reads.watch(tree(prefix), Kv::entries, listener);
  }

  /// Like [Kv#stream], for the passing keys.
  ///
  /// Blocks until the listener has returned for the first time. In an outage it starts with stale
  /// data if there is any, keeps reconnecting, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails, and with the kind `UNSUPPORTED`
  ///   on Consul
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public Watch stream(String prefix, Consumer<? super KvChanges> listener) {
    return ChangeStream.ofKeys(reads, tree(prefix)).start(listener);
  }

  /// Returns a load balancer for the keys below a prefix whose values have the form `host:port`. It
  /// ignores other keys, such as folders. An instance has the prefix as its name and the key as its
  /// id.
  ///
  /// Blocks for the first read. In an outage it starts with stale data if there is any, and keeps
  /// its last instances.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state, and
  ///   with the kind `UNSUPPORTED` on Consul
  /// @throws IllegalArgumentException if the prefix is empty or invalid
  /// @throws IllegalStateException if the client is closed
  public LoadBalancer balancer(String prefix) {
    return balancer(prefix, LoadBalancer.Options.DEFAULT);
  }

  /// Like [#balancer(String)], with other options. All keys have the weight 1, and no zone.
  ///
  /// Blocks for the first read. In an outage it starts with stale data if there is any, and keeps
  /// its last instances.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state, and
  ///   with the kind `UNSUPPORTED` on Consul
  /// @throws IllegalArgumentException if the prefix is empty or invalid
  /// @throws IllegalStateException if the client is closed
  public LoadBalancer balancer(String prefix, LoadBalancer.Options options) {
    Function<@Nullable Object, List<ListedInstance>> parse =
        json ->
            Kv.entries(json).stream()
                .flatMap(entry -> instance(prefix, entry).stream())
                .map(it -> new ListedInstance(it, "", true))
                .toList();
    Request read = tree(Arguments.requireText("the prefix", prefix));
    var source =
        new Watches.Source(reads, prefix, read, parse, departed -> mayServe(prefix, departed));
    return new LoadBalancer(source, List.of(), options);
  }

  private List<ListedInstance> mayServe(String prefix, List<ListedInstance> departed) {
    Set<String> withoutAgent =
        reads
            .getSoon(Kv.healthOf(reads.transport(), prefix).param("recurse", ""))
            .list(row -> ListedInstance.onlyAgentFails(row) ? row.text("Key") : "")
            .stream()
            .collect(Collectors.toSet());
    return departed.stream().filter(it -> withoutAgent.contains(it.instance().id())).toList();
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

  private Request tree(String prefix) {
    return passing(Kv.validPrefix(prefix)).param("recurse", "");
  }

  private Request passing(String key) {
    return KvCalls.get(reads.transport(), key).param("passing", "");
  }
}
