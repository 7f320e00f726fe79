package org.consulkv.benchmarks.store;

import java.lang.management.ManagementFactory;
import java.lang.ref.Reference;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Stamp;
import org.consulkv.state.StateVersion;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;

/// Measures the live heap of the history and of expiring keys. Exits with status 1 if the history
/// needs more than its limit.
public final class KvMemory {
  private static final long LIMIT_BYTES = 32L << 20;
  private static final int EXPIRING_KEYS = 1_000_000;

  private KvMemory() {}

  public static void main(String[] args) {
    double greatest =
        Math.max(
            Math.max(history(10_000, 16, 100), history(10_000, 500, 8)),
            Math.max(history(50_000, 8, 8), history(100, 16, 100_000)));
    expiry();
    System.exit(greatest <= 1 ? 0 : 1);
  }

  /// Fills the history three times, and returns the share of the limit that deleting it frees.
  private static double history(int keys, int keyBytes, int valueBytes) {
    Store store = newStore();
    apply(
        store,
        new HistoryCommand.Configure(
            new HistoryRetention(Duration.ofDays(1), 100, LIMIT_BYTES), 1));
    var stamp = new Stamp(1, new UUID(1, 1).toString(), null);
    var random = new Random(1);
    for (long i = 0; i < 3 * LIMIT_BYTES / (500 + keyBytes + valueBytes); i++) {
      apply(
          store,
          new Command.Stamped(
              new KvCommand.Set(
                  key(random.nextInt(keys), keyBytes), Bytes.owning(new byte[valueBytes]), i),
              stamp));
    }
    long full = liveBytes(store);
    apply(store, new HistoryCommand.Configure(HistoryRetention.OFF, 1));
    double share = (double) (full - liveBytes(store)) / LIMIT_BYTES;
    System.out.printf(
        Locale.ROOT,
        "history, %d keys of %d bytes, values of %d bytes: %.1f %% of max_bytes%n",
        keys,
        keyBytes,
        valueBytes,
        100 * share);
    return share;
  }

  private static void expiry() {
    Store store = newStore();
    for (int i = 0; i < EXPIRING_KEYS; i++) {
      apply(store, new KvCommand.Set(key(i, 16), Bytes.EMPTY, 0));
    }
    long plain = liveBytes(store);
    for (int i = 0; i < EXPIRING_KEYS; i++) {
      var reading = new Stamp.ClockReading(1, i * 50_000L, store.snapshot().index());
      apply(
          store,
          new Command.Stamped(
              new ExtendedKvCommand.Renew(key(i, 16), Duration.ofHours(1)),
              new Stamp(0, "", reading)));
    }
    System.out.println(
        "a TTL on a key of 16 bytes: " + (liveBytes(store) - plain) / EXPIRING_KEYS + " bytes");
  }

  /// Without a change log, which would also refer to former values.
  private static Store newStore() {
    var store = new Store(0, Runnable::run);
    apply(store, new Command.RaiseVersion(StateVersion.latest()));
    return store;
  }

  private static Key key(int number, int length) {
    String digits = Integer.toString(number);
    return Key.of("k".repeat(length - digits.length()) + digits);
  }

  private static void apply(Store store, Command command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }

  private static long liveBytes(Store store) {
    ManagementFactory.getMemoryMXBean().gc();
    try {
      return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    } finally {
      Reference.reachabilityFence(store);
    }
  }
}
