package org.consulkv.membership;

import java.time.Instant;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consulkv.base.release.Release;

/// A member of a gossip pool, as `/v1/agent/members` shows it.
///
/// @param status 1 alive, 2 leaving, 3 left, 4 failed
/// @param release not part of that response, which has the fields of Consul
/// @param ofConsul whether it is an agent of HashiCorp Consul; not part of the response either
public record Member(
    String name,
    String address,
    int port,
    SortedMap<String, String> tags,
    int status,
    int protocolMin,
    int protocolMax,
    int protocolCurrent,
    int delegateMin,
    int delegateMax,
    int delegateCurrent,
    Release release,
    boolean ofConsul) {

  /// The time by which a restarting agent has promised to be back, in seconds since 1970.
  public static final String RESTART_TAG = "restart_until";

  /// The announced minute, and as much for clocks that differ.
  private static final long MAX_RESTART_SECONDS = 120;

  private static final int LEFT = 3;

  /// Whether the member says that it is in a graceful restart. Call [#at] first.
  public boolean isRestarting() {
    return tags.containsKey(RESTART_TAG);
  }

  /// The member without a restart that has ended by this time.
  public Member at(Instant now) {
    if (!isRestarting()) {
      return this;
    }
    String until = tags.getOrDefault(RESTART_TAG, "");
    long leftSeconds =
        until.matches("\\d{1,18}") ? Long.parseLong(until) - now.getEpochSecond() : 0;
    if (leftSeconds > 0 && leftSeconds <= MAX_RESTART_SECONDS && status != LEFT) {
      return this;
    }
    SortedMap<String, String> others = new TreeMap<>(tags);
    others.remove(RESTART_TAG);
    return new Member(
        name,
        address,
        port,
        others,
        status,
        protocolMin,
        protocolMax,
        protocolCurrent,
        delegateMin,
        delegateMax,
        delegateCurrent,
        release,
        ofConsul);
  }
}
