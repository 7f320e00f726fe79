package org.consulkv.simulator.http;

import java.util.LinkedHashSet;
import java.util.List;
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

  /// @param loops supplies the event loop of each request
  public HttpPort(RequestHandlers dispatcher, Supplier<SimulatedEventLoop> loops) {
    this.dispatcher = dispatcher;
    this.loops = loops;
  }

  /// The requests that have not ended, whether or not their callers still wait.
  public List<Request> openRequests() {
    return open.stream().map(SimulatedExchange::request).toList();
  }

  void receive(Request request, Socket socket, HttpCall call) {
    var exchange = new SimulatedExchange(this, request, socket, loops.get(), call);
    open.add(exchange);
    exchange.start();
  }
}
