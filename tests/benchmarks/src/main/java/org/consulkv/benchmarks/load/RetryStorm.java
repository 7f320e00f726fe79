package org.consulkv.benchmarks.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/// The result of the load of the [Storm] benchmark on a cluster that another program runs.
///
/// @param recovered whether 95 % of the calls succeeded again before the load ended
/// @param summary one line with the rates and the outcomes of the attempts
public record RetryStorm(boolean recovered, String summary) {
  private static final int TRANSACTIONS = 20;
  private static final int TXN_KEYS = 48;
  private static final Duration WARM_UP = Duration.ofSeconds(4);
  private static final Duration MEASUREMENT = Duration.ofSeconds(3);

  /// Longer than a session with a TTL of 10 s survives without a renewal.
  private static final int STORM_SECONDS = 25;

  private static final int CALM_SECONDS = 15;

  /// Measures the capacity for transactions, offers three times as much, and then half of it. Takes
  /// about 50 s. Each storm overwrites the same keys below `storm/`.
  ///
  /// @param ports the HTTP ports of agents on the loopback address
  /// @param secret of a token that may write the keys
  public static RetryStorm run(List<Integer> ports, String secret) throws IOException {
    List<Requests.Numbered> requests =
        IntStream.range(0, TRANSACTIONS)
            .mapToObj(txn -> Requests.txn("storm/", txn * TXN_KEYS, TXN_KEYS).withToken(secret))
            .toList();
    var target =
        new OpenLoop.Target(
            ports.stream()
                .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                .toList(),
            CallerConnection.Http::new,
            attempt -> requests.get((int) (attempt % TRANSACTIONS)).with(attempt),
            /* keepAlive= */ true);
    var log = new StormLog(System::nanoTime);
    try (var generator = new OpenLoop(target, log)) {
      var _ = generator.runPatiently(WARM_UP);
      double capacity = generator.runPatiently(MEASUREMENT);
      generator.run(
          List.of(
              new OpenLoop.Phase(3 * capacity, STORM_SECONDS),
              new OpenLoop.Phase(capacity / 2, CALM_SECONDS)));
      OptionalInt recovery = log.secondsUntilRecovery(STORM_SECONDS, STORM_SECONDS + CALM_SECONDS);
      return new RetryStorm(
          capacity > 0 && recovery.isPresent(),
          String.format(
              Locale.ROOT,
              "capacity %.0f/s; %s; attempts: %s",
              capacity,
              recovery.isPresent()
                  ? "recovered after " + recovery.getAsInt() + " s"
                  : "no recovery in " + CALM_SECONDS + " s",
              log.outcomes()));
    }
  }
}
