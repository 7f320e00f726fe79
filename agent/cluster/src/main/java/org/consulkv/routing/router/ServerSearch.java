package org.consulkv.routing.router;

import static org.consulkv.ports.rpc.RpcException.Reason.LOST;
import static org.consulkv.ports.rpc.RpcException.Reason.NO_LEADER;
import static org.consulkv.ports.rpc.RpcException.Reason.REFUSED;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.time.Durations;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.consulkv.routing.router.RoutedCall.Trait;
import org.consulkv.routing.router.ServerSelector.Choice;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.jspecify.annotations.Nullable;

/// The servers of a datacenter, in the order in which one request tries them.
///
/// **Servers without a leader.** Such a server may be cut off while the others continue, and only
/// the caller can find that out. So the server returns what needs a leader, and ends the waits of
/// other agents; the call then continues on the next one. It still answers a stale query. That
/// answer is kept as a fallback while the other servers are asked, and is used if none of them has
/// a leader. In such an outage a stale blocking query moves from server to server until its time is
/// up.
///
/// **Scope of a failure.** The agent counts as [without servers][Router#serversInReach] only if
/// each server has failed in a way that any other call would. A timeout is about one call, because
/// heartbeats close a dead connection sooner, and so is a method that a server lacks. Calls that
/// depend on other datacenters have their own order of servers, so that their delays and errors do
/// not move the others.
public final class ServerSearch implements Receivers {
  private static final String NO_SERVERS = "No known Consul servers";

  /// A server that takes longer without a reason becomes the last choice.
  private static final Duration SLOW = Duration.ofSeconds(1);

  /// How long a fallback is held back. Less than the time after which DNS serves a stale answer.
  private static final Duration MAX_SEARCH = Duration.ofMillis(500);

  /// A call of a blocking query that has lasted this long was waiting on a working server.
  public static final Duration WAITED = Envelope.MIN_STALE_WAIT.minusMillis(500);

  private final Router router;
  private final RoutedCall call;
  private final long startNanos;
  private final ServerSelector selector;

  private final boolean remote;
  private final Set<String> tried = new HashSet<>();

  /// Whether one of the `tried` servers may answer other calls.
  private boolean hasReached;

  /// Whether a server has answered that it needs a leader.
  private boolean lacksLeader;

  /// Null while this agent knows no server that is alive.
  private @Nullable RpcException lastFailure;

  /// The answer of a server that has lost its leader.
  private @Nullable Answer fallback;

  private long fallbackNanos;

  /// The server of the last call.
  private String server = "";

  private long sentNanos;

  public ServerSearch(Router router, String datacenter, RoutedCall call) {
    this.router = router;
    this.call = call;
    remote = router.isRemote(datacenter);
    selector =
        call.has(Trait.INDIRECT) && !remote
            ? router.indirectSelector()
            : router.selector(datacenter);
    startNanos = router.nanos();
  }

  @Override
  public @Nullable InetSocketAddress next() {
    List<Choice> choices = isSearching() && searchLeftNanos() <= 0 ? List.of() : selector.choices();
    for (Choice choice : choices) {
      if (tried.add(choice.id())) {
        server = choice.id();
        sentNanos = router.nanos();
        return choice.address();
      }
    }
    if (fallback != null) {
      selector.foundNoLeader(router.nanos());
      return null;
    }
    tried.clear();
    if (!remote && !hasReached) {
      router.reportReach(false);
    }
    hasReached = false;
    if (choices.isEmpty()) {
      lastFailure = null;
    }
    return null;
  }

  /// Whether a query that should be answered at once is holding back a fallback.
  private boolean isSearching() {
    return fallback != null && !call.has(Trait.BLOCKS);
  }

  private long searchLeftNanos() {
    return MAX_SEARCH.toNanos() - (router.nanos() - fallbackNanos);
  }

  /// A server that outlasts the search fails, so that the next search begins with another one.
  @Override
  public void sent(CompletableFuture<?> answer) {
    if (isSearching()) {
      Timers.Scheduled timeout =
          router
              .timers()
              .after(
                  Duration.ofNanos(searchLeftNanos()),
                  () ->
                      answer.completeExceptionally(
                          new RpcException(LOST, "a stale answer is held back")));
      AsyncErrors.whenDone(answer, (_, _) -> timeout.cancel());
    }
  }

  /// Asks the remaining servers after an answer without a leader, unless such a search has just
  /// failed.
  @Override
  public boolean accepts(Answer answer) {
    if (!remote) {
      router.reportReach(true);
    }
    selector.reached(server, true);
    boolean isSlow = answer.isDueAtOnce() && hasLasted(SLOW);
    if (isSlow) {
      selector.failed(server);
    }
    if (!call.has(Trait.QUERY) || !answer.isLeaderless()) {
      if (fallback != null && !isSlow) {
        selector.foundLeaderAt(server);
      }
      return true;
    }
    if (fallback == null && !selector.maySearch(router.nanos())) {
      return true;
    }
    if (fallback == null || hasLasted(WAITED)) {
      fallback = answer;
      fallbackNanos = router.nanos();
    }
    return false;
  }

  @Override
  public void failed(RpcException failure) {
    if (failure.reason() == REFUSED) {
      return;
    }
    selector.failed(server);
    selector.reached(server, failure.reason() == NO_LEADER);
    lastFailure = failure;
    lacksLeader |= failure.reason() == NO_LEADER;
    if (!remote && failure.reason() == NO_LEADER) {
      hasReached = true;
      router.reportReach(true);
    }
    hasReached |= hasLasted(call.timeout()) || RpcMethods.isMissing(failure);
    if (call.has(Trait.BLOCKS) && hasLasted(WAITED)) {
      startOver(failure);
    }
  }

  /// Forgets the calls before a wait, because their results are outdated.
  private void startOver(RpcException failure) {
    boolean hasTimeLeft = router.nanos() - startNanos < call.timeout().toNanos();
    if (hasTimeLeft && (fallback == null || hasLasted(Durations.multiply(WAITED, 2)))) {
      fallback = null;
      tried.clear();
      if (failure.reason() != NO_LEADER) {
        tried.add(server);
      }
    }
  }

  private boolean hasLasted(Duration time) {
    return router.nanos() - sentNanos >= time.toNanos();
  }

  @Override
  public @Nullable Answer fallback() {
    return fallback;
  }

  @Override
  public OutageException unanswered() {
    if (lacksLeader) {
      return OutageException.noLeader();
    }
    String local =
        lastFailure == null
            ? NO_SERVERS
            : "rpc error: no server answered: " + lastFailure.getMessage();
    return new OutageException(ErrorKind.NO_SERVER, remote ? Router.NO_PATH : local, lastFailure);
  }
}
