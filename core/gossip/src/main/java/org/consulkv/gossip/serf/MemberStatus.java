package org.consulkv.gossip.serf;

/// The status of a member. The constants have Serf's names and numbers.
public enum MemberStatus {
  NONE(0),
  ALIVE(1),
  /// Announced that it will leave, but is still alive.
  LEAVING(2),
  LEFT(3),
  FAILED(4);

  private final int number;

  MemberStatus(int number) {
    this.number = number;
  }

  /// The number in messages and in Consul's HTTP API.
  public int number() {
    return number;
  }
}
