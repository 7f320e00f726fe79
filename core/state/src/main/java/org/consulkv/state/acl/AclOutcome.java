package org.consulkv.state.acl;

import org.consulkv.state.Outcome;

/// The result of a command of access control. Errors are [Outcome.Failed].
public sealed interface AclOutcome extends Outcome {

  /// The entry as it is stored now.
  record Stored(AclEntry entry) implements AclOutcome {}

  /// The entry does not exist.
  record Deleted() implements AclOutcome {}

  /// The token has the limit.
  record Limited() implements AclOutcome {}

  /// The first management token exists already.
  ///
  /// @param resetIndex the index that an operator has to give to bootstrap again
  record AlreadyBootstrapped(long resetIndex) implements AclOutcome {}

  /// The changes of the primary datacenter were applied.
  record Replicated() implements AclOutcome {}
}
