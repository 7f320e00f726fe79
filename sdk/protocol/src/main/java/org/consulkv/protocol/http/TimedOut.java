package org.consulkv.protocol.http;

import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A request, or a read of its response, has reached its time limit.

public final class TimedOut extends IOException {
  public TimedOut(Duration limit, @Nullable Throwable cause) {
    super(describe(limit), cause);
  }

  /// `timed out after 30s`, or `1500ms`. It is rounded up.
  public static String describe(Duration limit) {
    long millis = limit.plusNanos(999_999).toMillis();
    return "timed out after " + (millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms");
  }
}
