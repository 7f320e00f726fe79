package org.consulkv.server.cluster.operator;

import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.StateImage;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.store.Tables;

/// Keeps a restore from opening data that its cluster protected. The default policy is part of the
/// configuration and not of the state, so each archive states it in its [SnapshotMeta].
///
/// Threading: thread-safe.
final class DefaultPolicyGuard {
  private static final String DENY = "deny";

  private final AclSettings acl;
  private volatile boolean enforced = true;

  DefaultPolicyGuard(AclSettings acl) {
    this.acl = acl;
  }

  void disable() {
    enforced = false;
  }

  /// The policy in effect here, which is `allow` without ACLs.
  String policy() {
    return acl.enabled() && !acl.allowByDefault() ? DENY : "allow";
  }

  /// Archives of Consul and of 2.3 state no policy, but their tokens show that they had ACLs.
  ///
  /// @param received must have the native format
  /// @throws ApiException if this cluster would allow what the saved one denied by default
  void check(UploadedSnapshot received) {
    if (!enforced || policy().equals(DENY)) {
      return;
    }
    String saved = received.defaultPolicy();
    if (saved.equals(DENY)) {
      throw refusal("the snapshot's cluster denies access by default and this one does not");
    }
    if (saved.isEmpty() && !acl.enabled() && hasTokens(received)) {
      throw refusal("the snapshot has ACL tokens and this cluster has no ACLs");
    }
  }

  private static ApiException refusal(String reason) {
    return new ApiException(
        ErrorKind.BAD_REQUEST,
        reason
            + ", so anybody could read and change its data; set acl.enabled and acl.default_policy"
            + " as in that cluster, or use \"consul snapshot restore -force\" or ?force");
  }

  private static boolean hasTokens(UploadedSnapshot received) {
    var found = new AtomicBoolean();
    try (InputStream state = received.open()) {
      StateImage.scan(
          Tables.SCHEMA,
          state,
          (table, _, _) -> found.compareAndSet(false, table.equals(AclTables.TOKENS.name())));
      return found.get();
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "failed to restore the snapshot: " + e.getMessage(), e);
    }
  }
}
