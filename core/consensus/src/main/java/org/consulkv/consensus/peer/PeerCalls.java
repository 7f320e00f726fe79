package org.consulkv.consensus.peer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;

/// Sends a request to another server, given its id.
public interface PeerCalls {
  CompletableFuture<Bytes> call(String id, String method, Bytes request, Duration timeout);
}
