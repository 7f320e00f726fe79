package org.consulkv.ports.rpc;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.jspecify.annotations.Nullable;

/// The methods that other agents can call on this one.
///
/// Threading: thread-safe; methods can be added while calls are handled.
public final class RpcMethods {
  /// The longest request of a method that states no limit. Such requests need no budget.
  public static final int SHORT_REQUEST_BYTES = 16 * 1024;

  private final Map<String, RpcHandler> handlers;
  private final Map<String, RpcStreamHandler> streams;
  private final Map<String, Admission> admissions;
  private final Decorator decorator;
  private final CallAudit audit;
  private final AtomicReference<@Nullable Protocol> otherProtocol;

  private final RequestGate gate;
  private final boolean gated;
  private final Admission admission;

  /// @param role the least role of a caller
  private record Admission(CallerRole role, long requestBytes) {
    static final Admission SERVERS = new Admission(CallerRole.SERVER, Integer.MAX_VALUE);
  }

  /// Handles calls of a method. Called on a network thread, which must not be blocked.
  @FunctionalInterface
  public interface RpcHandler {
    /// Returns the response. The future is cancelled if the caller cancels the call or times out.
    /// If it fails with an [RpcException], the caller receives its reason and message.
    CompletableFuture<Bytes> answer(Bytes request);
  }

  /// Handles calls of a method whose request or response can be long. Called on its own thread.
  @FunctionalInterface
  public interface RpcStreamHandler {
    /// Reads the request and writes the response, which is complete when this returns.
    ///
    /// @throws RpcException to refuse; the caller receives the reason and message
    void answer(InputStream request, OutputStream answer) throws IOException;
  }

  /// Wraps the handlers of calls with a single request and response frame, for example to measure
  /// them.
  @FunctionalInterface
  public interface Decorator {
    RpcHandler decorate(String method, RpcHandler handler);

    /// Called on a network thread for each accepted connection.
    default void connectionAccepted() {}

    /// Called for a call whose handler reports an error in its response, instead of failing.
    default void callRefused() {}
  }

  /// Another protocol on the port of these methods. The transport defines what it has to implement.
  public interface Protocol {}

  public RpcMethods() {
    this((_, handler) -> handler);
  }

  /// @param decorator called once for each added method
  public RpcMethods(Decorator decorator) {
    handlers = new ConcurrentHashMap<>();
    streams = new ConcurrentHashMap<>();
    admissions = new ConcurrentHashMap<>();
    this.decorator = decorator;
    audit = new CallAudit();
    otherProtocol = new AtomicReference<>();
    gate = RequestGate.opened();
    gated = false;
    admission = Admission.SERVERS;
  }

  private RpcMethods(RpcMethods all, RequestGate gate, boolean gated, Admission admission) {
    handlers = all.handlers;
    streams = all.streams;
    admissions = all.admissions;
    decorator = all.decorator;
    audit = all.audit;
    otherProtocol = all.otherProtocol;
    this.gate = gate;
    this.gated = gated;
    this.admission = admission;
  }

  /// Returns a view of these methods. Calls of methods that are added to it are accepted only while
  /// the gate is open.
  public RpcMethods behind(RequestGate newGate) {
    return new RpcMethods(this, newGate, true, admission);
  }

  /// Returns a view of these methods. Methods that are added to it can be called with this role,
  /// and must check the token of each call. Their requests are short, unless [#accepting] allows
  /// more. All other methods are for servers only.
  public RpcMethods openTo(CallerRole least) {
    return new RpcMethods(this, gate, gated, new Admission(least, SHORT_REQUEST_BYTES));
  }

  /// Returns a view of these methods. Methods that are added to it accept requests of this length.
  /// Their decoders must bound what they build from it.
  public RpcMethods accepting(long requestBytes) {
    return new RpcMethods(this, gate, gated, new Admission(admission.role(), requestBytes));
  }

  /// The length of the longest request that is read from a caller.
  public long maxRequestBytes(CallerRole caller, String method) {
    return permits(caller, method)
        ? admissions.getOrDefault(method, Admission.SERVERS).requestBytes()
        : SHORT_REQUEST_BYTES;
  }

  /// The decorator of these methods, for those of another protocol on the same port.
  public Decorator decorator() {
    return decorator;
  }

  public CallAudit audit() {
    return audit;
  }

  /// Whether a caller may call a method, which need not exist.
  public boolean permits(CallerRole caller, String method) {
    return caller == CallerRole.SERVER
        || caller.compareTo(admissions.getOrDefault(method, Admission.SERVERS).role()) >= 0;
  }

  /// Passes new connections that do not begin like ours to another protocol.
  public void sharePortWith(Protocol other) {
    otherProtocol.set(other);
  }

  public Optional<Protocol> otherProtocol() {
    return Optional.ofNullable(otherProtocol.get());
  }

  /// Notifies the decorator of an accepted connection.
  public void connectionAccepted() {
    decorator.connectionAccepted();
  }

  /// The gate for methods that are added here.
  public RequestGate gate() {
    return gate;
  }

  public RpcMethods on(String method, RpcHandler handler) {
    RpcHandler counted = gated ? request -> counted(handler, request) : handler;
    admissions.put(method, admission);
    handlers.put(method, decorator.decorate(method, counted));
    return this;
  }

  /// Adds a method whose request or response can be long.
  public RpcMethods onStream(String method, RpcStreamHandler handler) {
    RpcStreamHandler counted =
        (request, answer) -> {
          gate.enter();
          try {
            handler.answer(request, answer);
          } finally {
            gate.leave();
          }
        };
    admissions.put(method, admission);
    streams.put(method, gated ? counted : handler);
    return this;
  }

  private CompletableFuture<Bytes> counted(RpcHandler handler, Bytes request) {
    gate.enter();
    CompletableFuture<Bytes> answer;
    try {
      answer = handler.answer(request);
    } catch (RuntimeException e) {
      gate.leave();
      throw e;
    }
    var _ = answer.whenComplete((_, _) -> gate.leave());
    return answer;
  }

  /// The error for a method that does not exist, or not yet: a server adds its methods while it
  /// starts. Nothing was executed, so the caller may try another server.
  ///
  /// @param detail is appended to the message, which reaches operators and so names no method
  public static RpcException missing(String detail) {
    return new RpcException(RpcException.Detail.MISSING_METHOD, detail);
  }

  /// Whether a call has failed with the error of [#missing].
  public static boolean isMissing(RpcException failure) {
    return failure.has(RpcException.Detail.MISSING_METHOD);
  }

  /// The names of all methods, sorted.
  public List<String> names() {
    return Stream.concat(handlers.keySet().stream(), streams.keySet().stream()).sorted().toList();
  }

  public Optional<RpcHandler> handler(String method) {
    return Optional.ofNullable(handlers.get(method));
  }

  public Optional<RpcStreamHandler> stream(String method) {
    return Optional.ofNullable(streams.get(method));
  }
}
