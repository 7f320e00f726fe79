package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.protocol.agents.Agents;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.Durations;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// The key-value store. Text is encoded as UTF-8.
///
/// A key is invalid if it is empty, starts with a slash, or has a part that is empty, `.` or `..`.
/// The same applies to a prefix, except that it may be empty.
///
/// ```java
/// Kv kv = consul.kv();
/// kv.put("shop/stock", "10");
///
/// KvEntry stock = kv.get("shop/stock").orElseThrow();
/// if (!kv.compareAndSet(stock.key(), stock.modifyIndex(), "9")) {
///   System.out.println("someone else has changed the stock");
/// }
/// ```
///
/// Threading: thread-safe.
public final class Kv {
  private final Agents transport;
  private final Reads reads;

  /// The reason for the writes; empty for none.
  private final String message;

  Kv(Reads reads, String message) {
    this.message = message;
    this.transport = reads.transport();
    this.reads = reads;
  }

  /// Returns a copy whose reads, watches and configuration bindings have this consistency. It does
  /// not affect transactions, and does not block.
  public Kv withConsistency(Consistency consistency) {
    return new Kv(reads.with(consistency), message);
  }

  /// Returns a copy whose puts, deletes and transactions store this reason in the [#history]. They
  /// fail with status 400 and change nothing if it has more than 1,024 bytes, or the history is
  /// disabled. Consul writes without it. Does not block.
  ///
  /// @param message empty for none
  public Kv withMessage(String message) {
    return new Kv(reads, Objects.requireNonNull(message, "message"));
  }

  /// Sends a write with the message.
  Answer write(Request request) {
    return Answer.to(request.paramIfGiven("message", message));
  }

