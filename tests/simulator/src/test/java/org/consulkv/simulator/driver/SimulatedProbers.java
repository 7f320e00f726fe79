package org.consulkv.simulator.driver;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.checks.probe.Prober;
import org.consulkv.checks.result.CheckResult;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.Invariant;
import org.consulkv.simulator.machine.Network;
import org.consulkv.simulator.machine.SimulatedProcess;
import org.consulkv.simulator.machine.Socket;

/// Runs the TCP checks of one agent on the simulated [Network]. A check passes if a process
/// [listens][SimulatedProcess#listen] at its address, with any service.
///
/// Threading: confined to the simulation's thread.
public final class SimulatedProbers implements Prober.ProberFactory {
  /// The runner of a check has the timeout that counts.
  private static final Duration CONNECT_TIMEOUT = Duration.ofMinutes(2);

  private final SimulatedProcess process;

  public SimulatedProbers(SimulatedProcess process) {
    this.process = process;
  }

  @Override
  public Prober prober(CheckDefinition check, int outputLimit) {
    String[] target = check.probe().tcp().split(":", 2);
    Invariant.check(
        target.length == 2, "%s is no TCP check, and others are not simulated", check.id());
    var address =
        new InetSocketAddress(InetAddress.ofLiteral(target[0]), Integer.parseInt(target[1]));
    return new Prober() {
      @Override
      public Running start(Consumer<CheckResult> done) {
        CompletableFuture<?> probe = connect(address).thenAccept(done);
        return () -> probe.cancel(false);
      }

      @Override
      public CheckResult timedOut(Duration timeout) {
        return CheckResult.critical("timed out");
      }
    };
  }

  private CompletableFuture<CheckResult> connect(InetSocketAddress address) {
    return process
        .world()
        .network()
        .connect(process, address, CONNECT_TIMEOUT)
        .thenAccept(Socket::close)
        .handle((_, failure) ->
            failure == null
                ? CheckResult.passing("connected")
                : CheckResult.critical(String.valueOf(AsyncErrors.cause(failure).getMessage())));
  }

  @Override
  public void close() {}
}
