package org.consulkv.state.acl;

import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.state.codec.MessageWriter;

/// A row of one of the tables of access control that users can write.
public sealed interface AclEntry permits Token, Policy, Role, AuthMethod, BindingRule {
  long createIndex();

  long modifyIndex();

  /// The index of the last change of what it grants, if later edits have left that as it was;
  /// otherwise 0. Only applying a command sets it.
  default long accessIndex() {
    return 0;
  }

  /// An index since which it has granted the same.
  default long lastGrantChange() {
    return accessIndex() == 0 ? modifyIndex() : accessIndex();
  }

  /// The same entry with these indexes, and without an [#accessIndex].
  AclEntry withIndexes(long created, long modified);

  /// A digest (SHA-256) of the content: equal for equal entries, whenever they were written. A
  /// token's secret is not part of it, so that the hash reveals nothing about the secret.
  default Bytes hash() {
    var content = new MessageWriter();
    AclEntry entry = this instanceof Token token ? token.withSecret("") : this;
    AclCodec.writeAclEntry(entry.withIndexes(0, 0), content);
    return Bytes.owning(Sha256.of(content.toByteArray()));
  }
}
