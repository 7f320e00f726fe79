package org.consulkv.simulator.driver;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.Abandonable;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.simulator.driver.Calls.Call;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.Socket;
import org.jspecify.annotations.Nullable;

/// The server's end of a connection of [SimulatedRpcClient]: passes calls to the [RpcMethods] of
/// its port, and cancels them when the connection closes.
///
/// Threading: confined to the simulation's thread.
final class CallHandler {
  private static final int CLIENT_PORT = 40_000;

  private final Socket socket;
  private final RpcPeer peer;
  private final CallerRole role;
  private final Calls calls;
  private final Map<Call, CompletableFuture<Bytes>> running = new LinkedHashMap<>();

  /// Receives either an answer or a failure, in the caller's process.
  interface Receiver {
    void replied(@Nullable Bytes answer, @Nullable RpcException failure);
  }

  /// @param fromServer whether the caller is a server, as its certificate would prove
  CallHandler(Socket socket, boolean fromServer, Calls calls) {
    this.socket = socket;
    this.calls = calls;
    String address =
        AddressFormat.hostPort(
            new InetSocketAddress(socket.peer().process().host().address(), CLIENT_PORT));
    peer = new RpcPeer(address, "", "", fromServer, "");
    role = fromServer ? CallerRole.SERVER : CallerRole.AGENT;
    socket.onClose(this::cancelAll);
  }

  void handle(Call call, Receiver caller) {
    CompletableFuture<Bytes> answer = AsyncErrors.attempt(() -> peer.calls(() -> dispatch(call)));
    running.put(call, answer);
    AsyncErrors.whenDone(
        answer,
        (bytes, failure) -> {
          running.remove(call);
          if (failure == null) {
            call.served().complete(bytes);
            reply(() -> caller.replied(bytes, null));
          } else if (AsyncErrors.cause(failure) instanceof RpcException refusal) {
            call.served().completeExceptionally(refusal);
            // Only these two parts cross the network.
            reply(() ->
                caller.replied(
                    null,
                    RpcException.received(refusal.reason(), String.valueOf(refusal.getMessage()))));
          } else if (!answer.isCancelled()) {
            AsyncErrors.report(AsyncErrors.cause(failure));
          }
        });
  }

  private CompletableFuture<Bytes> dispatch(Call call) {
    RpcMethods methods = socket.service(RpcMethods.class);
    if (!methods.permits(role, call.method())) {
      throw RpcMethods.missing(", or it requires the certificate of a server");
    }
    return methods.stream(call.method())
        .map(handler -> stream(handler, call.request()))
        .or(() -> methods.handler(call.method()).map(it -> it.answer(call.request())))
        .orElseThrow(() -> RpcMethods.missing(""));
  }

  private CompletableFuture<Bytes> stream(RpcMethods.RpcStreamHandler handler, Bytes request) {
    return CompletableFuture.supplyAsync(
        () ->
            peer.calls(() -> {
              var response = new ByteArrayOutputStream();
              try {
                handler.answer(new ByteArrayInputStream(request.shared()), response);
              } catch (IOException e) {
                throw new RpcException(
                    RpcException.Reason.LOST, "the stream has failed: " + e.getMessage(), e);
              }
              return Bytes.owning(response.toByteArray());
            }),
        socket.process()::spawn);
  }

  private void reply(Runnable delivery) {
    SimulatedProcess process = socket.process();
    Calls.ReplyFaults faults = calls.replyFaults();
    if (!faults.equals(Calls.ReplyFaults.NONE)) {
      process.world().network().disturb(faults.maxDelay());
    }
    if (process.random().chance(faults.lossRate())) {
      socket.reset();
      process.execute(this::cancelAll);
    } else if (process.random().chance(faults.delayRate())) {
      process.after(
          process.random().between(Duration.ofMillis(1), faults.maxDelay()),
          () -> socket.send(delivery));
    } else {
      socket.send(delivery);
    }
  }

  void abandon(Call call) {
    Abandonable.abandon(running.get(call));
  }

  void cancel(Call call) {
    CompletableFuture<Bytes> answer = running.remove(call);
    if (answer != null) {
      answer.cancel(false);
    }
  }

  private void cancelAll() {
    List.copyOf(running.keySet()).forEach(this::cancel);
  }
}
