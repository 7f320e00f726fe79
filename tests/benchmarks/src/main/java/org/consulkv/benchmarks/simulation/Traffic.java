package org.consulkv.benchmarks.simulation;

import java.util.Locale;
import org.consulkv.ports.Clock;

/// Counts messages of one kind at the three servers together.
///
/// Threading: confined to the simulation's thread.
final class Traffic {
  private final Clock clock;
  private long messages;
  private long bytes;
  private long second;
  private long inSecond;
  private long peakPerSecond;

  Traffic(Clock clock) {
    this.clock = clock;
  }

  void count(long messageBytes) {
    long now = clock.nanos() / 1_000_000_000;
    inSecond = now == second ? inSecond + 1 : 1;
    second = now;
    peakPerSecond = Math.max(peakPerSecond, inSecond);
    messages++;
    bytes += messageBytes;
  }

  /// Counts the answer to a message.
  void countAnswer(long answerBytes) {
    bytes += answerBytes;
  }

  void reset() {
    messages = 0;
    bytes = 0;
    inSecond = 0;
    peakPerSecond = 0;
  }

  @Override
  public String toString() {
    return String.format(Locale.ROOT, "%,d; %,d/s; %,.1f MB", messages, peakPerSecond, bytes / 1e6);
  }
}
