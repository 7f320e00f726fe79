package org.consulkv.simulator.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.http.forward.ApiCalls;
import org.consulkv.http.forward.ForwardedRequest;
import org.consulkv.http.forward.ForwardedResponse;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.simulator.driver.Calls.Call;
import org.consulkv.simulator.machine.World;
import org.jspecify.annotations.Nullable;

/// Adds the calls between agents to the trace, and recognizes the rare situations of retryable
/// writes in forwarded requests.
///
/// Threading: confined to the simulation's thread.
final class CallTracer implements Consumer<Call> {
  private static final List<String> FORWARDING =
      List.of(ApiCalls.API.name(), ApiCalls.API_ATTEMPT.name());

  private final SimulatedCluster cluster;
  private final World world;
  private long calls;

  private enum Situation {
    /// A server has executed an attempt, and the agent that made it got no reply.
    LOST_REPLY_TO_COMMITTED_WRITE,

    /// A server has refused an attempt, because its term had ended.
    ATTEMPT_REFUSED,
    INQUIRY_FOUND_WRITE,
    INQUIRY_PROVED_LOSS,

    /// A server could not determine the outcome of an attempt.
    INQUIRY_INCONCLUSIVE,

    /// An inquiry was about an attempt from before a restore.
    INQUIRY_AFTER_RESTORE
  }

  CallTracer(SimulatedCluster cluster) {
    this.cluster = cluster;
    world = cluster.world();
    world.situations().expect(Situation.values());
  }

  @Override
  public void accept(Call call) {
    String caller = call.caller().name();
    String server =
        cluster.servers().stream()
            .filter(it -> it.host().address().equals(call.to().getAddress()))
            .map(Node::name)
            .findFirst()
            .orElseThrow();
    String name = "call " + ++calls;
    Optional<ForwardedRequest> forwarded =
        FORWARDING.contains(call.method())
            ? Optional.of(ApiCalls.API.decodeRequest(call.request()))
            : Optional.empty();
    world
        .trace()
        .add(
            caller,
            name
                + " to "
                + server
                + ": "
                + forwarded.map(CallTracer::describe).orElse(call.method())
                + " "
                + digest(call.request()));
    AsyncErrors.whenDone(
        call.served(),
        (answer, failure) ->
            world.trace().add(server, name + " served: " + describe(call, answer, failure)));
    AsyncErrors.whenDone(
        call.result(),
        (answer, failure) ->
            world.trace().add(caller, name + " ended: " + describe(call, answer, failure)));
    forwarded
        .flatMap(ForwardedRequest::attempt)
        .ifPresent(attempt -> {
          if (attempt.isInquiry()) {
            observeInquiry(call, attempt);
          } else {
            observeAttempt(call);
          }
        });
  }

  private void observeAttempt(Call call) {
    AsyncErrors.whenDone(
        call.served(),
        (answer, failure) -> {
          if (failure != null) {
            return;
          }
          ForwardedResponse response = ApiCalls.API.decodeResponse(answer);
          if (response.isRefused()) {
            world.reached(Situation.ATTEMPT_REFUSED);
          } else if (response.status() == 200) {
            AsyncErrors.whenDone(
                call.result(),
                (_, loss) -> {
                  if (loss != null) {
                    world.reached(Situation.LOST_REPLY_TO_COMMITTED_WRITE);
                  }
                });
          }
        });
  }

  private void observeInquiry(Call call, WriteAttempt inquiry) {
    AsyncErrors.whenDone(
        call.served(),
        (answer, failure) -> {
          if (inquiry.after().index() < cluster.restoreIndex()) {
            world.reached(Situation.INQUIRY_AFTER_RESTORE);
          }
          if (failure != null) {
            world.reached(Situation.INQUIRY_INCONCLUSIVE);
          } else {
            world.reached(
                ApiCalls.API.decodeResponse(answer).isRefused()
                    ? Situation.INQUIRY_PROVED_LOSS
                    : Situation.INQUIRY_FOUND_WRITE);
          }
        });
  }

  private static String describe(ForwardedRequest request) {
    return request
            .attempt()
            .map(it ->
                (it.isInquiry() ? "inquiry " : "attempt ")
                    + it.number()
                    + " of term "
                    + it.after().term()
                    + " ")
            .orElse("")
        + request.method()
        + " "
        + request.target();
  }

  private String describe(Call call, @Nullable Bytes answer, @Nullable Throwable failure) {
    if (answer == null) {
      return failure instanceof RpcException error
          ? error.reason() + " " + error.getMessage()
          : "cancelled";
    }
    if (!FORWARDING.contains(call.method())) {
      return digest(
          call.method().equals(ApiCalls.API_STREAM.name()) ? withoutDirectory(answer) : answer);
    }
    ForwardedResponse response = ApiCalls.API.decodeResponse(answer);
    return (response.isRefused() ? "refused" : response.status()) + " " + digest(answer);
  }

  /// The response to a restore names a file, whose directory differs between runs.
  private Bytes withoutDirectory(Bytes message) {
    String text = new String(message.shared(), ISO_8859_1);
    return Bytes.owning(text.replace(cluster.directory().toString(), "").getBytes(ISO_8859_1));
  }

  /// Lets the comparison of two traces notice any difference in a message.
  private static String digest(Bytes message) {
    return "#" + HexFormat.of().toHexDigits(Arrays.hashCode(message.shared()));
  }
}