  /// Returns the entry of a key, if it exists.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Optional<KvEntry> get(String key) {
    return entry(reads.get(reads.key(key)));
  }

  /// Returns the value of a key as text, if it exists.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Optional<String> getText(String key) {
    return get(key).map(KvEntry::text);
  }

  /// Returns the entries whose keys start with the prefix, ordered by key.
  ///
  /// It omits keys that the token may not read. Blocks for up to the client's timeout. In an outage
  /// it throws, unless an agent can answer with [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public List<KvEntry> list(String prefix) {
    return reads.get(reads.tree(prefix)).list(KvEntry::new);
  }

  /// Returns a page of the entries whose keys start with the prefix. Consul does not support this.
  ///
  /// It omits keys that the token may not read. Blocks for up to the client's timeout. In an outage
  /// it throws, unless an agent can answer with [Consistency#STALE].
  ///
  /// @param limit the most entries on the page
  /// @param cursor empty for the first page, and then the [KvPage#nextCursor] of the previous one
  /// @throws ConsulException if the read fails or is denied, with status 410 if the cursor is from
  ///   before a restore, and with the kind `UNSUPPORTED` on Consul
  /// @throws IllegalArgumentException if the prefix is invalid, or the limit is not positive
  /// @throws IllegalStateException if the client is closed
  public KvPage list(String prefix, int limit, String cursor) {
    if (limit < 1) {
      throw new IllegalArgumentException("limit must be positive, not " + limit);
    }
    Request read =
        reads.tree(prefix).param("limit", Integer.toString(limit)).paramIfGiven("cursor", cursor);
    Answer page = reads.requiring("lists with a limit").get(read);
    String next = page.response().header("X-Consul-Next-Cursor");
    return new KvPage(page.list(KvEntry::new), Optional.of(next).filter(it -> !it.isEmpty()));
  }

  /// Returns the keys that start with the prefix, in order.
  ///
  /// It omits keys that the token may not read. Blocks for up to the client's timeout. In an outage
  /// it throws, unless an agent can answer with [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public List<String> keys(String prefix) {
    return Answer.parse(
        reads.get(KvCalls.keys(transport, validPrefix(prefix))).listBody(),
        json -> List.copyOf(JsonObject.expectList(json, String.class)));
  }

  /// Writes text.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public void put(String key, String value) {
    put(key, value.getBytes(UTF_8));
  }

  /// Writes bytes.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public void put(String key, byte[] value) {
    write(KvCalls.put(transport, validKey(key), value, 0)).requireOk();
  }

  /// Writes a key that is deleted after the TTL. Consul does not support this.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied. On Consul the kind is `UNSUPPORTED`
  /// @throws IllegalArgumentException if the key is invalid, or the TTL is not positive
  /// @throws IllegalStateException if the client is closed
  public void put(String key, String value, Duration ttl) {
    Request put =
        KvCalls.put(transport.requiring("expiring keys"), validKey(key), value.getBytes(UTF_8), 0);
    write(put.param("ttl", Durations.format(Arguments.requirePositive("ttl", ttl)))).requireOk();
  }

  /// Restarts the TTL of a key. Consul does not support this.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @return false if the key does not exist or has no TTL
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied. On Consul the kind is `UNSUPPORTED`
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public boolean renew(String key) {
    return Answer.to(KvCalls.renew(transport.requiring("expiring keys").vital(), validKey(key)))
        .isTrue();
  }

  /// Writes a key unless it has changed.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @param modifyIndex [KvEntry#modifyIndex] as you read it, or 0 if the key must not exist
  /// @return whether the value was written
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public boolean compareAndSet(String key, long modifyIndex, String value) {
    return compareAndSet(key, modifyIndex, value.getBytes(UTF_8));
  }

  /// Like [#compareAndSet(String, long, String)], for bytes.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @param modifyIndex [KvEntry#modifyIndex] as you read it, or 0 if the key must not exist
  /// @return whether the value was written
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public boolean compareAndSet(String key, long modifyIndex, byte[] value) {
    return write(KvCalls.compareAndSet(transport, validKey(key), value, 0, modifyIndex)).isTrue();
  }

  /// Replaces the text of a key with a function of it, without losing a concurrent write. If the
  /// key changes meanwhile, it calls the function again, so that should have no side effects. The
  /// key keeps its flags, and loses its TTL as with every write.
  ///
  /// ```java
  /// String visits =
  ///     consul.kv().update("visits", old -> Long.toString(Long.parseLong(old.orElse("0")) + 1));
  /// ```
  ///
  /// If it returns, exactly one result was written. If it throws, at most one was, and none unless
  /// [ConsulException#mayHaveApplied]. That happens if the response to a write is lost, because the
  /// key does not show who wrote its value. What the function throws is passed on, and nothing is
  /// written.
  ///
  /// Blocks, and repeats requests after conflicts and in a short outage. It starts no retry after
  /// the client's timeout, and then throws.
  ///
  /// @param function gets the current text, or empty if the key does not exist
  /// @return the text that was written
  /// @throws ConsulException if a request fails or is denied, and with the kind `TIMEOUT` if others
  ///   kept changing the key
  /// @throws IllegalArgumentException if the key is invalid, or its value is not UTF-8
  /// @throws IllegalStateException if the client is closed
  public String update(String key, Function<Optional<String>, String> function) {
    return new KvUpdate(transport, validKey(key), message).run(function);
  }

  /// Returns a new owner of keys, which are deleted when you close it or this process ends. The
  /// token needs `session:write`.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws.
  ///
  /// @param ttl the owner is lost after this time without a renewal, and the servers delete its
  ///   keys after twice this time. By default, they require at least 10 seconds
  /// @throws ConsulException if the request fails or is denied, or the servers refuse the TTL
  /// @throws IllegalArgumentException if the TTL is not positive
  /// @throws IllegalStateException if the client is closed
  public EphemeralKeys ephemeral(Duration ttl) {
    return new EphemeralKeys(
        this, transport, reads.background(), Arguments.requirePositive("ttl", ttl));
  }

  /// Returns the previous values of keys, which Consul does not support. Does not block.
  public KvHistory history() {
    return new KvHistory(reads);
  }

  /// Deletes a key if it exists.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public void delete(String key) {
    write(KvCalls.delete(transport, validKey(key))).requireOk();
  }

  /// Deletes all keys that start with the prefix.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public void deletePrefix(String prefix) {
    write(KvCalls.delete(transport, validPrefix(prefix)).param("recurse", "")).requireOk();
  }

  /// Writes a key together with its checks. Other writes keep them. Consul does not support this.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied. On Consul the kind is `UNSUPPORTED`
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public void put(String key, String value, KvBinding binding) {
    List<KvOperation> operations =
        List.of(KvOperation.put(validKey(key), value).withBinding(binding));
    write(KvCalls.transaction(agentsFor(operations)).jsonBody(encode(operations))).requireOk();
  }

  /// Replaces the checks of a key; [KvBinding#NONE] removes them. Consul does not support this.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @return false if the key does not exist
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied. On Consul the kind is `UNSUPPORTED`
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public boolean bind(String key, KvBinding binding) {
    Agents agents = binding.dependsOnAgent() ? withHealth().firstAgent() : withHealth();
    return Answer.to(agents.put(KvCalls.healthPath(validKey(key))).jsonBody(binding.json()))
        .isTrue();
  }

  /// Reports that a key with a [KvBinding#ttl] check is passing. Consul does not support this.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @return false if the key does not exist or has no such check
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied. On Consul the kind is `UNSUPPORTED`
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public boolean heartbeat(String key) {
    return heartbeat(key, KvHealth.Status.PASSING, "");
  }

  /// Like [#heartbeat(String)], with any status and an output.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied. On Consul the kind is `UNSUPPORTED`
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public boolean heartbeat(String key, KvHealth.Status status, String output) {
    Request heartbeat = KvCalls.heartbeat(withHealth().vital(), validKey(key), status.text());
    Answer response = Answer.to(heartbeat.param("note", output));
    if (response.status() == 404) {
      return false;
    }
    response.requireOk();
    return true;
  }

  /// Returns the health of a key, if it exists. Consul does not support this.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Optional<KvHealth> health(String key) {
    return reads
        .requiring(KvBinding.FEATURE)
        .get(healthOf(transport, validKey(key)))
        .list(KvHealth::of)
        .stream()
        .findFirst();
  }

  /// Like [#watch], for the health of a key. Consul does not support this.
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
  public Watch watchHealth(String key, Consumer<? super Optional<KvHealth>> listener) {
    return reads
        .requiring(KvBinding.FEATURE)
        .watch(
            healthOf(transport, validKey(key)),
            json -> Answer.each(json, KvHealth::of).stream().findFirst(),
            listener);
  }

  /// Returns the health of all keys that start with the prefix. Consul does not support this.
  ///
  /// Blocks for up to the client's timeout. In an outage it throws, unless an agent can answer with
  /// [Consistency#STALE].
  ///
  /// @throws ConsulException if the read fails or is denied, and with the kind `UNSUPPORTED` on
  ///   Consul
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public List<KvHealth> listHealth(String prefix) {
    return reads
        .requiring(KvBinding.FEATURE)
        .get(healthOf(transport, prefix).param("recurse", ""))
        .list(KvHealth::of);
  }

  /// Returns a view in which a key exists only while all its checks pass. Consul does not support
  /// it. Does not block.
  public PassingKeys passing() {
    return new PassingKeys(reads.requiring(KvBinding.FEATURE));
  }

  private Agents withHealth() {
    return transport.requiring(KvBinding.FEATURE);
  }

  /// The read of the health of a key, or with a parameter, of a prefix.
  static Request healthOf(Transport agents, String key) {
    return agents.get(KvCalls.healthPath(validPrefix(key)));
  }

  /// Executes all operations atomically, or none if one of them fails.
  ///
  /// The result reports an operation that fails, but one that the ACLs deny throws the kind
  /// `DENIED`. Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalStateException if the client is closed
  public TxnResult transaction(KvOperation... operations) {
    return transaction(List.of(operations));
  }

  /// Executes all operations atomically, or none if one of them fails.
  ///
  /// The result reports an operation that fails, but one that the ACLs deny throws the kind
  /// `DENIED`. Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied
  /// @throws IllegalStateException if the client is closed
  public TxnResult transaction(List<KvOperation> operations) {
    return execute(agentsFor(operations), encode(operations), false);
  }

  /// Executes one of two lists atomically, depending on whether all conditions hold. Consul does
  /// not support this.
  ///
  /// The result reports an operation that fails, but one that the ACLs deny throws the kind
  /// `DENIED`. Blocks for up to the client's timeout. In an outage it throws, and is not repeated.
  ///
  /// @param conditions operations whose names start with `check`
  /// @throws ConsulException if the write fails; [ConsulException#kind] says whether it may have
  ///   been applied. On Consul the kind is `UNSUPPORTED`
  /// @throws IllegalStateException if the client is closed
  public TxnResult transaction(
      List<KvOperation> conditions, List<KvOperation> then, List<KvOperation> otherwise) {
    List<KvOperation> all = Stream.of(conditions, then, otherwise).flatMap(List::stream).toList();
    return execute(
        agentsFor(all).requiring("transactions with conditions"),
        Map.of("If", encode(conditions), "Then", encode(then), "Else", encode(otherwise)),
        true);
  }

  /// Reports the current entry before it returns, and then each new one from another thread.
  /// Changes in quick succession may be merged.
  ///
  /// Blocks until the listener has returned for the first time. In an outage it starts with stale
  /// data if there is any, keeps reconnecting, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state
  /// @throws IllegalArgumentException if the key is invalid
  /// @throws IllegalStateException if the client is closed
  public Watch watch(String key, Consumer<? super Optional<KvEntry>> listener) {
    return reads.watch(reads.key(key), Kv::first, listener);
  }

  /// Like [#watch], for all entries whose keys start with the prefix.
  ///
  /// Blocks until the listener has returned for the first time. In an outage it starts with stale
  /// data if there is any, keeps reconnecting, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state
  /// @throws IllegalArgumentException if the prefix is invalid
  /// @throws IllegalStateException if the client is closed
  public Watch watchPrefix(String prefix, Consumer<? super List<KvEntry>> listener) {
    return reads.watch(reads.tree(prefix), Kv::entries, listener);
  }

  /// Reports the current entries below a prefix before it returns, and then every write once and in
  /// order from another thread, also across reconnections. Consul does not support this.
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
    return ChangeStream.ofKeys(reads, reads.tree(prefix)).start(listener);
  }

  /// Binds a record to the keys of a folder, and follows their changes. The component `maxItems`
  /// gets the key `maxItems`, `max-items` or `max_items`; a record or a collection gets a subfolder
  /// or a value in JSON. A key may be missing only for an `Optional` or a collection. Validate the
  /// values in the record's constructor: after an invalid change, the binding keeps its record, and
  /// the client's error handler is called.
  ///
  /// Blocks until it has read the keys. In an outage it starts with stale data if there is any,
  /// keeps its record, and catches up; see [Watch].
  ///
  /// @throws IllegalArgumentException if neither the current keys nor the saved state form a valid
  ///   record, or a component has an unsupported type
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state
  /// @throws IllegalStateException if the client is closed
  public <T extends Record> ConfigBinding<T> configuration(String prefix, Class<T> type) {
    return configuration(ConfigSource.of(prefix), type);
  }

  /// Like [#configuration(String, Class)]. Also reports the first record before it returns, and
  /// then each different one from another thread.
  ///
  /// Blocks until it has read the keys. In an outage it starts with stale data if there is any,
  /// keeps its record, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state
  /// @throws IllegalArgumentException if neither the current keys nor the saved state form a valid
  ///   record, or a component has an unsupported type
  /// @throws IllegalStateException if the client is closed
  public <T extends Record> ConfigBinding<T> configuration(
      String prefix, Class<T> type, Consumer<? super T> listener) {
    return configuration(ConfigSource.of(prefix), type, listener);
  }

  /// Like [#configuration(String, Class)], with several folders or your own converters.
  ///
  /// Blocks until it has read the keys. In an outage it starts with stale data if there is any,
  /// keeps its record, and catches up; see [Watch].
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state
  /// @throws IllegalArgumentException if neither the current keys nor the saved state form a valid
  ///   record, or a component has an unsupported type
  /// @throws IllegalStateException if the client is closed
  public <T extends Record> ConfigBinding<T> configuration(ConfigSource source, Class<T> type) {
    return configuration(source, type, _ -> {});
  }

  /// Like [#configuration(String, Class, Consumer)], with several folders or your own converters.
  ///
  /// Blocks until it has read the keys. In an outage it starts with stale data if there is any,
  /// keeps its record, and catches up; see [Watch].
  ///
  /// If the listener throws in its first call, this method throws the same. Later, whatever it
  /// throws goes to the error handler, and it still gets the next change.
  ///
  /// @throws ConsulException if the first read is denied, or fails and there is no saved state
  /// @throws IllegalArgumentException if neither the current keys nor the saved state form a valid
  ///   record, or a component has an unsupported type
  /// @throws IllegalStateException if the client is closed
  public <T extends Record> ConfigBinding<T> configuration(
      ConfigSource source, Class<T> type, Consumer<? super T> listener) {
    return new ConfigBinding<>(reads, source, type, listener);
  }

  /// Returns the keys below several prefixes, for reads and watches that never see part of a
  /// transaction. Does not block.
  ///
  /// @throws IllegalArgumentException if the list is empty, or a prefix is invalid
  public KvPrefixes prefixes(List<String> prefixes) {
    return new KvPrefixes(reads, prefixes);
  }

  private Agents agentsFor(List<KvOperation> operations) {
    Agents agents =
        operations.stream().anyMatch(KvOperation::dependsOnAgent)
            ? transport.firstAgent()
            : transport;
    return operations.stream()
        .flatMap(operation -> operation.extension().stream())
        .findFirst()
        .map(agents::requiring)
        .orElse(agents);
  }

  private static List<JsonObject> encode(List<KvOperation> operations) {
    return KvCalls.parts(operations.stream().map(KvOperation::json).toList());
  }

  private TxnResult execute(Agents agents, Object body, boolean conditional) {
    Answer response = write(KvCalls.transaction(agents).jsonBody(body));
    boolean rolledBack = response.status() == 409;
    if (rolledBack) {
      response.requirePermitted();
    } else {
      response.requireOk();
    }
    return Answer.parse(
        response.body(),
        json -> {
          JsonObject result = JsonObject.expect(json);
          return new TxnResult(
              !rolledBack && (!conditional || result.isTrue("Succeeded")),
              results(result),
              Answer.each(
                  result.get("Errors"),
                  error ->
                      new TxnResult.Failure((int) error.number("OpIndex"), error.text("What"))));
        });
  }

  /// The entries in the result of a transaction.
  static List<KvEntry> results(@Nullable Object json) {
    return Answer.each(
        JsonObject.expect(json).get("Results"), row -> new KvEntry(row.object("KV")));
  }

  static Optional<KvEntry> entry(Answer response) {
    return Answer.parse(response.listBody(), Kv::first);
  }

  static Optional<KvEntry> first(@Nullable Object list) {
    return entries(list).stream().findFirst();
  }

  static List<KvEntry> entries(@Nullable Object list) {
    return Answer.each(list, KvEntry::new);
  }

  static String validKey(String key) {
    return validPrefix(Arguments.requireText("the key", key));
  }

  /// Agents and proxies normalize other paths, which would select other keys.
  static String validPrefix(String prefix) {
    if (!KvCalls.fitsInPath(prefix)) {
      throw new IllegalArgumentException(
          "a key must not start with a slash or have a part that is empty, \".\" or \"..\": "
              + prefix);
    }
    return prefix;
  }
}
