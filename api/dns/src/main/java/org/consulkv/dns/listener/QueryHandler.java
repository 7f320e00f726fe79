package org.consulkv.dns.listener;

import io.netty.buffer.ByteBuf;
import java.net.InetAddress;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.Clock;
import org.xbill.DNS.Header;
import org.xbill.DNS.Type;

/// Answers the queries that arrive on one event loop.
///
/// Threading: confined to its event loop.
interface QueryHandler {
  /// Handles a DNS message.
  ///
  /// @param message only valid until this method returns
  void handle(ByteBuf message, InetAddress sender, boolean tcp, Responder responder);

  /// Sends the response to one query. Exactly one of its methods is called, on the event loop on
  /// which the query arrived.
  interface Responder {
    /// The client's address, whose share the query uses while it waits.
    CallerId caller();

    /// Sends the response to the query with this id.
    void reply(DnsResponse response, int id);

    /// Sends the response to the query whose message is given.
    default void reply(DnsResponse response, byte[] query) {
      reply(response, (query[0] & 0xff) << 8 | (query[1] & 0xff));
    }

    /// Sends the response of another server unchanged.
    void relay(byte[] message);

    /// Sends no response, because the message was not a query.
    void ignore();
  }

  /// Measures how long it takes to answer.
  ///
  /// @param recorder receives the durations
  record Timer(Clock clock, QueryRecorder recorder) {
    long start() {
      return clock.nanos();
    }

    void end(long startNanos, boolean reverse) {
      recorder.answered(reverse, startNanos, clock.nanos());
    }

    /// Whether the first question of a message, which may be malformed, has the type PTR.
    static boolean isReverse(ByteBuf message) {
      int at = message.readerIndex() + Header.LENGTH;
      while (at + Short.BYTES < message.writerIndex()) {
        int label = message.getUnsignedByte(at);
        at += 1 + label;
        if (label == 0) {
          return message.getUnsignedShort(at) == Type.PTR;
        }
      }
      return false;
    }
  }
}
