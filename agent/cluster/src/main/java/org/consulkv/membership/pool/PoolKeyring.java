package org.consulkv.membership.pool;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.GoBase64;
import org.consulkv.gossip.net.GossipPool;
import org.consulkv.gossip.serf.KeyOperation;
import org.consulkv.membership.pool.KeyringOperations.KeyringReport;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest;
import org.consulkv.membership.pool.KeyringOperations.KeyringRequest.KeyringAction;

/// Lists or changes the keyrings of all members of a pool.
final class PoolKeyring {
  /// Members report a key of the wrong size, but a much longer one does not fit into the query.
  private static final int MAX_KEY_LENGTH = 256;

  private PoolKeyring() {}

  /// The future does not fail; errors are in the report.
  static CompletableFuture<KeyringReport> run(
      GossipPool pool, KeyringRequest request, String datacenter, boolean wan) {
    GoBase64 key = GoBase64.decode(request.key().getBytes(UTF_8));
    if (request.action() != KeyringAction.LIST && !key.error().isEmpty()) {
      return CompletableFuture.completedFuture(KeyringReport.failed(wan, datacenter, key.error()));
    }
    if (request.key().length() > MAX_KEY_LENGTH) {
      String message = "key size must be 16, 24 or 32 bytes";
      return CompletableFuture.completedFuture(KeyringReport.failed(wan, datacenter, message));
    }
    return pool.keys(operation(request.action(), key.bytes()), request.relays())
        .thenApply(summary -> report(summary, datacenter, wan))
        .exceptionally(e -> KeyringReport.failed(wan, datacenter, String.valueOf(e.getMessage())));
  }

  private static KeyOperation operation(KeyringAction action, Bytes key) {
    return switch (action) {
      case LIST -> new KeyOperation.ListAll();
      case INSTALL -> new KeyOperation.Install(key);
      case USE -> new KeyOperation.Use(key);
      case REMOVE -> new KeyOperation.Remove(key);
    };
  }

  private static KeyringReport report(
      KeyOperation.Summary summary, String datacenter, boolean wan) {
    String error = "";
    if (summary.errors() > 0) {
      error = summary.errors() + "/" + summary.members() + " nodes reported failure";
    } else if (summary.replies() != summary.members()) {
      error = summary.replies() + "/" + summary.members() + " nodes reported success";
    }
    return new KeyringReport(
        wan,
        datacenter,
        summary.members(),
        new TreeMap<>(summary.keys()),
        new TreeMap<>(summary.primaries()),
        new TreeMap<>(summary.messages()),
        error);
  }
}
