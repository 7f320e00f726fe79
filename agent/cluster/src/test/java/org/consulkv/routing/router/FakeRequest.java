package org.consulkv.routing.router;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.routing.retry.RetryLoop;
import org.consulkv.routing.retry.Routable;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Deadline;
import org.consulkv.server.engine.gateway.Destination;
import org.consulkv.server.engine.gateway.Redirect;
import org.consulkv.server.engine.log.AttemptRefusedException;
import org.consulkv.server.engine.log.TermPosition;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.state.acl.Role;
import org.jspecify.annotations.Nullable;

/// A front end whose gateway redirects each request, unless it is for the leader and this agent
/// leads.
public final class FakeRequest implements Routable {
  public static final Bytes HERE = Bytes.utf8("here");

  /// The attempts and inquiries of all calls, and of all further passes through the gateway.
  public final List<WriteAttempt> attempts = new ArrayList<>();

  public final List<Duration> timeouts = new ArrayList<>();
  public final CompletableFuture<Bytes> result = new CompletableFuture<>();
  public boolean wasReturned;

  private final Set<Trait> traits;
  private Role role = Role.FIRST;
  private CallerId caller = CallerId.SYSTEM;
  private Deadline deadline = Deadline.NONE;
  private boolean holds = true;
  private boolean isLeaderless;
  private boolean isDueAtOnce;
  private @Nullable WriteAttempt attempt;
  private long startNanos;
  private Runnable gateway = () -> {};

  private FakeRequest(Trait... traits) {
    this.traits = Set.of(traits);
  }

  public static FakeRequest write() {
    return new FakeRequest();
  }

  public static FakeRequest idempotent() {
    return new FakeRequest(Trait.IDEMPOTENT);
  }

  public static FakeRequest of(Trait... traits) {
    return new FakeRequest(traits);
  }

  public FakeRequest as(Role other) {
    role = other;
    return this;
  }

  public FakeRequest by(CallerId other) {
    caller = other;
    return this;
  }

  public FakeRequest until(Deadline other) {
    deadline = other;
    return this;
  }

  public FakeRequest attempting(WriteAttempt first) {
    attempt = first;
    return this;
  }

  public FakeRequest withoutWaiting() {
    holds = false;
    return this;
  }

  public FakeRequest answeredWithoutLeader() {
    isLeaderless = true;
    return this;
  }

  public FakeRequest dueAtOnce(boolean isDue) {
    isDueAtOnce = isDue;
    return this;
  }

  public CompletableFuture<Bytes> toLeader(Router router) {
    return to(router, Destination.LEADER);
  }

  public CompletableFuture<Bytes> toServer(Router router) {
    return to(router, Destination.ANY_SERVER);
  }

  public CompletableFuture<Bytes> toDatacenter(Router router, String name) {
    return to(router, new Destination.Datacenter(name));
  }

  private CompletableFuture<Bytes> to(Router router, Destination destination) {
    startNanos = router.nanos();
    var loop = new RetryLoop(router, this, attempt);
    AsyncErrors.whenDone(result, (_, _) -> loop.cancel());
    gateway =
        () -> {
          if (destination instanceof Destination.Leader && router.leads()) {
            result.complete(HERE);
          } else {
            loop.redirected(Redirect.to(destination));
          }
        };
    gateway.run();
    return result;
  }

  @Override
  public Role role() {
    return role;
  }

  @Override
  public boolean holds() {
    return holds;
  }

  @Override
  public Deadline deadline() {
    return deadline;
  }

  @Override
  public long sinceNanos() {
    return startNanos;
  }

  @Override
  public CallerId caller() {
    return caller;
  }

  @Override
  public void runHere(@Nullable WriteAttempt next, boolean readsHere) {
    Optional.ofNullable(next).ifPresent(attempts::add);
    gateway.run();
  }

  @Override
  public RoutedCall callTo(Destination destination) {
    return new RoutedCall(
        traits,
        Duration.ofMinutes(5),
        hop -> {
          Optional.ofNullable(hop.attempt()).ifPresent(attempts::add);
          timeouts.add(hop.timeout());
          return hop.call(
              "api",
              FakeCluster.QUESTION,
              reply -> new Answer(isLeaderless, isDueAtOnce, () -> deliver(reply)));
        });
  }

  /// The reply `refused N` refuses an attempt in term N, and `error` reports one.
  private void deliver(Bytes reply) {
    String text = reply.toUtf8();
    if (text.startsWith("refused ")) {
      throw new AttemptRefusedException(new TermPosition(1, Long.parseLong(text.substring(8)), 1));
    }
    if (text.equals("error")) {
      throw new ApiException(ErrorKind.TOO_MANY_REQUESTS, text);
    }
    result.complete(reply);
  }

  @Override
  public void fail(Throwable failure) {
    result.completeExceptionally(failure);
  }

  @Override
  public void returnToSender(Throwable failure) {
    wasReturned = true;
    fail(failure);
  }
}
