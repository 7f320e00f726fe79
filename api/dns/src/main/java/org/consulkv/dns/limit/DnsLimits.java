package org.consulkv.dns.limit;

import java.time.Duration;
import org.consulkv.limits.memory.HeapShare;

/// Limits of the DNS interface that cannot be configured.
public final class DnsLimits {
  /// Maximum length of a response over UDP, unless the query allows more with EDNS.
  public static final int UDP_BYTES = 512;

  /// Maximum length of a response over UDP, whatever the query allows.
  public static final int DATAGRAM_BYTES = 65_000;

  /// Maximum length of a DNS message.
  public static final int MESSAGE_BYTES = 65_535;

  /// Maximum length of a query over UDP.
  public static final int QUERY_BYTES = 2048;

  /// Size of the receive and the send buffer of each UDP socket.
  public static final int SOCKET_BYTES = 1 << 20;

  /// Bytes of unsent UDP responses per event loop. Further responses are dropped, and clients
  /// repeat their queries. It is more than the queries of one read can cause.
  public static final int UNSENT_BYTES = 4 << 20;

  /// Maximum number of answers for clients that accept no more than 512 bytes, whatever is
  /// configured.
  public static final int UDP_ANSWERS = 8;

  /// Maximum number of addresses that an answer gives for one host name.
  public static final int ADDRESSES_PER_HOST = 5;

  /// Number of cached responses, for each event loop.
  public static final int CACHED_ANSWERS = 4096;

  private static final int PROCESSORS = Runtime.getRuntime().availableProcessors();

  /// Queries that wait for the servers of one datacenter, and those that wait for a recursor, for
  /// each event loop.
  public static final int RECURSIONS = 1024;

  /// Queries that wait for all other datacenters together, for each event loop.
  public static final int REMOTE_QUERIES = 4 * RECURSIONS;

  /// Open TCP connections. A further one replaces one that is idle.
  public static final int CONNECTIONS = 1024;

  /// Unanswered queries of a TCP connection, after which it is not read from any more.
  public static final int QUERIES_PER_CONNECTION = 64;

  /// Time after which an idle TCP connection is closed.
  public static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

  private DnsLimits() {}

  /// Bytes of the cached responses and their queries, for each event loop of a server. The loops
  /// have a third of the share together.
  public static long cachedBytes() {
    return HeapShare.DNS_ANSWERS.bytes() / 3 / PROCESSORS;
  }

  /// Bytes of the answers that all event loops share.
  public static long sharedBytes(boolean isServer) {
    return HeapShare.DNS_ANSWERS.bytes() - (isServer ? cachedBytes() * PROCESSORS : 0);
  }
}
