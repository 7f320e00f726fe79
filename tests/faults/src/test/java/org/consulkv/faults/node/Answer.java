package org.consulkv.faults.node;

/// Outcome of a request.
public sealed interface Answer {
  /// The node responded.
  ///
  /// @param index `X-Consul-Index`, or 0 without that header
  /// @param hasAge whether it has the header `Age`, as an answer from an agent's cache does
  record Reply(int status, long index, String body, boolean hasAge) implements Answer {
    public Reply(int status, long index, String body) {
      this(status, index, body, false);
    }
  }

  /// The connection failed: the request had no effect and never will.
  record NotSent(String why) implements Answer {}

  /// There was no response: the request may have taken effect, or may do so later.
  record Unknown(String why) implements Answer {}

  /// The response, for tests that expect one.
  ///
  /// @throws AssertionError if there was none
  default Reply reply() {
    if (this instanceof Reply reply) {
      return reply;
    }
    throw new AssertionError("no reply: " + this);
  }
}
