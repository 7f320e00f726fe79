package org.consulkv.simulator.http;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.simulator.machine.Host;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.Socket;
import org.consulkv.simulator.machine.Trace;
import org.jspecify.annotations.Nullable;

/// A request on a connection of its own, as its caller sees it. Closing the call closes the
/// connection, which cancels a blocking query, and ends a stream or presence.
///
/// Threading: confined to the simulation's thread. The methods that wait block a coroutine.
public final class HttpCall implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  private final SimulatedProcess process;
  private final CompletableFuture<Reply> reply = new CompletableFuture<>();
  private final Queue<String> parts = new ArrayDeque<>();
  private CompletableFuture<Boolean> progress = new CompletableFuture<>();
  private @Nullable Socket socket;
  private boolean isClosed;

  /// Sends a request, and returns at once.
  ///
  /// @param token used unless the request has one; empty for none
  public HttpCall(SimulatedProcess process, Host agent, Request request, String token) {
    this.process = process;
    Request sent =
        token.isEmpty() || request.headers().containsKey(Request.TOKEN)
            ? request
            : request.withToken(token);
    Trace trace = process.world().trace();
    trace.add(process.name(), "-> " + agent.name() + " " + request);
    AsyncErrors.whenDone(
        reply, (result, _) -> trace.add(process.name(), "<- " + agent.name() + " " + result));
    AsyncErrors.whenDone(
        process
            .world()
            .network()
            .connect(
                process, new InetSocketAddress(agent.address(), HttpPort.NUMBER), CONNECT_TIMEOUT),
        (connected, failure) -> {
          if (failure != null) {
            end(String.valueOf(failure.getMessage()));
          } else if (isClosed) {
            connected.close();
          } else {
            send(connected, sent);
          }
        });
  }

  private void send(Socket connected, Request request) {
    socket = connected;
    connected.onClose(() -> end("the agent has closed the connection"));
    connected.send(
        () -> connected.service(HttpPort.class).receive(request, connected.peer(), this));
  }

  void received(Reply response) {
    reply.complete(response);
  }

  void receivedPart(String part) {
    process.world().trace().add(process.name(), "<- part " + Reply.excerpt(Bytes.utf8(part)));
    parts.add(part);
    progress.complete(true);
  }

  /// Waits for the response, or for the head of a stream. Closes the call after the timeout.
  public Reply await(Duration timeout) {
    Timers.Scheduled timer = process.after(timeout, () -> end("timed out"));
    Reply result = reply.join();
    timer.cancel();
    return result;
  }

  /// Waits for the next part of a stream, as the agent has written it.
  ///
  /// @return empty after the timeout, or if the stream has [ended][#hasEnded]
  public Optional<String> read(Duration timeout) {
    if (parts.isEmpty() && !isClosed) {
      progress = new CompletableFuture<>();
      process.completeOnTimeout(progress, false, timeout).join();
    }
    return Optional.ofNullable(parts.poll());
  }

  /// Whether the connection is closed, and all parts were read.
  public boolean hasEnded() {
    return isClosed && parts.isEmpty();
  }

  @Override
  public void close() {
    end("the caller has closed the connection");
  }

  private void end(String reason) {
    isClosed = true;
    if (socket != null) {
      socket.close();
    }
    reply.complete(Reply.none(socket == null ? Reply.NOT_SENT : Reply.LOST, reason));
    progress.complete(false);
  }
}
