package org.consulkv.limits.memory;

/// The maximum memory of each buffer and cache. They are listed in one place so that their sum
/// stays below half of the heap; the other half is for a server's state.
public enum HeapShare {
  /// Requests, frames and streams that have not arrived completely.
  INPUT(8, Long.MAX_VALUE),

  /// Responses that are being sent. With their buffers outside the heap they may use twice as much.
  OUTPUT(16, Long.MAX_VALUE),
  /// Commands that wait to be written to the log.
  LOG_QUEUE(16, 128L << 20),

  /// The most recent entries of the log, for followers that are behind.
  LOG_CACHE(32, 48L << 20),

  /// The previous values of rows that were changed or deleted recently.
  CHANGE_LOG(128, 16L << 20),

  /// Encoded responses to reads, with their queries.
  RESPONSES(32, 64L << 20),

  /// An encoded response that is shared by coalesced blocking queries. Longer ones are encoded for
  /// each client.
  SHARED_ANSWER(128, 8L << 20),

  /// Requests with `?cached`.
  CACHED_READS(128, 16L << 20),

  /// The names of the keys that were sent to streams of passing keys.
  PASSING_SETS(128, 32L << 20),

  /// Long blocking queries.
  BLOCKING_QUERIES(32, Long.MAX_VALUE),

  /// Responses of servers that a client agent caches. On a server, the proxies of Consul's agents.
  AGENT_CACHE(32, 64L << 20),

  /// Responses to forwarded DNS queries, which a client agent or a server caches.
  DNS_AGENT_CACHE(32, 64L << 20),

  /// Encoded DNS responses of all event loops.
  DNS_ANSWERS(32, 64L << 20),

  /// One gossip message over a stream.
  GOSSIP_STREAM(32, 20L << 20);

  private final int part;
  private final long maxBytes;

  HeapShare(int part, long maxBytes) {
    this.part = part;
    this.maxBytes = maxBytes;
  }

  /// The size on this process's heap.
  public long bytes() {
    return bytes(Runtime.getRuntime().maxMemory());
  }

  long bytes(long heapBytes) {
    return Math.min(heapBytes / part, maxBytes);
  }
}
