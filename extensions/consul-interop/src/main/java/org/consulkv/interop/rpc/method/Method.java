package org.consulkv.interop.rpc.method;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.Shape;
import org.consulkv.interop.rpc.wire.Shapes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.server.engine.operation.Placement;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// One method of Consul's protocol: its translation to operations, and the facts that the gateway
/// needs before a request is decoded.
///
/// Threading: changed only while the table of methods is built, and then read by any thread.
final class Method {
  private static final Set<String> OF_SYNC =
      Set.of(
          "Catalog.Register",
          "Catalog.NodeServices",
          "Catalog.NodeServiceList",
          "Health.NodeChecks");

  /// Room for long keys and filters. Longer requests need a token with permissions.
  static final int REQUEST_BYTES = 64 << 10;

  /// The length of an ordinary body, as in the HTTP API.
  static final int BODY_BYTES = 2 << 20;

  /// A request has all its fields, also the empty ones that its JSON would lack.
  private static final int WIRE_OVERHEAD = 2;

  final String name;
  final Shape request;
  final String replyShape;
  final UnknownFields unknown;
  final Translation translation;

  /// Whether the call is always audited, and is not repeated after a lost answer.
  final boolean writes;

  Placement placement;
  Function<Bytes, JsonNode> decoder;
  long bodyBytes = REQUEST_BYTES;
  long requestBytes = REQUEST_BYTES;
  CallerRole role = CallerRole.AGENT;
  Function<Call, String> secret = call -> call.head().path("Token").asString("");
  Predicate<Call> ignoresToken = _ -> false;
  Consumer<Call> onArrival = _ -> {};
  @Nullable Consumer<Call> onSuccess;
  private boolean isHeartbeat;

  /// Builds and runs the operations of a call whose caller is authenticated.
  interface Translation {
    /// @return the reply, as [WireEncoder] takes it. It is cancelled if the call is forwarded
    /// @throws ApiException if the request is invalid
    CompletableFuture<? extends JsonNode> answer(Call call);
  }

  Method(String name, boolean writes, Translation translation) {
    this.name = name;
    this.writes = writes;
    this.translation = translation;
    request = Shapes.of(name + ".request");
    replyShape = name + ".reply";
    Shape _ = Shapes.of(replyShape); // fails at the start, and not at the first call
    unknown = new UnknownFields(name, request);
    decoder = encoded -> WireDecoder.decode(request, encoded);
    placement = writes ? Placement.LEADER : Placement.HEALTHY_SERVER;
  }

  /// Accepts a body of up to this length as JSON.
  Method accepting(long bytes) {
    bodyBytes = bytes;
    requestBytes = REQUEST_BYTES + WIRE_OVERHEAD * bytes;
    return this;
  }

  Method withBodies() {
    return accepting(BODY_BYTES);
  }

  /// Serves every caller, whatever token it sends.
  Method open() {
    return openIf(_ -> true);
  }

  /// @param condition sees only [Call#head]
  Method openIf(Predicate<Call> condition) {
    ignoresToken = condition;
    return this;
  }

  /// For a method that has its token in another field than `Token` of [Call#head].
  Method authenticatedBy(Function<Call, String> token) {
    secret = token;
    return this;
  }

  /// Serves callers without a certificate.
  Method openToAnonymous(long maxBytes) {
    role = CallerRole.ANONYMOUS;
    requestBytes = maxBytes;
    return this;
  }

  /// For a write that does not need the leader.
  Method onAnyServer() {
    placement = Placement.HEALTHY_SERVER;
    return this;
  }

  /// For a request that is more than one value.
  Method decodedBy(Function<Bytes, JsonNode> other) {
    decoder = other;
    return this;
  }

  /// @param check runs on the agent's own server before the gateway, and sees only [Call#head]
  Method onArrival(Consumer<Call> check) {
    onArrival = check;
    return this;
  }

  /// @param action runs on the agent's own server before the reply, also if another has answered
  Method onSuccess(Consumer<Call> action) {
    onSuccess = action;
    return this;
  }

  /// Marks a method that keeps a session alive.
  Method asHeartbeat() {
    isHeartbeat = true;
    return this;
  }

  /// Whether calls have priority, whatever their operation is. That includes the whole sync of an
  /// agent, which reports no failed check until it has read its node.
  boolean hasPriority() {
    return isEssential() || OF_SYNC.contains(name);
  }

  /// Whether calls must not wait for others to be decoded.
  boolean isEssential() {
    return isHeartbeat || isForOperators();
  }

  /// Whether operators need the method to inspect and repair an overloaded cluster.
  boolean isForOperators() {
    return name.startsWith("Status.")
        || name.startsWith("Operator.")
        || name.equals("Internal.KeyringOperation");
  }
}
