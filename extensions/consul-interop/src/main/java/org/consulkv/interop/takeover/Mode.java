package org.consulkv.interop.takeover;

import java.util.Optional;
import java.util.stream.Stream;

/// The relation of this datacenter's servers to the agents of Consul.
public enum Mode {
  /// Consul's agents use these servers.
  SERVING("serving"),
  /// They neither see nor reach these servers.
  STANDBY("standby"),
  /// Like [#STANDBY], and the servers acknowledge no write of any client.
  PAUSED("paused");

  private final String text;

  Mode(String text) {
    this.text = text;
  }

  /// The name in the API, in gossip and in the data directory.
  public String text() {
    return text;
  }

  public static Optional<Mode> parse(String text) {
    return Stream.of(values()).filter(mode -> mode.text.equals(text)).findFirst();
  }
}
