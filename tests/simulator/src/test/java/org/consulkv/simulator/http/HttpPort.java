package org.consulkv.simulator.http;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.Supplier;
import org.consulkv.http.listener.RequestHandlers;
import org.consulkv.simulator.machine.SimulatedEventLoop;
import org.consulkv.simulator.machine.Socket;

/// The HTTP listener of one agent. It passes requests to the real dispatcher.
///
/// Threading: confined to the simulation's thread.
public final class HttpPort {
  public static final int NUMBER = 8500;

  final RequestHandlers dispatcher;

  /// The requests that the agent has neither answered nor abandoned.
  final SequencedSet<SimulatedExchange> open = new LinkedHashSet<>();

  private final Supplier<SimulatedEventLoop> loops;

  /// By target and body.
  private final Map<List<?>, Duration> delays = new HashMap<>();

  /// @param loops supplies the event loop of each request
  public HttpPort(RequestHandlers dispatcher, Supplier<SimulatedEventLoop> loops) {
    this.dispatcher = dispatcher;
    this.loops = loops;
  }

  /// The requests that have not ended, whether or not their callers still wait.
  public List<Request> openRequests() {
    return open.stream().map(SimulatedExchange::request).toList();
  }

  /// Lets the next such request wait in the agent while others proceed, as on an event loop whose
  /// thread does not run.
  public void delay(Request request, Duration time) {
    delays.put(List.of(request.target(), request.body()), time);
  }

  /// Reports a client that has given up before its TLS handshake.
  public void timeOutHandshake() {
    dispatcher.handshakeTimedOut();
  }

  void receive(Request request, Socket socket, HttpCall call) {
    var exchange = new SimulatedExchange(this, request, socket, loops.get(), call);
    open.add(exchange);
    Duration delay = delays.remove(List.of(request.target(), request.body()));
    if (delay == null) {
      exchange.start();
    } else {
      socket.process().after(delay, exchange::start);
    }
  }
}
