package org.consulkv.routing.operation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.ConditionalRead;
import org.consulkv.server.engine.operation.Operation;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.view.ResultSubject;
import org.consulkv.state.codec.CallMethod;
import org.jspecify.annotations.Nullable;

/// Declares that agents can send an operation to a server. [Cluster#add] makes it known.
///
/// By default a call is treated like a client's request: it runs with its token, counts towards
/// `limits.request_limits`, and is audited as `read` or `write`.
///
/// Threading: configured by one thread before it is added, and never changed afterwards.
public final class RemoteOperation<O extends Operation, R extends @Nullable Object> {
  /// The audit name of calls that are recorded only if they are denied, or with `include_reads`.
  static final String READ = "read";

  private final CallMethod<O, R> method;
  private final Set<Trait> traits = EnumSet.noneOf(Trait.class);

  long maxRequestBytes = RpcMethods.SHORT_REQUEST_BYTES;
  Duration timeout = Duration.ofSeconds(20);
  Predicate<R> isShort = _ -> false;
  BiFunction<O, R, R> bound = (_, result) -> result;
  Function<O, String> auditName = operation -> operation.isQuery() ? READ : "write";
  PeerCheck<O> guard = (_, _, _) -> {};
  BiFunction<O, RpcPeer, O> verified = (operation, _) -> operation;
  @Nullable Permission beforeDecoding;

  /// A deviation from the default treatment of a call.
  public enum Trait {
    /// The audit log never records it.
    UNAUDITED,
    /// It does not count towards `limits.request_limits`.
    UNLIMITED,
    /// It is no query, but may be repeated after a lost answer. The first copy can still arrive
    /// after the caller's later writes, so it must do no harm then.
    IDEMPOTENT,
    /// It is a `RetryableAction`, and is sent as a [RetryableWrite] if the cluster supports that.
    RETRYABLE,

    /// It starts on a worker, because even a short request can take too long for a network thread.
    COSTLY,
    /// It is an action, but as with a read, a server that is slow to answer it counts as hanging.
    PROMPT,
    /// A server forwards it to another datacenter for any agent. That datacenter sees the server as
    /// the caller, so the operation must depend only on its token. Cacheable reads always may.
    ANY_DATACENTER,

    /// It needs no permission, and must also run while no token can be checked.
    IGNORES_TOKEN,
    /// A server that runs it for its own agent has all permissions, whatever the token. Such a call
    /// is not audited, limited or guarded, and only a peer with the role of a server may send one.
    TRUSTS_SERVERS,
    /// The read states what its caller has. The index of its result is above that of the state
    /// exactly if that is outdated, so a blocking query waits from the present index of its server.
    COMPARES,
    /// Its agent compares the result with its own data, and cannot ask for less. So the reply may
    /// take more memory than the share of input.
    SYNCHRONIZES,
    /// Any server tries it. If it fails with the kind `NO_LEADER`, it is sent to the leader.
    MAY_NEED_LEADER,
    /// It asks about its token, which the server therefore first gets as the leader or the primary
    /// datacenter knows it. A server always sends it, because it asks only if its state cannot
    /// answer.
    RESOLVES_TOKEN
  }

  /// Checks a call on each server that it passes, before its token.
  public interface PeerCheck<O> {
    /// Throws an `ApiException` to refuse the call.
    void check(O operation, RpcPeer peer, AuditTrail audit);
  }

  private RemoteOperation(CallMethod<O, R> method) {
    this.method = method;
  }

  public static <T, O extends Read<T>> RemoteOperation<O, T> read(CallMethod<O, T> method) {
    return new RemoteOperation<>(method);
  }

  public static <R extends @Nullable Object, O extends Action<R>> RemoteOperation<O, R> action(
      CallMethod<O, R> method) {
    return new RemoteOperation<>(method);
  }

  /// An `rpc` of a schema, whose request is the operation and whose response is its result.
  public CallMethod<O, R> method() {
    return method;
  }

  /// Sets the length of the longest request that a server reads.
  public RemoteOperation<O, R> accepting(long requestBytes) {
    maxRequestBytes = requestBytes;
    return this;
  }

  /// As [#accepting(long)]. A long request is decoded only if its token has the permission.
  public RemoteOperation<O, R> accepting(long requestBytes, Permission permission) {
    beforeDecoding = permission;
    return accepting(requestBytes);
  }

  /// Sets the timeout for the answer of one server, on top of the wait of a blocking query.
  public RemoteOperation<O, R> within(Duration limit) {
    timeout = limit;
    return this;
  }

  /// @param test whether a result takes so little work that network threads may encode it, and
  ///   continue with it
  public RemoteOperation<O, R> shortIf(Predicate<R> test) {
    isShort = test;
    return this;
  }

  /// As [#shortIf], for all results.
  public RemoteOperation<O, R> shortResult() {
    return shortIf(_ -> true);
  }

  /// @param part returns the part of a result that is sent to another agent
  public RemoteOperation<O, R> bounded(BiFunction<O, R, R> part) {
    bound = part;
    return this;
  }

  /// Records every call, with this `operation` in its audit event.
  public RemoteOperation<O, R> auditedAs(Function<O, String> name) {
    auditName = name;
    return this;
  }

  public RemoteOperation<O, R> guardedBy(PeerCheck<O> check) {
    guard = check;
    return this;
  }

  /// @param trusted returns a received operation without the claims that its sender may not make
  public RemoteOperation<O, R> verifiedBy(BiFunction<O, RpcPeer, O> trusted) {
    verified = trusted;
    return this;
  }

  public RemoteOperation<O, R> with(Trait... more) {
    traits.addAll(List.of(more));
    return this;
  }

  /// For an agent's own housekeeping, which is neither audited nor limited.
  public RemoteOperation<O, R> internal() {
    return with(Trait.UNAUDITED, Trait.UNLIMITED);
  }

  /// Whether agents keep its result, also for other datacenters.
  boolean isCacheable() {
    Class<O> type = method.request().type();
    return ResultSubject.class.isAssignableFrom(type)
        || ConditionalRead.class.isAssignableFrom(type);
  }

  boolean has(Trait trait) {
    return traits.contains(trait);
  }
}
