package org.consulkv.consulrpc.api;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.wire.WireEncoder;
import org.consulkv.http.forward.ApiCalls;
import org.consulkv.http.forward.ForwardedRequest;
import org.consulkv.http.forward.ForwardedResponse;
import org.consulkv.http.forward.LengthPrefixed;
import org.consulkv.http.route.RequestOrigin;
import org.consulkv.http.route.ResponseSettings;
import org.consulkv.ports.rpc.CallAllowance;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.ports.rpc.RunningCall;

/// Passes requests to the handler that answers those which our client agents forward. So they are
/// audited, limited, authorized and routed in the same way, and cannot reach this agent's own
/// endpoints.
///
/// Threading: thread-safe.
public final class ApiClient {
  /// Consul's agents translate addresses and limit staleness themselves.
  private static final ResponseSettings PLAIN = new ResponseSettings(false, "", Duration.ZERO);

  private final RpcMethods.RpcHandler api;
  private final RpcMethods.RpcStreamHandler streams;
  private final String datacenter;

  /// @param agent the methods that this server offers to our own agents
  public ApiClient(RpcMethods agent, String datacenter) {
    api = agent.handler(ApiCalls.API.name()).orElseThrow();
    streams = agent.stream(ApiCalls.API_STREAM.name()).orElseThrow();
    this.datacenter = datacenter;
  }

  /// Sends a request. The future may complete on an event loop or a thread of the log. It fails
  /// with an [RpcException] if there is no response; one with an error status is no failure.
  ///
  /// @param peer the agent, for the audit log
  /// @param call begins to wait when the request does, and cancels it
  public CompletableFuture<ApiResponse> send(
      HttpEquivalent request, RpcPeer peer, RunningCall call) {
    Bytes forwarded = ApiCalls.API.encodeRequest(forwarded(request, peer));
    CompletableFuture<Bytes> answer;
    try {
      CallAllowance.current().reserve(request.memoryBytes());
      answer = peer.calls(() -> api.answer(forwarded));
    } catch (RpcException refused) {
      return CompletableFuture.failedFuture(refused);
    }
    if (answer instanceof RunningCall running) {
      running.whenIdle(() -> {
        if (!running.isDone()) {
          var _ = call.whenComplete((_, _) -> running.cancel(false));
          call.beginWait();
        }
      });
    }
    return answer.thenApply(ApiClient::response);
  }

  /// See [ApiStreams#exchange].
  public void stream(HttpEquivalent request, InputStream body, ApiStreams.Receiver receiver)
      throws IOException {
    Bytes head = ApiCalls.API_STREAM.encodeRequest(forwarded(request, RpcPeer.current()));
    var whole =
        new SequenceInputStream(new ByteArrayInputStream(LengthPrefixed.of(head).shared()), body);
    var response = new StreamedResponse(encoded -> receiver.begin(response(encoded)));
    streams.answer(whole, response);
  }

  private ForwardedRequest forwarded(HttpEquivalent request, RpcPeer peer) {
    return new ForwardedRequest(
        request.method(),
        request.target(),
        request.headers(),
        request.body(),
        request.body().length(),
        new RequestOrigin(request.node(), peer.ip(), PLAIN, false, 1, datacenter),
        false);
  }

  private static ApiResponse response(Bytes encoded) {
    ForwardedResponse response = ApiCalls.API.decodeResponse(encoded);
    if (response.isLong()) {
      throw new RpcException(Reason.REFUSED, WireEncoder.TOO_LONG);
    }
    return new ApiResponse(
        response.status(),
        response.index(),
        new String(response.lines().shared(), ISO_8859_1),
        response.body());
  }
}
