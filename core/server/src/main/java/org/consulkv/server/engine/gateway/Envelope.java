package org.consulkv.server.engine.gateway;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.RequestTrace;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.log.Freshness;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.TokenSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The part of a request that is the same for all operations: its sender, its datacenter, its audit
/// event and the way to forward it. The front end sets these before it passes the envelope to the
/// gateway, and never afterwards.
///
/// The envelope is also the receipt of its request. The gateway notes on it the caller, the
/// freshness of the last result, and the counters to which the request was charged.
///
/// Threading: used by one stage at a time. Stages that have waited continue on its executor.
public final class Envelope {
  private static final Logger LOG = LoggerFactory.getLogger(Envelope.class);

  /// Limits how often a stale blocking query is repeated while no server has a leader.
  public static final Duration MIN_STALE_WAIT = Duration.ofSeconds(3);

  final String secret;
  final CallerId address;
  final Executor executor;
  AuditTrail audit = AuditTrail.NONE;
  RequestTrace trace = RequestTrace.NONE;
  String datacenter = "";
  private Consumer<Caller> guard = _ -> {};
  @Nullable Forward forward;

  /// Null unless the request is a retryable write.
  @Nullable AttemptReceipt receipt;

  /// The highest index of the state that the sender has seen; negative if the sender is a client of
  /// this server, which has seen what the server has answered.
  long seenIndex = -1;

  /// Whether the sender tries other servers if this one has no leader.
  boolean isFromAgent;

  /// Tests how long a stale blocking query has waited on a server that has lost its leader.
  Predicate<Duration> endsStaleWait = _ -> false;

  /// Set if the secret does not decide who acts.
  @Nullable Caller known;

  /// Null if the request is exempt from the limit of requests.
  @Nullable String limitName;

  boolean isWrite;

  /// Whether another envelope counts the request for its caller.
  boolean isCountedElsewhere;

  private @Nullable Caller caller;

  /// Those of the caller; null until the request has been counted.
  CallerLoad.@Nullable Counters counters;

  Freshness freshness = Freshness.CURRENT;

  private Envelope(String secret, CallerId address, Executor executor) {
    this.secret = secret;
    this.address = address;
    this.executor = executor;
  }

  /// @param secret of the token; empty for none
  /// @param address identifies the sender unless its token does
  /// @param executor must not be a thread of the log
  public static Envelope of(String secret, CallerId address, Executor executor) {
    return new Envelope(secret, address, executor);
  }

  /// For a call of another agent.
  public static Envelope of(String secret, RpcPeer peer, Executor executor) {
    return of(
        secret,
        peer.address().isEmpty() ? CallerId.SYSTEM : CallerId.ofAddress(peer.ip()),
        executor);
  }

  /// For the agent's own work, which has all permissions. After a wait, it continues on whichever
  /// thread has ended the wait, so it must be short.
  public static Envelope ofSystem() {
    return of(Caller.SYSTEM, Runnable::run);
  }

  /// For a further request of a caller that is authenticated.
  public static Envelope of(Caller caller, Executor executor) {
    Envelope envelope = new Envelope("", caller.id(), executor).auditedBy(caller.audit());
    envelope.known = caller;
    return envelope.havingSeen(0);
  }

  public Envelope auditedBy(AuditTrail trail) {
    audit = trail;
    return this;
  }

  public Envelope tracedBy(RequestTrace phases) {
    trace = phases;
    return this;
  }

  /// Lets the gateway choose another agent. Otherwise the request runs here or fails, as suits the
  /// calls of agents, which try other servers by themselves.
  public Envelope forwardedBy(Forward sender) {
    forward = sender;
    return this;
  }

  /// Runs the request as an attempt of a retryable write, or answers the inquiry about one.
  ///
  /// @param attempt null for an ordinary request
  public Envelope attempting(@Nullable AttemptReceipt attempt) {
    receipt = attempt;
    return this;
  }

  /// Whether the request gets the response of its earlier run.
  boolean isReplay() {
    return receipt != null && receipt.found != null;
  }

  /// For a request of another agent. A server that has lost its leader does not hold it, because
  /// the agent may reach one that has a leader.
  ///
  /// @param index see [#havingSeen]
  public Envelope sentByAgent(long index) {
    isFromAgent = true;
    return havingSeen(index);
  }

  /// Lets a stale query wait until the state has an index that the sender has seen elsewhere.
  ///
  /// @param index 0 for a further step of a request that has passed the read barrier
  public Envelope havingSeen(long index) {
    seenIndex = Math.max(0, index);
    return this;
  }

  /// For a sender that continues a failed wait on another server. A server that has lost its leader
  /// then also ends a stale blocking query.
  ///
  /// @param test gets the time that the query has waited here; called on any thread
  public Envelope endingStaleWaits(Predicate<Duration> test) {
    endsStaleWait = test;
    return this;
  }

  /// As [#endingStaleWaits(Predicate)], for a sender that comes back if no server has a leader.
  public Envelope endingStaleWaits() {
    return endingStaleWaits(waited -> waited.compareTo(MIN_STALE_WAIT) >= 0);
  }

  /// @param name the datacenter that the request names; an empty one changes nothing
  public Envelope addressedTo(String name) {
    datacenter = name.isEmpty() ? datacenter : name;
    return this;
  }

  /// Subjects each admission of this envelope to the [RequestLimit]; see [#further].
  public Envelope limitedAs(String name, boolean write) {
    limitName = name;
    isWrite = write;
    return this;
  }

  /// For a step of a request that has another envelope. It is not counted as a further request of
  /// the caller, and uses nothing of the limit of its token.
  public Envelope countedElsewhere() {
    isCountedElsewhere = true;
    return this;
  }

  /// @param check runs after each authentication, and throws an `ApiException` to deny the request
  public Envelope guardedBy(Consumer<Caller> check) {
    guard = check;
    return this;
  }

  /// @param ignores true to treat the sender as one without permissions, even if its token does not
  ///   exist
  public Envelope ignoringToken(boolean ignores) {
    known = ignores ? Caller.unauthenticated(audit).from(address) : null;
    return this;
  }

  /// A copy for admitting the same request again. It is not counted a second time.
  public Envelope further() {
    Envelope copy =
        of(secret, address, executor).auditedBy(audit).addressedTo(datacenter).guardedBy(guard);
    copy.trace = trace;
    copy.forward = forward;
    copy.receipt = receipt;
    copy.known = known;
    copy.seenIndex = seenIndex;
    copy.isFromAgent = isFromAgent;
    copy.endsStaleWait = endsStaleWait;
    copy.isWrite = isWrite;
    copy.isCountedElsewhere = isCountedElsewhere;
    copy.caller = caller;
    copy.counters = counters;
    return copy;
  }

  /// The caller as of the last authentication; null before the first.
  public @Nullable Caller caller() {
    return caller;
  }

  /// The identity of [#caller], or the address before the first authentication.
  public CallerId callerId() {
    return caller == null ? address : caller.id();
  }

  /// The guarantee with which the last query was answered.
  public Freshness freshness() {
    return freshness;
  }

  /// Resolves the caller's present permissions, and applies the guard.
  Caller authenticate(TokenSource tokens) {
    Caller found = known != null ? known.current() : tokens.authenticate(secret, audit, address);
    caller = found;
    guard.accept(found);
    return found;
  }

  void execute(Runnable stage) {
    try {
      executor.execute(stage);
    } catch (RejectedExecutionException stopped) {
      LOG.atDebug().setCause(stopped).log("request ended with its listener");
    }
  }
}
