package org.consulkv.simulator.driver;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.rpc.Abandonable;
import org.consulkv.simulator.machine.SimulatedProcess;

/// The calls between all agents: their faults, and who observes them.
///
/// Threading: confined to the simulation's thread.
public final class Calls {
  private final List<Consumer<Call>> observers = new CopyOnWriteArrayList<>();
  private ReplyFaults faults = ReplyFaults.NONE;

  /// One call, from its start.
  ///
  /// @param served completes when the handler has answered; never if the request did not reach one
  /// @param result the future of the caller
  public record Call(
      SimulatedProcess caller,
      InetSocketAddress to,
      String method,
      Bytes request,
      CompletableFuture<Bytes> served,
      Result result) {}

  /// The future of a caller.
  public static final class Result extends CompletableFuture<Bytes> implements Abandonable {
    final CompletableFuture<Void> abandoned = new CompletableFuture<>();

    @Override
    public void abandon() {
      if (!isDone()) {
        abandoned.complete(null);
      }
    }
  }

  /// The faults between a handler and its caller.
  ///
  /// @param lossRate the share of replies in whose place the connection is reset
  /// @param delayRate the share of replies that are late, so that later ones overtake them
  /// @param maxDelay the longest time by which they are late; more than a millisecond
  public record ReplyFaults(double lossRate, double delayRate, Duration maxDelay) {
    public static final ReplyFaults NONE = new ReplyFaults(0, 0, Duration.ofSeconds(1));
  }

  public void observe(Consumer<Call> observer) {
    observers.add(observer);
  }

  /// Completes when the next matching call starts.
  public CompletableFuture<Call> next(Predicate<Call> matches) {
    var found = new CompletableFuture<Call>();
    Consumer<Call> observer =
        call -> {
          if (matches.test(call)) {
            found.complete(call);
          }
        };
    observers.add(observer);
    AsyncErrors.whenDone(found, (_, _) -> observers.remove(observer));
    return found;
  }

  public void setReplyFaults(ReplyFaults changed) {
    faults = changed;
  }

  public ReplyFaults replyFaults() {
    return faults;
  }

  Call start(SimulatedProcess caller, InetSocketAddress to, String method, Bytes request) {
    var call = new Call(caller, to, method, request, new CompletableFuture<>(), new Result());
    observers.forEach(observer -> observer.accept(call));
    return call;
  }
}
