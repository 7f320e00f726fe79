package org.consulkv.consensus;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;

/// Sends a request to another server, given its id.
interface PeerCalls {
  CompletableFuture<Bytes> call(String id, String method, Bytes request, Duration timeout);
}
