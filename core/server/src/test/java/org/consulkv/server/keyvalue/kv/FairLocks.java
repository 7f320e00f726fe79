package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.keyvalue.session.NewSession;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.server.keyvalue.session.Sessions;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvOutcome;
import org.jspecify.annotations.Nullable;

/// The requests of fair locks, on one server.
final class FairLocks {
  /// The TTL of 10 s, a twentieth of it, and a quarter of a second.
  static final Duration LIFETIME = Duration.ofMillis(10_750);

  static final Key KEY = Key.of("jobs/lock");

  final TestServer node = new TestServer();

  String session() {
    return session("10s", Duration.ZERO, null);
  }

  String session(String ttl, @Nullable Duration stopTime, @Nullable Duration lockDelay) {
    var asked =
        new NewSession("node1", "", lockDelay, "", ttl, List.of(), List.of(), null, stopTime);
    return node.run(new SessionOperations.Create(asked)).join().id().text();
  }

  /// Returns the session that now holds the key.
  String holder() {
    String session = session();
    assertThat(isGranted(acquire(session, "", Duration.ZERO))).isTrue();
    return session;
  }

  /// A request with a session that outlasts every test.
  CompletableFuture<QueuedAcquire.Result> waiter() {
    return queue(session("1h", Duration.ZERO, null));
  }

  CompletableFuture<QueuedAcquire.Result> queue(String session) {
    return acquire(session, "", Duration.ofMinutes(10));
  }

  CompletableFuture<QueuedAcquire.Result> acquire(String session, String value, Duration wait) {
    return node.run(acquisition(session, value, wait, new CompletableFuture<>()));
  }

  static QueuedAcquire acquisition(
      String session, String value, Duration wait, CompletableFuture<?> end) {
    var lock = new KvCommand.Lock(KEY, Bytes.utf8(value), 0, session);
    return new QueuedAcquire(new KvWrites.Put(lock, Duration.ZERO, true, null, ""), wait, end);
  }

  static HolderStopped stopping(String session, boolean isReplaced) {
    return new HolderStopped(new SessionOperations.Destroy(session), isReplaced);
  }

  void stop(String session) {
    assertThat(node.run(stopping(session, false)).join().isApplied()).isTrue();
    node.time.advance(Duration.ZERO);
  }

  boolean renew(String session) {
    return node.server.capability(Sessions.class).renew(session).isPresent();
  }

  <R> CompletableFuture<R> runAs(Supplier<List<Rule>> rules, Action<R> action) {
    Caller caller =
        Caller.of(
            () -> ResolvedToken.of(Authorizer.of(rules.get(), false), "accessor"),
            AuditTrail.NONE,
            CallerId.SYSTEM);
    return node.server.gateway().execute(Envelope.of(caller, Runnable::run), action);
  }

  static boolean isGranted(CompletableFuture<QueuedAcquire.Result> request) {
    return request.isDone() && request.join().outcome() instanceof KvOutcome.Acquired;
  }
}
