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
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.TokenSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// **What a request is**, apart from its operations: who sends it, where it should run, its
/// priority, and how long its caller waits. The front end creates it, and no stage changes it. What
/// the gateway learns, it returns: the caller in an [Admitted], and the freshness with the result.
///
/// The same envelope may be admitted again, and is charged to the limits only once.
///
/// @param attempt null unless the request is an attempt of a retryable write, or an inquiry about
///   one
/// @param executor continues the request after a wait; not a thread of the log
public record Envelope(
    Credentials credentials,
    Sender sender,
    Target target,
    Priority priority,
    Deadline deadline,
    @Nullable WriteAttempt attempt,
    Records records,
    Executor executor) {
  private static final Logger LOG = LoggerFactory.getLogger(Envelope.class);

  /// Limits how often a stale blocking query is repeated while no server has a leader.
  public static final Duration MIN_STALE_WAIT = Duration.ofSeconds(3);

  /// Who acts.
  ///
  /// @param secret of the token; empty for none
  /// @param address identifies the caller unless its token does
  /// @param known null unless something other than the secret decides who acts
  /// @param guard gets the caller of each pass, and throws an `ApiException` to deny the request
  public record Credentials(
      String secret, CallerId address, @Nullable Caller known, Consumer<Caller> guard) {
    /// Resolves the caller's present permissions.
    Caller authenticate(TokenSource tokens, AuditTrail audit) {
      return known != null ? known.current() : tokens.authenticate(secret, audit, address);
    }

    @Override
    public String toString() {
      return "Credentials[" + address + "]";
    }
  }

  /// Who has handed the request to this agent.
  ///
  /// @param isAgent whether it tries other servers, so that this one does not hold the request once
  ///   it has lost its leader
  /// @param seenIndex the highest index of the state that it has seen, for which a stale query
  ///   waits; negative for a client of this server, which has seen what the server has answered
  /// @param endsStaleWait gets the time that a stale blocking query has waited on a server without
  ///   a leader, and says whether the sender wants it back; called on any thread
  public record Sender(boolean isAgent, long seenIndex, Predicate<Duration> endsStaleWait) {
    public static final Sender CLIENT = new Sender(false, -1, _ -> false);

    /// For a further step of a request that has passed the read barrier.
    public static final Sender PAST_BARRIER = new Sender(false, 0, _ -> false);

    /// Another agent, which comes back with a stale blocking query if no server has a leader.
    public static Sender agent(long seenIndex) {
      return new Sender(true, Math.max(0, seenIndex), Sender::hasWaitedEnough);
    }

    public static boolean hasWaitedEnough(Duration waited) {
      return waited.compareTo(MIN_STALE_WAIT) >= 0;
    }

    public Sender endingStaleWaits(Predicate<Duration> test) {
      return new Sender(isAgent, seenIndex, test);
    }
  }

  /// Where the request should run.
  ///
  /// @param datacenter the one that it names; empty for none
  /// @param forwardsTo tests whether the front end knows a server of a datacenter. Null if it
  ///   follows no [Redirect], so that the request runs here or fails
  /// @param readsHere whether reads stay on this server even if it is degraded
  public record Target(
      String datacenter, @Nullable Predicate<String> forwardsTo, boolean readsHere) {
    public static final Target HERE = new Target("", null, false);

    /// @param name an empty one changes nothing
    public Target in(String name) {
      return name.isEmpty() ? this : new Target(name, forwardsTo, readsHere);
    }

    public Target readingHere() {
      return new Target(datacenter, forwardsTo, true);
    }
  }

  /// Where the request leaves its marks.
  public record Records(AuditTrail audit, RequestTrace trace, Charge charge) {}

  /// A request that runs here or fails, and that no limit of requests covers.
  ///
  /// @param secret of the token; empty for none
  public static Envelope of(String secret, CallerId address, Executor executor) {
    var credentials = new Credentials(secret, address, null, _ -> {});
    return of(credentials, Sender.CLIENT, AuditTrail.NONE, executor);
  }

  /// For a call of another agent.
  public static Envelope of(String secret, RpcPeer peer, Executor executor) {
    return of(
        secret,
        peer.address().isEmpty() ? CallerId.SYSTEM : CallerId.ofAddress(peer.ip()),
        executor);
  }

  /// For a further request of a caller that is authenticated.
  public static Envelope of(Caller caller, Executor executor) {
    var credentials = new Credentials("", caller.id(), caller, _ -> {});
    return of(credentials, Sender.PAST_BARRIER, caller.audit(), executor).with(Priority.ADMITTED);
  }

  private static Envelope of(
      Credentials credentials, Sender sender, AuditTrail audit, Executor executor) {
    var records = new Records(audit, RequestTrace.NONE, Charge.exempt());
    return new Envelope(
        credentials,
        sender,
        Target.HERE,
        Priority.OF_OPERATION,
        Deadline.NONE,
        null,
        records,
        executor);
  }

  /// For the agent's own work, which has all permissions. After a wait, it continues on whichever
  /// thread has ended the wait, so it must be short.
  public static Envelope ofSystem() {
    return of(Caller.SYSTEM, Runnable::run);
  }

  public Envelope with(Credentials other) {
    return new Envelope(other, sender, target, priority, deadline, attempt, records, executor);
  }

  public Envelope with(Sender other) {
    return new Envelope(credentials, other, target, priority, deadline, attempt, records, executor);
  }

  public Envelope with(Target other) {
    return new Envelope(credentials, sender, other, priority, deadline, attempt, records, executor);
  }

  public Envelope with(Priority other) {
    return new Envelope(credentials, sender, target, other, deadline, attempt, records, executor);
  }

  public Envelope with(Records other) {
    return new Envelope(credentials, sender, target, priority, deadline, attempt, other, executor);
  }

  public Envelope with(Charge other) {
    return with(new Records(audit(), trace(), other));
  }

  public Envelope auditedBy(AuditTrail trail) {
    return with(new Records(trail, trace(), records.charge()));
  }

  public Envelope guardedBy(Consumer<Caller> guard) {
    return with(
        new Credentials(credentials.secret(), credentials.address(), credentials.known(), guard));
  }

  /// @param ignores true to treat the caller as one without permissions, even if its token does not
  ///   exist
  public Envelope ignoringToken(boolean ignores) {
    CallerId address = credentials.address();
    Caller known = ignores ? Caller.unauthenticated(audit()).from(address) : null;
    return with(new Credentials(credentials.secret(), address, known, credentials.guard()));
  }

  AuditTrail audit() {
    return records.audit();
  }

  RequestTrace trace() {
    return records.trace();
  }

  Ticket ticket() {
    return records.charge().ticket;
  }

  /// Whether it may still be queued and refused. An inquiry is about a request that was admitted.
  boolean needsAdmission() {
    return (priority == Priority.ORDINARY || priority == Priority.OF_OPERATION)
        && !isInquiry()
        && !records.charge().isCountedElsewhere();
  }

  boolean isForwardable() {
    return target.forwardsTo() != null;
  }

  boolean isInquiry() {
    return attempt != null && attempt.isInquiry();
  }

  void execute(Runnable stage) {
    try {
      executor.execute(stage);
    } catch (RejectedExecutionException stopped) {
      LOG.atDebug().setCause(stopped).log("request ended with its listener");
    }
  }
}
