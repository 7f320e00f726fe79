package org.consulkv.faults.network;

import java.time.Duration;

/// Quality of the link from one host to another.
///
/// @param loss share of lost packets, 0 to 1
/// @param delay minimum delay of a packet
/// @param jitter maximum additional delay; packets may be reordered
public record Link(double loss, Duration delay, Duration jitter) {
  public static final Link CLEAR = new Link(0, Duration.ZERO, Duration.ZERO);
  public static final Link CUT = new Link(1, Duration.ZERO, Duration.ZERO);

  public static Link lossy(double loss) {
    return new Link(loss, Duration.ZERO, Duration.ZERO);
  }

  public static Link slow(Duration delay, Duration jitter) {
    return new Link(0, delay, jitter);
  }
}
