package org.consulkv.server.engine.permission;

import java.util.List;
import org.consulkv.base.binary.Bytes;

/// A caller's access to former values of keys.
///
/// A token that may only read a key sees the values that were current at some time while it had
/// access. One that may write the key sees all, because a rollback would make any of them current.
///
/// @param since an index since which the caller has had these rules
public record PastAccess(Authorizer rules, long since) {
  private static final PastAccess ALL = new PastAccess(Authorizer.of(List.of(), true), 0);

  /// Equal for all callers that may write every key, so that they share blocking queries.
  public static PastAccess of(Caller caller) {
    return caller.authorizer().allows(Resource.KEY, Access.WRITE)
        ? ALL
        : new PastAccess(caller.authorizer(), caller.token().changeIndex());
  }

  /// Values of the key that were replaced or deleted up to this index are hidden; 0 if none are.
  public long hiddenUpTo(Bytes key) {
    return rules.allows(Resource.KEY, Access.WRITE, key) ? 0 : since;
  }

  /// The greatest [#hiddenUpTo] of all keys with the prefix, existing or not.
  public long hiddenUnder(Bytes prefix) {
    return rules.allowsUnder(Resource.KEY, Access.WRITE, prefix) ? 0 : since;
  }
}
