package org.consulkv.simulator.driver;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.consulkv.base.binary.Bytes;
import org.consulkv.net.AddressFormat;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Timers;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcException.Reason;
import org.consulkv.rpc.RpcLimits;
import org.consulkv.simulator.driver.Calls.Call;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.Socket;
import org.jspecify.annotations.Nullable;

/// The connections of one agent to the server ports of others. They fail as `RpcConnection` does: a
/// call that was never sent is `UNREACHABLE`, any other is `LOST`, and a connection that misses
/// three heartbeats is reset.
///
/// Threading: confined to the simulation's thread.
public final class SimulatedRpcClient implements RpcClient {
  private static final RpcLimits LIMITS = RpcLimits.DEFAULT;
  private static final int MAX_SILENT_INTERVALS = 3;

  /// A connection on which no call waits asks for a heartbeat only after so many intervals.
  private static final int IDLE_INTERVALS = 5;

  private final SimulatedProcess process;
  private final boolean isServer;
  private final Calls calls;
  private final Map<InetSocketAddress, Connection> connections = new LinkedHashMap<>();

  public SimulatedRpcClient(SimulatedProcess process, boolean isServer, Calls calls) {
    this.process = process;
    this.isServer = isServer;
    this.calls = calls;
  }

  @Override
  public CompletableFuture<Bytes> call(
      InetSocketAddress to, String method, Bytes request, Duration timeout) {
    Call call = calls.start(process, to, method, request);
    connections.computeIfAbsent(to, Connection::new).start(call, timeout);
    return call.result();
  }

  /// Sends the request and the response as one message each, on a connection of their own.
  @Override
  public InputStream exchange(InetSocketAddress to, String method, InputStream request)
      throws IOException {
    Call call = calls.start(process, to, method, Bytes.owning(request.readAllBytes()));
    var connection = new Connection(to);
    connection.start(call, HELD);
    try {
      return new ByteArrayInputStream(call.result().join().shared());
    } catch (CompletionException failed) {
      if (failed.getCause() instanceof RpcException refusal && refusal.reason() != Reason.LOST) {
        throw refusal;
      }
      throw new IOException(failed.getCause());
    } finally {
      connection.end("the stream has ended", null);
    }
  }

  @Override
  public void disconnect() {
    List.copyOf(connections.values()).forEach(it -> it.end("the connection is closed", null));
  }

  @Override
  public void close() {
    disconnect();
  }

  private final class Connection {
    private final InetSocketAddress to;

    /// The calls without a result, and their timeouts.
    private final Map<Call, Duration> open = new LinkedHashMap<>();

    private @Nullable Established established;
    private Timers.Scheduled heartbeat = () -> {};
    private int silentIntervals;
    private int idleIntervals;
    private boolean hasEnded;

    private record Established(Socket socket, CallHandler handler) {}

    Connection(InetSocketAddress to) {
      this.to = to;
      AsyncErrors.whenDone(
          process.world().network().connect(process, to, LIMITS.connectTimeout()),
          (socket, failure) -> {
            if (failure != null) {
              end(String.valueOf(failure.getMessage()), failure);
            } else if (hasEnded) {
              socket.close();
            } else {
              connected(socket);
            }
          });
    }

    private void connected(Socket socket) {
      established = new Established(socket, new CallHandler(socket.peer(), isServer, calls));
      socket.onClose(() -> end("the connection is closed", null));
      open.keySet().forEach(this::send);
      heartbeat = process.after(LIMITS.heartbeatInterval(), () -> heartbeatDue(socket));
    }

    void start(Call call, Duration timeout) {
      open.put(call, timeout);
      Timers.Scheduled timer = process.after(timeout, () -> fail(call, "timed out", null));
      AsyncErrors.whenDone(
          call.result(),
          (_, _) -> {
            timer.cancel();
            if (open.remove(call) != null
                && established instanceof Established(var socket, var handler)) {
              socket.send(() -> handler.cancel(call));
            }
          });
      send(call);
    }

    private void send(Call call) {
      if (established instanceof Established(var socket, var handler)) {
        socket.send(
            () -> handler.handle(call, (answer, failure) -> replied(call, answer, failure)));
        AsyncErrors.whenDone(
            call.result().abandoned, (_, _) -> socket.send(() -> handler.abandon(call)));
      }
    }

    private void replied(Call call, @Nullable Bytes answer, @Nullable RpcException failure) {
      heard();
      open.remove(call);
      if (answer != null) {
        call.result().complete(answer);
      } else {
        call.result().completeExceptionally(failure);
      }
    }

    private void heard() {
      silentIntervals = 0;
      idleIntervals = 0;
    }

    private void heartbeatDue(Socket socket) {
      boolean isIdle = open.values().stream().allMatch(HELD::equals);
      if (silentIntervals == 0 && isIdle && idleIntervals < IDLE_INTERVALS - 1) {
        idleIntervals++;
      } else if (++silentIntervals >= MAX_SILENT_INTERVALS) {
        end("no heartbeat received", null);
        return;
      } else {
        socket.send(() -> socket.peer().send(this::heard));
      }
      heartbeat = process.after(LIMITS.heartbeatInterval(), () -> heartbeatDue(socket));
    }

    void end(String error, @Nullable Throwable cause) {
      hasEnded = true;
      connections.remove(to, this);
      heartbeat.cancel();
      if (established != null) {
        established.socket().reset();
      }
      List.copyOf(open.keySet()).forEach(call -> fail(call, error, cause));
    }

    private void fail(Call call, String error, @Nullable Throwable cause) {
      Reason reason = established == null ? Reason.UNREACHABLE : Reason.LOST;
      call.result()
          .completeExceptionally(
              new RpcException(
                  reason, "call to " + AddressFormat.hostPort(to) + ": " + error, cause));
    }
  }
}
