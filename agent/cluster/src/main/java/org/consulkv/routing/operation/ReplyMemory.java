package org.consulkv.routing.operation;

import org.consulkv.base.process.CommandMemory;
import org.consulkv.limits.memory.HeapShare;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.routing.operation.RemoteOperation.Trait;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// Counts a long reply as input: its length, or what is decoded from it if that is more. A server
/// limits a reply by its own heap, which may be much larger than that of this agent.
///
/// Threading: one thread at a time.
final class ReplyMemory {
  private final MemoryBudget.Transfer transfer = MemoryBudget.INPUT.begin(() -> {});
  private final long limitBytes;
  private long reservedBytes;
  private long decodedBytes;

  /// @throws ApiException as [#addDecoded]
  ReplyMemory(RemoteOperation<?, ?> declared, int length) {
    limitBytes =
        declared.has(Trait.SYNCHRONIZES) ? CommandMemory.DATA_BYTES : HeapShare.INPUT.bytes();
    reserve(length);
  }

  /// @throws ApiException if there is no room
  void addDecoded(long bytes) {
    decodedBytes += bytes;
    if (decodedBytes > reservedBytes) {
      reserve(decodedBytes + MemoryBudget.SMALL_BYTES); // in steps, because it takes a lock
    }
  }

  private void reserve(long bytes) {
    if (bytes > limitBytes) {
      throw new ApiException(
          ErrorKind.OVERLOADED,
          "the result is too large for this agent; request less data, ask a server, or give this"
              + " agent a larger heap (-Xmx)");
    }
    if (!transfer.reserve(bytes)) {
      throw new ApiException(
          ErrorKind.OVERLOADED, "too many long replies are arriving; try again later");
    }
    reservedBytes = bytes;
  }

  void end() {
    transfer.end();
  }
}
