package org.consulkv.node.acl;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consulkv.base.binary.Bytes;
import org.consulkv.node.acl.AclCalls.AclDigest;
import org.consulkv.node.acl.AclCalls.GlobalTokenResult;
import org.consulkv.node.acl.AclCalls.Permissions;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.security.acl.PrimaryDatacenter.GlobalToken;
import org.consulkv.server.security.acl.ReplicaDigest;
import org.consulkv.state.acl.AclId;

/// Converts permissions and digests to and from the messages of `acl_calls.proto`.
final class AclMessages {
  static final Authorizer ALLOWS_NOTHING = Authorizer.of(List.of(), false);

  private static final int HASH_BYTES = 32;

  private AclMessages() {}

  /// A hash must have its full length, so that a request cannot have many more entries than bytes.
  record Hash(AclId id, Bytes hash) {
    Hash {
      if (hash.length() != HASH_BYTES) {
        throw new IllegalArgumentException("a hash has " + hash.length() + " bytes");
      }
    }
  }

  static Permissions permissions(Authorizer authorizer) {
    return new Permissions(authorizer.allowsByDefault(), List.copyOf(authorizer.rules()));
  }

  static Authorizer authorizer(Permissions permissions) {
    return Authorizer.of(permissions.rules(), permissions.allowByDefault());
  }

  static GlobalTokenResult result(Optional<GlobalToken> found) {
    return new GlobalTokenResult(
        found.map(GlobalToken::token),
        found
            .map(token -> AclCalls.PERMISSIONS.toBytes(permissions(token.authorizer())))
            .orElse(Bytes.EMPTY));
  }

  static Optional<GlobalToken> token(GlobalTokenResult result) {
    return result.token().map(token -> new GlobalToken(token, decodeOrDeny(result.permissions())));
  }

  private static Authorizer decodeOrDeny(Bytes permissions) {
    try {
      return authorizer(AclCalls.PERMISSIONS.decode(permissions.shared()));
    } catch (IOException _) {
      return ALLOWS_NOTHING; // A rule of a later release could be one that denies.
    }
  }

  static Bytes encode(ReplicaDigest digest) {
    return AclCalls.ACL_DIGEST.toBytes(
        new AclDigest(list(digest.policies()), list(digest.roles()), list(digest.tokens())));
  }

  static ReplicaDigest digest(Bytes encoded) {
    AclDigest digest = AclCalls.ACL_DIGEST.decodeRequest(encoded);
    return new ReplicaDigest(byId(digest.policies()), byId(digest.roles()), byId(digest.tokens()));
  }

  private static List<Hash> list(Map<AclId, Bytes> hashes) {
    return hashes.entrySet().stream()
        .map(each -> new Hash(each.getKey(), each.getValue()))
        .toList();
  }

  private static Map<AclId, Bytes> byId(List<Hash> hashes) {
    return hashes.stream().collect(Collectors.toMap(Hash::id, Hash::hash, (_, later) -> later));
  }
}
