package org.consulkv.server.kv;

import org.consulkv.server.access.Access;
import org.consulkv.server.access.Permission;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.operation.Context;
import org.consulkv.server.settings.AclSettings;
import org.consulkv.state.kv.Key;

/// The permissions for keys.
public final class KvPermissions {
  private KvPermissions() {}

  /// Lists are filtered. With `acl.enable_key_list_policy`, they also need a permission.
  public static Permission list(Context context, Key prefix) {
    return context.component(AclSettings.class).restrictsKeyLists()
        ? Permission.of(Access.LIST, prefix)
        : Permission.NONE;
  }

  /// Writes one key, or all keys with this prefix.
  public static Permission write(Key key, boolean recurse) {
    return recurse ? Permission.under(Access.WRITE, key) : Permission.of(Access.WRITE, key);
  }

  /// For a read that skips unreadable keys itself.
  public static <T> ResultFilter<T> whileReading() {
    return ResultFilter.whileReading(caller -> caller.allows(Resource.KEY, Access.READ));
  }

  static void requireName(Key key) {
    if (key.encoded().isEmpty()) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Missing key name");
    }
  }
}
