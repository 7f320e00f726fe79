package org.consulkv.consulrpc.method;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.api.ApiClient;
import org.consulkv.consulrpc.api.ApiResponse;
import org.consulkv.consulrpc.api.HttpEquivalent;
import org.consulkv.consulrpc.wire.JsonBody;
import org.consulkv.consulrpc.wire.Shape;
import org.consulkv.consulrpc.wire.Shapes;
import org.consulkv.consulrpc.wire.WireDecoder;
import org.consulkv.consulrpc.wire.WireEncoder;
import org.consulkv.http.listener.HttpLimits;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.node.router.CallWorkers;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;

/// Adds translations as methods. It decodes requests and encodes replies by their shapes, and does
/// so on [CallWorkers] if they are long.
///
/// Threading: thread-safe.

final class Methods {
  /// Room for long keys and filters.
  private static final int REQUEST_BYTES = 64 << 10;

  /// A request has all its fields, also the empty ones that its JSON lacks.
  private static final int WIRE_OVERHEAD = 2;

  private final RpcMethods methods;
  private final ApiClient api;
  private final String datacenter;
  private final SharedBodies bodies;
  private final String refusal;

  /// Translates one method.
  interface Translation {
    /// @return the JSON of the reply, as [WireEncoder] takes it
    /// @throws RpcException if the request is invalid
    CompletableFuture<? extends JsonNode> answer(Call call);
  }

  Methods(RpcMethods methods, ApiClient api, String datacenter) {
    this(methods.accepting(REQUEST_BYTES), api, datacenter, new SharedBodies(), "");
  }

  private Methods(
      RpcMethods methods, ApiClient api, String datacenter, SharedBodies bodies, String refusal) {
    this.methods = methods;
    this.api = api;
    this.datacenter = datacenter;
    this.bodies = bodies;
    this.refusal = refusal;
  }

  ApiClient api() {
    return api;
  }

  String datacenter() {
    return datacenter;
  }

  /// Returns a view for methods whose request becomes a body of up to this length.
  Methods accepting(long bodyBytes) {
    return new Methods(
        methods.accepting(REQUEST_BYTES + WIRE_OVERHEAD * bodyBytes),
        api,
        datacenter,
        bodies,
        refusal);
  }

  /// Returns a view for methods whose request becomes an ordinary body.
  Methods withBodies() {
    return accepting(HttpLimits.BODY_BYTES);
  }

  /// Returns a view for methods that callers without a certificate may call.
  Methods openToAnonymous(long requestBytes) {
    RpcMethods open = methods.openTo(CallerRole.ANONYMOUS).accepting(requestBytes);
    return new Methods(open, api, datacenter, bodies, refusal);
  }

  /// Returns a view for methods that fail with this text instead of running.
  Methods refusing(String text) {
    return new Methods(methods, api, datacenter, bodies, text);
  }

  /// Adds a read whose reply has the body of the answer in one field.
  void read(String name, String field, Function<Call, HttpEquivalent> request) {
    on(name, call -> call.read(request.apply(call)).thenApply(answer -> answer.as(field)));
  }

  /// Adds a method whose reply is the body of the answer.
  void plain(String name, Function<Call, CompletableFuture<Answer>> request) {
    on(name, call -> request.apply(call).thenApply(Answer::value));
  }

  /// Adds a method whose reply is empty.
  void silent(String name, Function<Call, CompletableFuture<Answer>> request) {
    on(name, call -> request.apply(call).thenApply(_ -> NullNode.getInstance()));
  }

  void on(String name, Translation translation) {
    Shape shape = Shapes.of(name + ".request");
    on(name, encoded -> WireDecoder.decode(shape, encoded), translation);
  }

  /// @param decoder for a request that is more than one value
  void on(String name, Function<Bytes, JsonNode> decoder, Translation translation) {
    if (!refusal.isEmpty()) {
      refuse(name, refusal);
      return;
    }
    Shape reply = Shapes.of(name + ".reply");
    var unknown = new UnknownFields(name, Shapes.of(name + ".request"));
    methods.on(
        name,
        encoded -> {
          RpcPeer peer = RpcPeer.current();
          CallAllowance allowance = CallAllowance.current();
          var running = new RunningCall();
          var _ =
              CompletableFuture.completedFuture(allowance)
                  .thenComposeAsync(
                      allowed ->
                          ScopedValue.where(CallAllowance.CURRENT, allowed)
                              .call(() -> {
                                JsonNode request = unknown.check(decoder.apply(encoded));
                                return translation
                                    .answer(new Call(this, encoded, request, peer, running))
                                    .thenApply(json -> WireEncoder.encode(reply, json));
                              }),
                      executorFor(encoded.length()))
                  .whenComplete((bytes, failure) -> {
                    if (failure == null) {
                      running.complete(bytes);
                    } else {
                      running.completeExceptionally(AsyncErrors.cause(failure));
                    }
                  });
          return running;
        });
  }

  /// Adds a method that only fails.
  void refuse(String name, String text) {
    methods.on(name, _ -> CompletableFuture.failedFuture(Call.refused(text)));
  }

  private static Executor executorFor(int bytes) {
    return bytes <= MemoryBudget.SMALL_BYTES ? Runnable::run : CallWorkers.of(RpcPeer.current());
  }

  /// Returns a future that completes on a thread which may convert the body. A long body counts as
  /// output until the dependent steps have run, so that the API refuses more while too many wait.
  CompletableFuture<Answer> answer(ApiResponse response) {
    JsonBody body = bodies.of(response.body());
    var answer =
        new Answer(
            new ApiResponse(response.status(), response.index(), response.lines(), Bytes.EMPTY),
            body);
    if (body.length() <= MemoryBudget.SMALL_BYTES) {
      return CompletableFuture.completedFuture(answer);
    }
    OutputBudget.Charge charge =
        OutputBudget.PROCESS.charge(0, new OutputBudget.Shared(body, body.length()));
    CompletableFuture<Answer> converted = new CompletableFuture<>();
    CallWorkers.execute(() -> {
      try {
        converted.complete(answer);
      } finally {
        charge.end();
      }
    });
    return converted;
  }
}
