package org.consulkv.consensus.ratis;

import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.consulkv.consensus.batch.Batch;
import org.jspecify.annotations.Nullable;

/// The batches that one Ratis server is appending, by the call id that Ratis stores in their entry.
/// When an entry is applied, its batch is found here, so that proposers get outcomes as objects.
/// Ratis could carry the batches itself, but drops them when leadership ends, although it still
/// applies committed entries.
///
/// Threading: thread-safe.
final class InFlightBatches<R> {
  private final ClientId client = ClientId.randomId();
  private final ByteString clientBytes = client.toByteString();
  private final AtomicLong callIds = new AtomicLong();
  private final ConcurrentMap<Long, Batch<R>> batches = new ConcurrentHashMap<>();

  /// Client id of all requests that this server sends to its own Ratis server.
  ClientId clientId() {
    return client;
  }

  long nextCallId() {
    return callIds.incrementAndGet();
  }

  /// @return the call id to append it with
  long add(Batch<R> batch) {
    long call = nextCallId();
    batches.put(call, batch);
    return call;
  }

  void remove(long call) {
    batches.remove(call);
  }

  void synced(long lastIndex) {
    batches.forEach((_, batch) -> batch.synced(lastIndex));
  }

  @Nullable Batch<R> byCallId(long call) {
    return batches.get(call);
  }

  /// The batch of an entry; null if another server proposed the entry or the batch is done.
  @Nullable Batch<R> ofEntry(StateMachineLogEntryProto entry) {
    return entry.getClientId().equals(clientBytes) ? batches.get(entry.getCallId()) : null;
  }
}
