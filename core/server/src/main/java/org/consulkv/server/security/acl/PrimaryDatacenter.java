package org.consulkv.server.security.acl;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.Token;

/// The calls of a secondary datacenter to the primary one.
///
/// Threading: implementations are thread-safe and do not block.
public interface PrimaryDatacenter {
  /// Returns the changes that a replica lacks.
  CompletableFuture<Changes> changes(ChangesRequest request);

  /// Resolves a global token; empty if there is none with the secret.
  CompletableFuture<Optional<GlobalToken>> resolve(TokenRequest request);

  /// @param secret of the replication token
  /// @param withTokens whether the replica stores global tokens
  /// @param blocks whether to wait for a change if the replica is up to date
  record ChangesRequest(String secret, boolean withTokens, boolean blocks, ReplicaDigest replica) {
    @Override
    public String toString() {
      return "ChangesRequest[withTokens=" + withTokens + "]";
    }
  }

  /// @param complete false if more changes exist than fit into one command
  record Changes(AclCommand.Replicate command, boolean complete, Indexes indexes) {}

  /// The indexes of the primary datacenter's tables.
  record Indexes(long policies, long roles, long tokens) {}

  /// @param datacenter where the token is used
  /// @param allowByDefault the default policy of that datacenter
  record TokenRequest(String secret, String datacenter, boolean allowByDefault) {
    @Override
    public String toString() {
      return "TokenRequest[datacenter=" + datacenter + "]";
    }
  }

  /// A token and its permissions in the calling datacenter.
  record GlobalToken(Token token, Authorizer authorizer) {}
}
