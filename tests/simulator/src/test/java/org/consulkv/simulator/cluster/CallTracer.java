package org.consulkv.simulator.cluster;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Consumer;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.simulator.driver.Calls.Call;
import org.consulkv.simulator.machine.Trace;
import org.jspecify.annotations.Nullable;

/// Adds the calls between agents to the trace.
///
/// Threading: confined to the simulation's thread.
final class CallTracer implements Consumer<Call> {
  private final SimulatedCluster cluster;
  private long calls;

  CallTracer(SimulatedCluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void accept(Call call) {
    Trace trace = cluster.world().trace();
    String caller = call.caller().name();
    String server =
        cluster.servers().stream()
            .filter(it -> it.host().address().equals(call.to().getAddress()))
            .map(Node::name)
            .findFirst()
            .orElseThrow();
    String name = "call " + ++calls;
    trace.add(caller, name + " to " + server + ": " + call.method() + " " + digest(call.request()));
    AsyncErrors.whenDone(
        call.served(),
        (answer, failure) -> trace.add(server, name + " served: " + describe(answer, failure)));
    AsyncErrors.whenDone(
        call.result(),
        (answer, failure) -> trace.add(caller, name + " ended: " + describe(answer, failure)));
  }

  private static String describe(@Nullable Bytes answer, @Nullable Throwable failure) {
    if (answer != null) {
      return digest(answer);
    }
    return failure instanceof RpcException error
        ? error.reason() + " " + error.getMessage()
        : "cancelled";
  }

  /// Lets the comparison of two traces notice any difference in a message.
  private static String digest(Bytes message) {
    return "#" + HexFormat.of().toHexDigits(Arrays.hashCode(message.shared()));
  }
}
