package org.consulkv.http.forward;

import static org.consulkv.ports.rpc.RpcException.Reason.REFUSED;

import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.security.audit.AccessLog;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RequestTrace.Phase;
import org.consulkv.ports.rpc.RequestGate;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.LengthPrefixed;
import org.consulkv.routing.router.Positions;
import org.consulkv.rpc.RpcServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Answers requests that other agents forward, with the routes of this agent.
///
/// Requests run on the event loops of HTTP, where the gateway admits them like any other. Two kinds
/// stay on the event loop of their connection, which saves two changes of thread:
///
/// - Those of a follower to its leader. If they arrive together, they also share a log entry and a
///   write to the socket.
/// - One short write at a time. That covers a quiet cluster, and keeps any backlog away from the
///   loops that also serve Raft.
///
/// Threading: thread-safe.
public final class ForwardedRequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(ForwardedRequestHandler.class);

  /// Room for the fields that a forwarding agent adds to the head of a request.
  private static final int ORIGIN_BYTES = 8 << 10;

  private static final int SHORT_WRITE_BYTES = 16 << 10;

  private final MemoryBudget input;
  private final long maxHeadBytes;
  private final Dispatcher api;
  private final AccessLog accessLog;
  private final Supplier<EventLoop> loops;
  private final Map<EventLoop, Executor> executors = new ConcurrentHashMap<>();
  private final Positions positions;

  /// Taken by the short write that stays on its connection, until it is answered.
  private final Semaphore bypass = new Semaphore(1);

  /// By the address of their connection. Further writes follow them to the same loop, so that an
  /// acquisition does not overtake a release.
  private final Map<String, QueuedWrites> queuedWrites = new ConcurrentHashMap<>();

  private record QueuedWrites(EventLoop loop, int count) {
    QueuedWrites plusOne() {
      return new QueuedWrites(loop, count + 1);
    }

    @Nullable QueuedWrites minusOne() {
      return count == 1 ? null : new QueuedWrites(loop, count - 1);
    }
  }

  /// Finds the handler of a forwarded request.
  public interface Dispatcher {
    /// @return empty if this API has no such route or method, or none for other agents
    Optional<RequestHandler> open(
        String method, String target, HttpHeaders headers, RequestOrigin origin);
  }

  /// @param loops supplies the event loop of each request that does not stay on its connection
  public ForwardedRequestHandler(
      Dispatcher api,
      int maxHeaderBytes,
      Supplier<EventLoop> loops,
      Positions positions,
      ProcessResources resources,
      AccessLog accessLog) {
    this.accessLog = accessLog;
    this.api = api;
    input = resources.input();
    maxHeadBytes = (long) maxHeaderBytes + ORIGIN_BYTES;
    this.loops = loops;
    this.positions = positions;
  }

  /// @param maxBodyBytes the longest body that a route accepts
  public void addTo(RpcMethods services, long maxBodyBytes) {
    RequestGate gate = services.gate();
    for (String method : List.of(ApiCalls.API.name(), ApiCalls.API_ATTEMPT.name())) {
      services.accepting(maxBodyBytes + maxHeadBytes).on(method, request -> answer(request, gate));
    }
    services.onStream(ApiCalls.API_STREAM.name(), this::answer);
  }

  private CompletableFuture<Bytes> answer(Bytes encoded, RequestGate gate) {
    if (gate.isDiverting()) {
      throw new RpcException(RpcException.Reason.UNREACHABLE, "this server is not healthy");
    }
    ForwardedRequest request = ApiCalls.API.decodeRequest(encoded);
    if (encoded.length() - request.body().length() > maxHeadBytes) {
      throw new RpcException(
          REFUSED,
          "the request headers are larger than this server's http_config.max_header_bytes");
    }
    RequestHandler call = open(request);
    EventLoop ofConnection = RpcServer.loopOfCall().orElse(null);
    if (ofConnection != null && request.origin().onlyLeader() && RpcPeer.current().server()) {
      return start(call, receive(request, ofConnection, gate));
    }
    if (request.method().equals("GET")) {
      return enqueue(call, receive(request, loops.get(), gate), () -> {});
    }
    String agent = RpcPeer.current().address();
    boolean mayStay = encoded.length() < SHORT_WRITE_BYTES && !queuedWrites.containsKey(agent);
    if (ofConnection != null && mayStay && bypass.tryAcquire()) {
      ForwardedExchange exchange = receive(request, ofConnection, gate);
      AsyncErrors.whenDone(exchange.answer(), (_, _) -> bypass.release());
      return start(call, exchange);
    }
    QueuedWrites queued =
        queuedWrites.merge(agent, new QueuedWrites(loops.get(), 1), (known, _) -> known.plusOne());
    return enqueue(
        call,
        receive(request, queued.loop(), gate),
        () -> queuedWrites.computeIfPresent(agent, (_, known) -> known.minusOne()));
  }

  private CompletableFuture<Bytes> enqueue(
      RequestHandler call, ForwardedExchange exchange, Runnable onStarted) {
    executors
        .computeIfAbsent(exchange.loop(), YieldingExecutor::new)
        .execute(() -> {
          handle(call, exchange);
          onStarted.run();
        });
    return exchange.answer();
  }

  private ForwardedExchange receive(ForwardedRequest request, EventLoop loop, RequestGate gate) {
    var exchange = new ForwardedExchange(request, loop, positions, gate, input);
    AsyncErrors.whenDone(exchange.answer(), (_, _) -> exchange.logTo(accessLog));
    return exchange;
  }

  /// Uses a task, so that requests that were read with this one find the [#bypass] taken, even if
  /// it is answered at once.
  private static CompletableFuture<Bytes> start(RequestHandler call, ForwardedExchange exchange) {
    exchange.loop().execute(() -> handle(call, exchange));
    return exchange.answer();
  }

  private void answer(InputStream from, OutputStream to) throws IOException {
    CallerId agent = CallerId.ofAddress(RpcPeer.current().ip());
    MemoryBudget.Transfer memory = input.begin(agent, Thread.currentThread()::interrupt);
    MemoryBudget.Transfer headMemory = input.begin(agent, Thread.currentThread()::interrupt);
    try {
      ForwardedRequest request = head(from, headMemory);
      RequestHandler call = open(request);
      Bytes body = call.streamsBody() ? Bytes.EMPTY : body(from, request, call, memory);
      var exchange =
          new ForwardedStreamExchange(
              request.withBody(body), loops.get(), positions, from, to, memory);
      exchange.loop().execute(() -> handle(call, exchange));
      try {
        exchange.await();
      } finally {
        exchange.logTo(accessLog);
      }
    } finally {
      memory.end();
      headMemory.end();
    }
  }

  /// Reads the body that follows the head, unless it exceeds the limit of its route.
  private static Bytes body(
      InputStream from, ForwardedRequest request, RequestHandler call, MemoryBudget.Transfer memory)
      throws IOException {
    long length = request.bodyLength();
    if (length <= 0 || length > call.bodyLimit()) {
      return Bytes.EMPTY;
    }
    if (!memory.progress(length, length)) {
      throw new RpcException(REFUSED, "unfinished requests use too much memory");
    }
    byte[] body = from.readNBytes((int) length);
    memory.complete();
    return Bytes.owning(body);
  }

  private static ForwardedRequest head(InputStream from, MemoryBudget.Transfer memory) {
    try {
      return ApiCalls.API_STREAM.decodeRequest(
          LengthPrefixed.read(from, length -> memory.reserve(2L * length)));
    } catch (IOException e) {
      throw new RpcException(
          REFUSED, "malformed request: its headers are too large or truncated", e);
    }
  }

  private RequestHandler open(ForwardedRequest request) {
    var _ = ReceivedExchange.address(request.origin()); // refuses a malformed one
    return api.open(
            request.method(),
            request.target(),
            ForwardedHeaders.read(request.headers()),
            request.origin())
        .orElseThrow(() ->
            new RpcException(
                REFUSED,
                "this agent's release does not answer "
                    + request.method()
                    + " "
                    + request.target().split("\\?", 2)[0] // the query may contain a token
                    + " for other agents"));
  }

  private static void handle(RequestHandler call, Exchange exchange) {
    try {
      exchange.trace().enter(Phase.EXECUTION);
      call.handle(exchange);
    } catch (RuntimeException e) {
      LOG.error("forwarded HTTP request failed with an unexpected error", e);
      exchange.send(Response.text(500, "internal error, see the log of the agent"));
    }
  }
}
